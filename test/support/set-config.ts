import { ApiKey } from '../../src/protocol/api-keys.ts'
import { errorName } from '../../src/protocol/errors.ts'
import type { Body } from './requests/session.ts'
import { WireClient } from './wire-client.ts'

/** Sets a config as an external client, and returns the name of the error code. */
export async function setConfig(
  { bootstrapServers }: { readonly bootstrapServers: string },
  [resourceType, resourceName]: readonly [type: number, name: string],
  name: string,
  value: string,
): Promise<string | undefined> {
  const client = WireClient.to(bootstrapServers.split(',')[0]!)
  const resources = [{ resourceType, resourceName, configs: [{ name, value, configOperation: 0 }] }]
  const request = { resources, validateOnly: false }
  const { body }: Body = await client.send(ApiKey.IncrementalAlterConfigs, 1, request)
  client.close()
  return errorName(body.responses[0].errorCode)
}
