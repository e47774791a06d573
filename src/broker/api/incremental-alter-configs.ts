import { toApiError } from '../../controller/api-error.ts'
import { LOG4J_LEVELS } from '../../env/logger.ts'
import { javaSplit } from '../../metadata/config/java-text.ts'
import { subtractEntries } from '../../metadata/config/parse.ts'
import { ConfigResourceType } from '../../metadata/config/resource.ts'
import { type Handler, handler, type RequestContext } from '../../network/handler.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
} from '../../protocol/schema/incremental-alter-configs.ts'
import { forward } from '../cluster/forwarding.ts'
import {
  alterConfigsOf,
  type ConfigAlterationServices,
  requireAlterConfigs,
  requireBrokerSettings,
  requireStoredType,
  requireThisNode,
  requireValues,
} from '../config/config-alteration.ts'
import {
  type DynamicBrokerConfig,
  defaultText,
  isListConfig,
} from '../config/dynamic-broker-config.ts'

/** Kafka's `AlterConfigOp.OpType`. */
const Operation = { SET: 0, DELETE: 1, APPEND: 2, SUBTRACT: 3 } as const

type Resource = IncrementalAlterConfigsRequest['resources'][number]
type Change = Resource['configs'][number]

/** Changes individual configs (Kafka's `KafkaApis.handleIncrementalAlterConfigsRequest`). */
export const incrementalAlterConfigs = (services: ConfigAlterationServices): Handler =>
  handler(IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse, {
    handle: async (context, { resources, validateOnly }) => ({
      responses: await alterConfigsOf(
        resources,
        (resource) => check(services, context, resource, validateOnly),
        (remaining) => {
          const request = { resources: remaining, validateOnly }
          const { apiVersion } = context
          return forward(services, 'IncrementalAlterConfigs', apiVersion, request, context)
        },
      ),
    }),
    refuse: ({ resources }, error) => ({
      responses: resources.map(({ resourceType, resourceName }) => ({
        ...toApiError(error),
        resourceType,
        resourceName,
      })),
    }),
  })

function check(
  { config, authorizer }: ConfigAlterationServices,
  context: RequestContext,
  resource: Resource,
  validateOnly: boolean,
): boolean {
  const { resourceType, resourceName, configs } = resource
  requireValues(resource, (index) => configs[index]!.configOperation !== Operation.DELETE)
  if (resourceType === ConfigResourceType.BROKER_LOGGER) {
    requireAlterConfigs(authorizer, context, resource)
    const apply = prepareLogLevels(resource, config)
    if (!validateOnly) apply()
    return true
  }
  if (resourceType === ConfigResourceType.BROKER) {
    requireAlterConfigs(authorizer, context, resource, true)
    requireBrokerSettings(config, context, resourceName, () =>
      applyChanges(config, resourceName, configs),
    )
  } else {
    requireStoredType(resourceType)
  }
  requireAlterConfigs(authorizer, context, resource)
  return false
}

function isUnknown(operation: number): boolean {
  return !Object.values<number>(Operation).includes(operation)
}

const SETTABLE_LEVELS = LOG4J_LEVELS.filter((level) => level !== 'OFF').sort()

/**
 * Validates changes to a node's loggers, of which `root` is the only one (Kafka's `RuntimeLoggerManager`).
 *
 * @returns a function that applies them
 * @throws KafkaError
 */
export function prepareLogLevels(
  { resourceName, configs }: Resource,
  { current: { nodeId }, rootLogger }: DynamicBrokerConfig,
): () => void {
  const mismatchMessage = `Unexpected node id. Expected ${nodeId}, but received ${resourceName}`
  requireThisNode(resourceName, nodeId, mismatchMessage)
  const levels = configs.map(({ name, configOperation, value }) => {
    if (isUnknown(configOperation)) {
      const message = `Unknown operation type ${configOperation} is not allowed for the BROKER_LOGGER resource`
      throw new KafkaError(ErrorCode.INVALID_REQUEST, message)
    }
    if (configOperation === Operation.APPEND || configOperation === Operation.SUBTRACT) {
      const operation = configOperation === Operation.APPEND ? 'APPEND' : 'SUBTRACT'
      const message = `${operation} operation is not allowed for the BROKER_LOGGER resource`
      throw new KafkaError(ErrorCode.INVALID_REQUEST, message)
    }
    if (name !== 'root' || rootLogger === undefined) {
      throw new KafkaError(ErrorCode.INVALID_CONFIG, `Logger ${name} does not exist!`)
    }
    if (configOperation === Operation.DELETE) {
      const message = 'Removing the log level of the root logger is not allowed'
      throw new KafkaError(ErrorCode.INVALID_REQUEST, message)
    }
    const level = SETTABLE_LEVELS.find((each) => each === value)
    if (level !== undefined) return level
    throw new KafkaError(
      ErrorCode.INVALID_CONFIG,
      `Cannot set the log level of root to ${value} as it is not a supported log level. Valid log levels are ${SETTABLE_LEVELS.join(', ')}`,
    )
  })
  return () => {
    for (const level of levels) rootLogger!.level = level
  }
}

/**
 * Returns the per-broker or cluster-wide configs after the changes
 * (`ConfigAdminManager.prepareIncrementalConfigs`).
 */
function applyChanges(
  config: DynamicBrokerConfig,
  resourceName: string,
  changes: readonly Change[],
): ReadonlyMap<string, string> {
  const unknown = changes.find(({ configOperation }) => isUnknown(configOperation))
  if (unknown) {
    const message = `Unknown operations type ${unknown.configOperation}`
    throw new KafkaError(ErrorCode.INVALID_REQUEST, message)
  }
  const settings = new Map(resourceName === '' ? config.ofAllBrokers : config.ofBroker)
  for (const { name, configOperation, value } of changes) {
    if (configOperation === Operation.DELETE) settings.delete(name)
    else if (configOperation === Operation.SET) settings.set(name, value ?? '')
    else settings.set(name, applyListChange(settings.get(name), name, configOperation, value ?? ''))
  }
  return settings
}

function applyListChange(
  current: string | undefined,
  name: string,
  operation: number,
  value: string,
): string {
  const isList = isListConfig(name)
  if (isList === undefined) {
    throw new KafkaError(ErrorCode.INVALID_CONFIG, `Unknown config name: ${name}`)
  }
  const verb = operation === Operation.APPEND ? 'append' : 'subtract'
  if (!isList) {
    const message = `Config value ${verb} is not allowed for config key: ${name}`
    throw new KafkaError(ErrorCode.INVALID_CONFIG, message)
  }
  const text = current ?? defaultText(name) ?? ''
  const old = text === '' ? [] : javaSplit(text, ',')
  const given = javaSplit(value, ',')
  if (operation === Operation.SUBTRACT) return subtractEntries(old, given).join(',')
  return [...old, ...given.filter((it) => !old.includes(it))].join(',')
}
