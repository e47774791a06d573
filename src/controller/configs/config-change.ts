import { ConfigResourceType } from '../../metadata/config/resource.ts'
import {
  ENABLE_VALIDATION,
  schemaValidationConfigs,
} from '../../metadata/config/schema-validation.ts'
import { withValidSegmentBytes } from '../../metadata/config/stored-configs.ts'
import { addedProblem, resourceProblems } from '../../metadata/config/tolerated-values.ts'
import { isElrEnabled } from '../../metadata/features.ts'
import type { NewRecord } from '../../metadata/record.ts'
import { recordVersions } from '../../metadata/record-versions.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { type ApiError, errorOf } from '../api-error.ts'
import type { DecisionContext } from '../decision.ts'
import { validateConfigs } from './config-validation.ts'
import { effectiveTopicConfig } from './effective-config.ts'

const MIN_ISR = 'min.insync.replicas'
const CORDONED = 'cordoned.log.dirs'
/** The first RegisterBrokerRecord version with cordoned directories. */
const REGISTRATION_WITH_CORDONED = 4
/** The longest string that a ConfigRecord can hold. */
const MAX_VALUE_BYTES = 32_767

export interface ConfigResource {
  readonly resourceType: number
  readonly resourceName: string
}

/** New values by config name. Null deletes the config. */
export type ConfigChanges = ReadonlyMap<string, string | null>

/**
 * Validates a resource's configs as they would be after the changes (Kafka's
 * `ConfigurationControlManager.validateAlterConfig`).
 *
 * @param isNew whether the resource is about to be created, and so need not exist
 */
export function validateChanges(
  context: DecisionContext,
  resource: ConfigResource,
  changes: ConfigChanges,
  isNew = false,
): ApiError {
  const { image, config } = context
  const settings = new Map(withValidSegmentBytes(currentConfigs(context, resource), config))
  for (const [name, value] of changes) {
    if (value === null) settings.delete(name)
    else settings.set(name, value)
  }
  return errorOf(() => {
    if (isElrEnabled(image.features)) requireClusterMinIsr(resource, changes)
    if (changes.has(CORDONED)) requireCordonSupport(context)
    if (context.isDirect) requireNoNewCordon(context, resource, changes)
    requireStorableValues(changes)
    const topicValues = newTopicValues(context, resource, changes)
    for (const name of topicValues.keys()) requireValidationSupport(context, name)
    validateConfigs(resource.resourceType, resource.resourceName, settings, config)
    if (!context.isInProcess) requireNoAddedProblem(context, resource, settings)
    if (isNew) return
    requireExisting(context, resource)
    for (const [name, value] of topicValues) {
      context.topicRules?.checkConfig(resource.resourceName, name, value)
    }
    checkCleanupPolicy(context, resource, topicValues.get('cleanup.policy'))
  })
}

function requireNoAddedProblem(
  context: DecisionContext,
  resource: ConfigResource,
  settings: ReadonlyMap<string, string>,
): void {
  const before = resourceProblems(resource.resourceType, currentConfigs(context, resource))
  const problem = addedProblem(before, resourceProblems(resource.resourceType, settings))
  if (problem !== undefined) throw new KafkaError(ErrorCode.INVALID_CONFIG, problem)
}

function checkCleanupPolicy(
  context: DecisionContext,
  topic: ConfigResource,
  policy: string | undefined,
): void {
  const { topicRules, image, config, isInProcess } = context
  if (topicRules === undefined || policy === undefined) return
  const before = effectiveTopicConfig(
    'cleanup.policy',
    currentConfigs(context, topic),
    image,
    config,
  )
  topicRules.checkCleanupPolicyChange(topic.resourceName, before.value!, policy, !isInProcess)
}

/** Returns the topic configs that get a new value. A topic may keep a value that is no longer allowed. */
function newTopicValues(
  context: DecisionContext,
  resource: ConfigResource,
  changes: ConfigChanges,
): Map<string, string> {
  const values = new Map<string, string>()
  if (resource.resourceType !== ConfigResourceType.TOPIC) return values
  const before = currentConfigs(context, resource)
  for (const [name, value] of changes) {
    if (value !== null && value !== before.get(name)) values.set(name, value)
  }
  return values
}

/** Rejects a schema validation config, as Apache Kafka does, unless validation is enabled. */
function requireValidationSupport({ config, isRestore }: DecisionContext, name: string): void {
  if (!Object.hasOwn(schemaValidationConfigs, name)) return
  if (isRestore || config.own.get('samsa.schema.validation.enable')) return
  throw new KafkaError(
    ErrorCode.INVALID_CONFIG,
    `Unknown topic config name: ${name}. To validate schemas, ${ENABLE_VALIDATION}.`,
  )
}

