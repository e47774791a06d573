import { brokerConfigs } from '../../metadata/config/broker-configs.ts'
import type { ConfigTable } from '../../metadata/config/config-def.ts'
import { javaSplit } from '../../metadata/config/java-text.ts'
import { formatValue, subtractEntries } from '../../metadata/config/parse.ts'
import { ConfigResourceType } from '../../metadata/config/resource.ts'
import { topicConfigs } from '../../metadata/config/topic-configs.ts'
import type { NewRecord } from '../../metadata/record.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import type {
  AlterConfigsRequest,
  AlterConfigsResponse,
} from '../../protocol/schema/alter-configs.ts'
import type {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
} from '../../protocol/schema/incremental-alter-configs.ts'
import { type ApiError, apiError, duplicates, errorOf, toApiError } from '../api-error.ts'
import { type Decision, type DecisionContext, requireBounded } from '../decision.ts'
import {
  type ConfigChanges,
  clearElrRecords,
  configRecords,
  currentConfigs,
  validateChanges,
} from './config-change.ts'
import { resourceTypeName } from './config-validation.ts'

interface ResourceName {
  readonly resourceType: number
  readonly resourceName: string
}

type ResourceResponse = ApiError & ResourceName

const ALTERABLE: ReadonlySet<number> = new Set([
  ConfigResourceType.TOPIC,
  ConfigResourceType.BROKER,
  ConfigResourceType.CLIENT_METRICS,
  ConfigResourceType.GROUP,
])

/**
 * Alters each resource that occurs once in the request. As in Kafka's `ControllerApis`, a
 * duplicated resource gets a single error.
 */
function alterEach<R extends ResourceName>(
  resources: readonly R[],
  alter: (resource: R) => ApiError,
): ResourceResponse[] {
  const keyOf = ({ resourceType, resourceName }: ResourceName): string =>
    `${resourceType}:${resourceName}`
  const repeated = duplicates(resources, keyOf)
  const responses: ResourceResponse[] = []
  for (const resource of resources) {
    const { resourceType, resourceName } = resource
    const add = (error: ApiError): void => {
      responses.push({ ...error, resourceType, resourceName })
    }
    const isFirst =
      resources.findIndex((each) => keyOf(each) === keyOf(resource)) === resources.indexOf(resource)
    if (resourceType === ConfigResourceType.BROKER_LOGGER) {
      const type = resourceTypeName(resourceType)
      add(apiError(ErrorCode.INVALID_REQUEST, `Unexpected resource type ${type}.`))
    } else if (!ALTERABLE.has(resourceType)) {
      add(apiError(ErrorCode.UNSUPPORTED_VERSION, `Unknown resource type ${resourceType}.`))
    } else if (!repeated.has(keyOf(resource))) {
      add(alter(resource))
    } else if (isFirst) {
      add(apiError(ErrorCode.INVALID_REQUEST, 'Duplicate resource.'))
    }
  }
  return responses
}

/** Removes the topic configs that the topic rules accept without effect. */
function withoutIgnored<C extends { readonly name: string }>(
  { topicRules }: DecisionContext,
  { resourceType, resourceName }: ResourceName,
  configs: readonly C[],
  isDeletion?: (config: C) => boolean,
): readonly C[] {
  if (topicRules === undefined || resourceType !== ConfigResourceType.TOPIC) return configs
  return topicRules.withoutIgnored(resourceName, configs, isDeletion)
}

/** Combines the changes to all resources into one decision, or fails all if it is too large. */
function configDecision(
  context: DecisionContext,
  changes: readonly NewRecord[],
  results: readonly ResourceResponse[],
  validateOnly: boolean,
): Decision<{ responses: ResourceResponse[] }> {
  const records = [...changes, ...clearElrRecords(context, changes)]
  const problem = errorOf(() => requireBounded(records))
  if (problem.errorCode === ErrorCode.NONE) {
    const response = { responses: [...results] }
    return { records: validateOnly ? [] : records, response }
  }
  const responses = results.map((result) => ({ ...result, ...problem }))
  return { records: [], response: { responses } }
}

/**
 * Replaces all configs of each resource (Kafka's `ConfigurationControlManager.legacyAlterConfigs`).
 */
