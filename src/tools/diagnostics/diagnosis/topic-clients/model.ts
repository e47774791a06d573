// The writers and readers of a topic, as the command and the console present them.

import { formatDuration, listed } from '../../../../util/format.ts'

/** The producers with one client id. */
export interface TopicWriter {
  /** The client id, or `at ADDRESS`. */
  readonly client: string
  /** The time since the last write. */
  readonly ageMs: number
}

/** A group, or the consumers with one client id that have no known group. */
export interface TopicReader {
  readonly group: string | null
  /** The ids of the current members and the recorded consumers. */
  readonly clients: readonly string[]
  /** The groups that it may belong to, if no group is certain. */
  readonly possibleGroups: readonly string[]
  /** Whether the group has a member for the topic, or a consumer is fetching it. */
  readonly isActive: boolean
}

/** The time that the client history covers. It ends now. */
export interface HistoryPeriod {
  readonly durationMs: number
  /** With `eviction`, the history has dropped some earlier connections. */
  readonly since: 'start' | 'reset' | 'eviction'
}

export interface Coverage {
  /** Null without a client history. */
  readonly period: HistoryPeriod | null
  /** Sentences that state which clients can be missing. */
  readonly limitations: readonly string[]
}

export interface TopicClients extends Coverage {
  /** Null if they are unknown. */
  readonly writers: readonly TopicWriter[] | null
  readonly readers: readonly TopicReader[]
}

const SINCE: Readonly<Record<HistoryPeriod['since'], string>> = {
  start: 'since the broker started',
  reset: 'since the last reset',
  eviction: 'because the history has evicted older connections',
}

/** Returns the sentences about the period and the gaps. */
export function coverageSentences({ period, limitations }: Coverage): readonly string[] {
  if (period === null) return limitations
  const duration = wholeSeconds(Math.max(1000, period.durationMs))
  return [
    `Covers the Kafka clients of the last ${duration}, ${SINCE[period.since]}.`,
    ...limitations,
  ]
}

export const readerName = ({ group, clients }: TopicReader): string => group ?? clients[0]!

/** A consumer that assigns its partitions is no member, and can still commit for a group. */
export const isInactive = (
  { group, isActive }: TopicReader,
  all: readonly TopicReader[],
): boolean =>
  !isActive && (group === null || !all.some((each) => each.isActive && each.group === null))

/** Returns the facts that follow a reader's name, as in `clients a and b; inactive`. @param all the topic's readers */
export function readerDetails(reader: TopicReader, all: readonly TopicReader[]): string {
  const { group, clients, possibleGroups } = reader
  const details: string[] = []
  if (group === null) {
    const isPossible = possibleGroups.length > 0
    details.push(isPossible ? `possible groups: ${listed(possibleGroups)}` : 'no known group')
  } else if (clients.length > 0) {
    details.push(`${clients.length > 1 ? 'clients' : 'client'} ${listed(clients)}`)
  }
  if (isInactive(reader, all)) details.push('inactive')
  return details.join('; ')
}

export const writerDetails = ({ ageMs }: TopicWriter): string =>
  ageMs < 1000 ? 'last write just now' : `last write ${wholeSeconds(ageMs)} ago`

const wholeSeconds = (ms: number): string => formatDuration(Math.round(ms / 1000) * 1000)