/** With ELR enabled, `min.insync.replicas` must stay set, and only cluster-wide (KIP-966). */
function requireClusterMinIsr(
  { resourceType, resourceName }: ConfigResource,
  changes: ConfigChanges,
): void {
  if (resourceType !== ConfigResourceType.BROKER || !changes.has(MIN_ISR)) return
  if (resourceName !== '') {
    throw new KafkaError(
      ErrorCode.INVALID_CONFIG,
      `Broker-level ${MIN_ISR} cannot be altered while ELR is enabled.`,
    )
  }
  if (changes.get(MIN_ISR) === null) {
    throw new KafkaError(
      ErrorCode.INVALID_CONFIG,
      `Cluster-level ${MIN_ISR} cannot be removed while ELR is enabled.`,
    )
  }
}

function requireCordonSupport({ image }: DecisionContext): void {
  if (recordVersions(image.features).registerBroker >= REGISTRATION_WITH_CORDONED) return
  throw new KafkaError(
    ErrorCode.INVALID_CONFIG,
    `${CORDONED} can only be changed with metadata.version 4.3-IV0 or later.`,
  )
}

/** Only the broker knows its paths, so a request that bypasses it can only uncordon directories. */
function requireNoNewCordon(
  context: DecisionContext,
  resource: ConfigResource,
  changes: ConfigChanges,
): void {
  const requested = changes.get(CORDONED)?.trim()
  if (resource.resourceType !== ConfigResourceType.BROKER || !requested) return
  const pathsOf = (list: string): string[] => list.split(',').map((path) => path.trim())
  const current = currentConfigs(context, resource).get(CORDONED)
  const cordoned = new Set(current ? pathsOf(current) : [])
  if (pathsOf(requested).every((path) => cordoned.has(path))) return
  throw new KafkaError(
    ErrorCode.INVALID_CONFIG,
    `Through a controller, ${CORDONED} can only become a subset of its current value. ` +
      'Send the request to the broker to cordon a directory.',
  )
}

/** APPEND can build a longer value than a request can contain. */
function requireStorableValues(changes: ConfigChanges): void {
  for (const value of changes.values()) {
    if (value === null || Buffer.byteLength(value) <= MAX_VALUE_BYTES) continue
    throw new KafkaError(
      ErrorCode.INVALID_CONFIG,
      `The configuration value cannot be added because it exceeds the maximum value size of ${MAX_VALUE_BYTES} bytes.`,
    )
  }
}

function requireExisting(
  { image }: DecisionContext,
  { resourceType, resourceName }: ConfigResource,
): void {
  switch (resourceType) {
    case ConfigResourceType.TOPIC:
      if (image.topicsByName.has(resourceName)) return
      throw new KafkaError(
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
        `The topic '${resourceName}' does not exist.`,
      )
    case ConfigResourceType.BROKER: {
      const id = Number(resourceName)
      if (resourceName === '' || image.brokers.has(id) || image.controllers.has(id)) return
      throw new KafkaError(
        ErrorCode.BROKER_ID_NOT_REGISTERED,
        `No node with id ${resourceName} found.`,
      )
    }
  }
}

/** Returns the dynamic configs of a resource. */
export function currentConfigs(
  { image }: DecisionContext,
  { resourceType, resourceName }: ConfigResource,
): ReadonlyMap<string, string> {
  return image.configs(resourceType as ConfigResourceType, resourceName)
}

/**
 * Returns the records for the changes. Broker configs get a record even if unchanged, because the
 * broker may need to reload the file that the value names (KAFKA-14136).
 */
export function configRecords(
  context: DecisionContext,
  resource: ConfigResource,
  changes: ConfigChanges,
): NewRecord[] {
  const { resourceType, resourceName } = resource
  const before = currentConfigs(context, resource)
  const isBroker = resourceType === ConfigResourceType.BROKER
  return [...changes]
    .filter(([name, value]) => isBroker || (before.get(name) ?? null) !== value)
    .map(([name, value]) => ({
      type: 'ConfigRecord',
      version: 0,
      data: { resourceType, resourceName, name, value },
    }))
}

/** Clears the ELRs that were computed with a previous `min.insync.replicas` (KIP-966). */
export function clearElrRecords(
  { image }: DecisionContext,
  records: readonly NewRecord[],
): NewRecord[] {
  if (!isElrEnabled(image.features)) return []
  return records.flatMap((record): NewRecord[] => {
    if (record.type !== 'ConfigRecord' || record.data.name !== MIN_ISR) return []
    const { resourceType, resourceName } = record.data
    const isClusterWide = resourceType === ConfigResourceType.BROKER && resourceName === ''
    if (resourceType !== ConfigResourceType.TOPIC && !isClusterWide) return []
    return [{ type: 'ClearElrRecord', version: 0, data: { topicName: resourceName } }]
  })
}