export function alterConfigs(
  context: DecisionContext,
  { resources, validateOnly }: AlterConfigsRequest,
): Decision<AlterConfigsResponse> {
  const records: NewRecord[] = []
  const responses = alterEach(resources, (resource): ApiError => {
    const configs = withoutIgnored(context, resource, resource.configs)
    const changes = new Map(configs.map(({ name, value }) => [name, value]))
    const implied = [...currentConfigs(context, resource).keys()].filter(
      (name) => !resource.configs.some((config) => config.name === name),
    )
    const all = new Map([...changes, ...implied.map((name) => [name, null] as const)])
    const problem = validateChanges(context, resource, all)
    if (problem.errorCode === ErrorCode.NONE) {
      records.push(...configRecords(context, resource, all))
    }
    return problem
  })
  return configDecision(context, records, responses, validateOnly)
}

/** `AlterConfigOp.OpType`. */
const Operation = { SET: 0, DELETE: 1, APPEND: 2, SUBTRACT: 3 } as const

/** Kafka's controller knows the types of only these configs, so no other config counts as a list. */
const TABLES: ReadonlyMap<number, ConfigTable> = new Map<number, ConfigTable>([
  [ConfigResourceType.TOPIC, topicConfigs],
  [ConfigResourceType.BROKER, brokerConfigs],
])

type Resource = IncrementalAlterConfigsRequest['resources'][number]
type Alteration = Resource['configs'][number]

/**
 * Changes individual configs of each resource (KIP-339, Kafka's
 * `ConfigurationControlManager.incrementalAlterConfigs`).
 */
export function incrementalAlterConfigs(
  context: DecisionContext,
  { resources, validateOnly }: IncrementalAlterConfigsRequest,
): Decision<IncrementalAlterConfigsResponse> {
  if (resources.some(({ configs }) => configs.some(isUnknownOperation))) return rejectAll(resources)
  const records: NewRecord[] = []
  const responses = alterEach(resources, (resource): ApiError => {
    let changes: ConfigChanges
    try {
      changes = changesOf(context, resource)
    } catch (error) {
      return toApiError(error)
    }
    const problem = validateChanges(context, resource, changes)
    if (problem.errorCode === ErrorCode.NONE) {
      records.push(...configRecords(context, resource, changes))
    }
    return problem
  })
  return configDecision(context, records, responses, validateOnly)
}

export function isUnknownOperation({ configOperation }: Alteration): boolean {
  return !Object.values<number>(Operation).includes(configOperation)
}

/** Fails every resource without a message, as Kafka does for an unknown operation. */
function rejectAll(resources: readonly Resource[]): Decision<IncrementalAlterConfigsResponse> {
  const responses = resources.map(({ resourceType, resourceName }) => ({
    errorCode: ErrorCode.UNKNOWN_SERVER_ERROR,
    errorMessage: null,
    resourceType,
    resourceName,
  }))
  return { records: [], response: { responses } }
}

function changesOf(context: DecisionContext, resource: Resource): ConfigChanges {
  const before = currentConfigs(context, resource)
  const isDeletion = ({ configOperation }: Alteration) => configOperation === Operation.DELETE
  return new Map(
    withoutIgnored(context, resource, resource.configs, isDeletion).map((alteration) => [
      alteration.name,
      valueAfter(resource.resourceType, before.get(alteration.name), alteration),
    ]),
  )
}

function valueAfter(
  resourceType: number,
  before: string | undefined,
  { name, configOperation, value }: Alteration,
): string | null {
  switch (configOperation) {
    case Operation.SET:
      return required(name, value)
    case Operation.DELETE:
      return null
    case Operation.APPEND: {
      const parts = listBefore(resourceType, name, before, 'APPEND')
      const added = new Set(javaSplit(required(name, value), ','))
      for (const part of parts) added.delete(part)
      return [...parts, ...added].join(',')
    }
    default: {
      const parts = listBefore(resourceType, name, before, 'SUBTRACT')
      return subtractEntries(parts, javaSplit(required(name, value), ',')).join(',')
    }
  }
}

function required(name: string, value: string | null): string {
  if (value !== null) return value
  throw new KafkaError(ErrorCode.INVALID_REQUEST, `Null value not supported for : ${name}`)
}

/** Returns the current items of a list config: its value if set, or else Kafka's default. */
function listBefore(
  resourceType: number,
  name: string,
  before: string | undefined,
  operation: 'APPEND' | 'SUBTRACT',
): string[] {
  const table = TABLES.get(resourceType)
  const key = table && Object.hasOwn(table, name) ? table[name] : undefined
  if (key?.type !== 'LIST') {
    throw new KafkaError(
      ErrorCode.INVALID_CONFIG,
      `Can't ${operation} to key ${name} because its type is not LIST.`,
    )
  }
  const text = before ?? formatValue(key.defaultValue ?? null, key.type) ?? ''
  return text.split(',').filter((part) => part !== '')
}
