// The admin requests that only one node can serve.

import { ApiKey } from '../../protocol/api-keys.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { errorCodesIn } from './response-errors.ts'

const CONFIG_APIS: ReadonlySet<number> = new Set([
  ApiKey.DescribeConfigs,
  ApiKey.AlterConfigs,
  ApiKey.IncrementalAlterConfigs,
])
/** The config resource types BROKER and BROKER_LOGGER. */
const BROKER_RESOURCES: readonly number[] = [4, 8]

/** With ZooKeeper, only the controller serves these. With KRaft, every broker forwards them. */
const CONTROLLER_APIS: ReadonlySet<number> = new Set([
  ApiKey.CreateTopics,
  ApiKey.DeleteTopics,
  ApiKey.CreatePartitions,
  ApiKey.ElectLeaders,
  ApiKey.AlterPartitionReassignments,
  ApiKey.ListPartitionReassignments,
  ApiKey.AlterUserScramCredentials,
  ApiKey.UpdateFeatures,
])

interface ConfigsRequest {
  readonly resources: readonly { readonly resourceType: number; readonly resourceName: string }[]
}

/** Returns the node id if a request concerns the configs of one broker, which only that broker serves. */
export function configuredBroker(apiKey: number, body: unknown): number | undefined {
  if (!CONFIG_APIS.has(apiKey)) return undefined
  const resource = (body as ConfigsRequest).resources.find(
    ({ resourceType, resourceName }) =>
      BROKER_RESOURCES.includes(resourceType) && /^\d+$/.test(resourceName),
  )
  return resource && Number(resource.resourceName)
}

export const isControllerApi = (apiKey: number): boolean => CONTROLLER_APIS.has(apiKey)

/** Tests whether a broker has rejected a request because it is not the controller. */
export const isMisdirected = (response: unknown): boolean =>
  errorCodesIn(response).includes(ErrorCode.NOT_CONTROLLER)
