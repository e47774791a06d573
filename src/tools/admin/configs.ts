import type { RequestClient } from '../../client/node-client.ts'
import { pause } from '../../env/time/clock.ts'
import { ConfigResourceType } from '../../metadata/config/resource.ts'
import { ErrorCode, errorName, KafkaError } from '../../protocol/errors.ts'
import {
  DescribeConfigsRequest,
  DescribeConfigsResponse,
} from '../../protocol/schema/describe-configs.ts'
import {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
} from '../../protocol/schema/incremental-alter-configs.ts'
import type { Brokers } from '../cluster-client/brokers.ts'

const DESCRIBE_CONFIGS_VERSION = 4
const ALTER_CONFIGS_VERSION = 1
const SET = 0
const DELETE = 1
/** The time in ms that a broker gets to apply a change that the controller has committed, and the polling interval. */
const APPLY_TIMEOUT_MS = 5000
const APPLY_POLL_MS = 20

/** The origin of a config value (`DescribeConfigsResponse.ConfigSource`). */
export const ConfigSource = {
  UNKNOWN: 0,
  DYNAMIC_TOPIC_CONFIG: 1,
  DYNAMIC_BROKER_CONFIG: 2,
  DYNAMIC_DEFAULT_BROKER_CONFIG: 3,
  STATIC_BROKER_CONFIG: 4,
  DEFAULT_CONFIG: 5,
  DYNAMIC_BROKER_LOGGER_CONFIG: 6,
  CLIENT_METRICS_CONFIG: 7,
  GROUP_CONFIG: 8,
} as const

const SOURCE_NAMES: ReadonlyMap<number, string> = new Map(
  Object.entries(ConfigSource).map(([name, source]) => [source, name]),
)

/** @param source a {@link ConfigSource}, or a value from a newer Kafka version */
export const configSourceName = (source: number): string => SOURCE_NAMES.get(source) ?? 'UNKNOWN'

/** The value is null if it is sensitive or unset. */
export type ConfigEntry = DescribeConfigsResponse['results'][number]['configs'][number]

/**
 * Returns the configs of a topic, broker or group, in the broker's order.
 *
 * @param client for broker configs, a client of that broker
 * @throws KafkaError
 */
export async function describeConfigs(
  client: RequestClient,
  resourceType: ConfigResourceType,
  resourceName: string,
  includeDocumentation = false,
): Promise<readonly ConfigEntry[]> {
  const { results } = await client.send(
    DescribeConfigsRequest,
    DescribeConfigsResponse,
    DESCRIBE_CONFIGS_VERSION,
    {
      resources: [{ resourceType, resourceName, configurationKeys: null }],
      includeSynonyms: true,
      includeDocumentation,
    },
  )
  const { errorCode, errorMessage, configs } = results[0]!
  if (errorCode === ErrorCode.NONE) return configs
  const reason = errorMessage || errorName(errorCode)
  throw new KafkaError(errorCode as ErrorCode, `${resourceName}: ${reason}`)
}

/**
 * Describes a resource once the broker has applied a change. With KRaft, the response to the change comes earlier.
 *
 * @returns the configs; after a timeout, also without the change, which another client may have replaced
 * @throws KafkaError
 */
export async function describeChangedConfigs(
  { client, clock }: Brokers,
  resourceType: ConfigResourceType,
  resourceName: string,
  set: ReadonlyMap<string, string>,
  unset: readonly string[],
): Promise<readonly ConfigEntry[]> {
  const deadlineMs = clock.monotonicMs() + APPLY_TIMEOUT_MS
  for (;;) {
    const all = await describeConfigs(client, resourceType, resourceName)
    const own = all.filter((entry) => isOwnConfig(entry, resourceName))
    const values = new Map(own.map(({ name, value }) => [name, value]))
    const isApplied =
      [...set].every(([name, value]) => isSameValue(values.get(name), value)) &&
      !unset.some((name) => values.has(name))
    if (isApplied || clock.monotonicMs() >= deadlineMs) return all
    await pause(clock, APPLY_POLL_MS)
  }
}

function isOwnConfig({ configSource }: ConfigEntry, resourceName: string): boolean {
  if (configSource === ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG) return resourceName === ''
  return (
    configSource !== ConfigSource.DEFAULT_CONFIG &&
    configSource !== ConfigSource.STATIC_BROKER_CONFIG
  )
}

/** A broker hides secrets, and formats numbers, booleans and lists in its own way. */
function isSameValue(described: string | null | undefined, wanted: string): boolean {
  if (typeof described !== 'string') return described === null
  const normalize = (text: string): string => text.replace(/\s/g, '').toLowerCase()
  return normalize(described) === normalize(wanted) || Number(described) === Number(wanted)
}

/** Returns a topic's configs, or undefined without the DescribeConfigs permission. @throws KafkaError */
export async function visibleTopicConfigs(
  brokers: Brokers,
  topic: string,
): Promise<readonly ConfigEntry[] | undefined> {
  const describe = () => describeConfigs(brokers.client, ConfigResourceType.TOPIC, topic)
  try {
    return await (brokers.withFailover?.(describe) ?? describe())
  } catch (error) {
    const isDenied =
      error instanceof KafkaError && error.code === ErrorCode.TOPIC_AUTHORIZATION_FAILED
    if (isDenied) return undefined
    throw error
  }
}

/**
 * Changes the configs of a resource, and returns its result for the caller to check.
 *
 * @param changes a null value resets a config to its default
 */
export async function alterConfigs(
  client: RequestClient,
  resourceType: ConfigResourceType,
  resourceName: string,
  changes: readonly (readonly [name: string, value: string | null])[],
  validateOnly = false,
): Promise<IncrementalAlterConfigsResponse['responses'][number]> {
  const configs = changes.map(([name, value]) => ({
    name,
    value,
    configOperation: value === null ? DELETE : SET,
  }))
  const { responses } = await client.send(
    IncrementalAlterConfigsRequest,
    IncrementalAlterConfigsResponse,
    ALTER_CONFIGS_VERSION,
    { resources: [{ resourceType, resourceName, configs }], validateOnly },
  )
  return responses[0]!
}

interface Named {
  readonly name: string
}

/** Compares by name, upper case first, as Kafka's tools do. */
export const byName = (a: Named, b: Named): number => (a.name < b.name ? -1 : 1)
