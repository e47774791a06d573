// Values that Apache Kafka rejects, but that existing directories, properties files, seeds and snapshots
// can contain. A client cannot set one. From any other source, it applies and causes a warning.
// Each function returns Kafka's error messages.

import type { BrokerConfig } from './broker-config.ts'
import { SAME_AS_RETENTION } from './broker-config-rules.ts'
import { type ConfigTable, LONG_MAX } from './config-def.ts'
import { invalidValue } from './config-exception.ts'
import { javaSplit, javaTrim } from './java-text.ts'
import { parseType } from './parse.ts'
import { ConfigResourceType } from './resource.ts'
import { withoutListenerPrefix } from './synonyms.ts'
import { topicConfigs } from './topic-configs.ts'
import { isReadOnly } from './update-mode.ts'
import { invalidOffsetReset, offsetResetDurationMs } from './validators.ts'

type Settings = ReadonlyMap<string, string>

const MEBIBYTE = 1024 * 1024
/** The first value that Java's `Duration` cannot hold. */
const DURATION_LIMIT_MS = 2 ** 63 * 1000

/** Returns the first problem that a change adds. An existing problem does not prevent other changes. */
export function addedProblem(
  before: readonly string[],
  after: readonly string[],
): string | undefined {
  return after.find((problem) => !before.includes(problem))
}

/**
 * Checks the configs of a topic, a group or a client metrics subscription.
 *
 * @param type a {@link ConfigResourceType}
 */
export function resourceProblems(type: number, settings: Settings): string[] {
  switch (type) {
    case ConfigResourceType.TOPIC:
      return [...misspelledDoubles(topicConfigs, settings), ...conflictingLags(settings)]
    case ConfigResourceType.GROUP:
      return overflowingDuration(settings)
    case ConfigResourceType.CLIENT_METRICS:
      return listOf(settings.get('match') ?? '')
        .filter((pattern) => javaSplit(pattern, '=').length < 2)
        .map((pattern) => `Illegal client matching pattern: ${pattern}`)
    default:
      return []
  }
}

/** Checks each value of a broker's or the cluster's dynamic configs. */
export function dynamicValueProblems(table: ConfigTable, settings: Settings): string[] {
  const problems = misspelledDoubles(table, settings)
  for (const [fullName, text] of settings) {
    const name = withoutListenerPrefix(fullName) ?? fullName
    if (Object.hasOwn(table, fullName) && isReadOnly(fullName, table)) {
      problems.push(`Cannot update these configs dynamically: [${fullName}]`)
    } else if (table[name]?.validator?.dropsDuplicates && name !== 'config.providers') {
      const entries = listOf(text)
      if (new Set(entries).size === entries.length) continue
      problems.push(`Configuration '${name}' values must not be duplicated.`)
    } else if (/^max\.connection(s|\.creation\.rate)$/.test(name) && /^\s*[+-]?0+\s*$/.test(text)) {
      problems.push(`Invalid ${name} 0`)
    }
  }
  return problems
}

/** Checks a node's effective configuration. */
export function brokerProblems(config: BrokerConfig): string[] {
  return [
    ...misspelledDoubles(config.table, config.originals),
    ...invalidIpOverrides(config.get('max.connections.per.ip.overrides')),
    ...smallCleanerBuffer(config),
    ...excessiveCopyLag(config, 'ms'),
    ...excessiveCopyLag(config, 'bytes'),
  ]
}

const listOf = (text: string) => parseType('', text, 'LIST') as readonly string[]

/** Java reads `NaN` and `Infinity` only in this case. */
function misspelledDoubles(table: ConfigTable, settings: Settings): string[] {
  const problems: string[] = []
  for (const [fullName, text] of settings) {
    if (!/nan|infinity/i.test(text) || /NaN|Infinity/.test(text)) continue
    const name = withoutListenerPrefix(fullName) ?? fullName
    if (table[name]?.type !== 'DOUBLE') continue
    problems.push(invalidValue(name, text, 'Not a number of type DOUBLE').message)
  }
  return problems
}

/** Compares the lags exactly. samsa treats all values from 2^53 - 1 on as unlimited. */
function conflictingLags(settings: Settings): string[] {
  const [min = 0n, max = LONG_MAX] = ['min', 'max'].map((bound) => {
    const digits = /\d+/.exec(settings.get(`${bound}.compaction.lag.ms`) ?? '')
    return digits === null ? undefined : BigInt(digits[0])
  })
  return min > max ? [compactionLagConflict(`${min}`, `${max}`)] : []
}

export function compactionLagConflict(min: string, max: string): string {
  return `conflict topic config setting min.compaction.lag.ms (${min}) > max.compaction.lag.ms (${max})`
}

function overflowingDuration(settings: Settings): string[] {
  const name = 'share.auto.offset.reset'
  const text = javaTrim(settings.get(name) ?? '')
  const overflows = (offsetResetDurationMs(text) ?? 0) >= DURATION_LIMIT_MS
  return overflows ? [invalidOffsetReset(name, text).message] : []
}

function invalidIpOverrides(text: string): string[] {
  const name = 'max.connections.per.ip.overrides'
  const problems: string[] = []
  for (const entry of text === '' ? [] : javaSplit(listOf(text).join(), ',')) {
    const colon = entry.lastIndexOf(':')
    const host = entry.slice(0, colon).trim()
    const limit = Number(entry.slice(colon + 1))
    if (entry === '') {
      problems.push(`${name} contains an empty entry`)
    } else if (!/^[\w%.:-]*$/.test(host)) {
      problems.push(`${name} contains invalid addresses : ${host}`)
    } else if (limit !== (limit | 0)) {
      problems.push(`${name} contains a limit that is not a number of type INT: ${entry}`)
    }
  }
  return problems
}

function smallCleanerBuffer(config: BrokerConfig): string[] {
  const bytes = config.get('log.cleaner.dedupe.buffer.size') / config.get('log.cleaner.threads')
  if (Math.floor(bytes) > MEBIBYTE) return []
  return ['log.cleaner.dedupe.buffer.size must be at least 1MB per cleaner thread.']
}

function excessiveCopyLag(config: BrokerConfig, unit: 'ms' | 'bytes'): string[] {
  const name = `log.remote.copy.lag.${unit}` as const
  const localName = `log.local.retention.${unit}` as const
  const total = unit === 'ms' ? config.logRetentionMs : config.get('log.retention.bytes')
  const local = config.get(localName) === SAME_AS_RETENTION ? total : config.get(localName)
  if (local < 0 || config.get(name) <= local) return []
  const reason = `Value must not exceed ${localName} (effective value: ${local})`
  return [invalidValue(name, config.text(name)!, reason).message]
}
