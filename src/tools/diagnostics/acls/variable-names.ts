// Finds the names that change between starts of a service, which only a prefixed ACL can allow.

import { ResourceType } from '../../../security/authorizer.ts'

/** Why a rule is a prefix. */
export type PrefixReason = 'random' | 'numbered' | 'streams'

export interface NamePrefix {
  /** Empty if the name starts with its variable part. */
  readonly prefix: string
  readonly reason: PrefixReason
}

const UUID = /[\da-f]{8}(?:[-_][\da-f]{4}){3}[-_][\da-f]{12}/i
/** A Unix time, or a random number of that length. */
const LONG_NUMBER = /(?<!\d)[1-9]\d{9,}/
const HEX_WORD = /(?<![\da-z])(?=[a-f]*\d)(?=\d*[a-f])[\da-f]{8,}(?![\da-z])/i
/** A word of at least 8 characters that changes twice from a digit to a letter, such as a base 36 number. */
const MIXED_WORD = /(?<![\da-z])(?=[\da-z]{8})[a-z]*(?:\d+[a-z]+){2}/i
const STREAMS_SUFFIX =
  /-(changelog|repartition|subscription-(registration|response)(-\d+)?-topic)$/i
const HAS_WORD = /[\da-z]/i

/** Returns the prefix of each variable name of one resource type. */
export function variableNames(
  type: ResourceType,
  names: readonly string[],
  groupIds: readonly string[],
): ReadonlyMap<string, NamePrefix> {
  const { TOPIC, GROUP, TRANSACTIONAL_ID } = ResourceType
  const found = new Map<string, NamePrefix>()
  if (type !== TOPIC && type !== GROUP && type !== TRANSACTIONAL_ID) return found
  for (const name of names) {
    const applicationId = type === TOPIC ? applicationOf(name, groupIds) : undefined
    const start = randomStart(type, applicationId ?? name)
    if (start !== undefined) found.set(name, { prefix: fixedPart(name, start), reason: 'random' })
    else if (applicationId) found.set(name, { prefix: `${applicationId}-`, reason: 'streams' })
  }
  if (type !== TRANSACTIONAL_ID) return found
  const others = names.filter((name) => !found.has(name))
  return new Map([...found, ...numberedNames(others)])
}

/** Kafka Streams starts the names of its internal topics with its group id. */
function applicationOf(topic: string, groupIds: readonly string[]): string | undefined {
  const suffix = STREAMS_SUFFIX.exec(topic)
  if (suffix === null) return undefined
  const stem = topic.slice(0, suffix.index)
  return groupIds.filter((id) => stem.startsWith(`${id}-`)).sort((a, b) => b.length - a.length)[0]
}

function randomStart(type: ResourceType, name: string): number | undefined {
  const patterns = [UUID, LONG_NUMBER, HEX_WORD]
  // Topic names often contain versions and product codes.
  if (type !== ResourceType.TOPIC) patterns.push(MIXED_WORD)
  const starts = patterns.map((each) => name.search(each)).filter((start) => start >= 0)
  return starts.length === 0 ? undefined : Math.min(...starts)
}

function fixedPart(name: string, end: number): string {
  const prefix = name.slice(0, end)
  return HAS_WORD.test(prefix) ? prefix : ''
}

/** Finds the names that differ only in their numbers, such as those of a producer pool. */
function* numberedNames(names: readonly string[]): Iterable<[string, NamePrefix]> {
  for (const same of Map.groupBy(names, (name) => name.split(/\d+/).join('0')).values()) {
    if (same.length < 2) continue
    const parts = same.map((name) => name.split(/(\d+)/))
    const first = parts[0]!
    const count = first.findIndex((part, i) => parts.some((other) => other[i] !== part))
    const prefix = fixedPart(same[0]!, first.slice(0, count).join('').length)
    if (prefix === '') continue
    for (const name of same) yield [name, { prefix, reason: 'numbered' }]
  }
}
