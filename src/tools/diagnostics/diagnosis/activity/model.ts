// The result that the command, the console and the test report present.

import { counted, formatDuration, listed } from '../../../../util/format.ts'

/** One run of a client, from its first connection to its last. */
export interface ClientActivity {
  /** The client id, or `at ADDRESS`. */
  readonly client: string
  readonly library: string | null
  /** With `other`, it has only requested metadata or offsets. */
  readonly role: 'consumer' | 'producer' | 'admin' | 'other'
  readonly group: string | null
  /** The groups that it may belong to, if no group is certain. */
  readonly possibleGroups: readonly string[]
  readonly memberId: string | null
  readonly transactionalId: string | null
  readonly topics: readonly string[]
  /** The number of records that it received or wrote; null if unknown. */
  readonly records: number | null
  /** A sentence without its subject, as in `wrote 5 records to orders`. */
  readonly text: string
  /** Lines about its connections and partitions. */
  readonly details: readonly string[]
  readonly isConnected: boolean
  readonly durationMs: number
  /** The time since its last request, or since it disconnected. */
  readonly ageMs: number
}

/** Sentences about causes that the broker cannot see. Without any names, it concerns all clients. */
export interface Hint {
  readonly text: string
  readonly clients: readonly string[]
  readonly groups: readonly string[]
  readonly topics: readonly string[]
}

export const groupsOf = ({ group, possibleGroups }: ClientActivity): readonly string[] =>
  group === null ? possibleGroups : [group]

/** The numbers of objects that a diagnosis has examined. */
export interface Checked {
  readonly brokers: number
  readonly topics: number
  readonly groups: number
}

/** Clients with the same name and sentence. */
export interface ActivityLine {
  /** Such as `billing (aiokafka)`. */
  readonly name: string
  readonly text: string
  /** The groups and times, as in `group billing, connected for 12 s`. */
  readonly state: string
  readonly clients: readonly ClientActivity[]
}

export function mergeActivity(all: readonly ClientActivity[]): readonly ActivityLine[] {
  const keyOf = (each: ClientActivity): string =>
    [each.library ?? each.client, each.text, each.isConnected, each.group === null].join('\n')
  return [...Map.groupBy(all, keyOf).values()].map(activityLine)
}

/** @param clients newest first */
export function activityLine(clients: readonly ClientActivity[]): ActivityLine {
  const { library, text, isConnected, durationMs, ageMs } = clients[0]!
  const ids = listed([...new Set(clients.map(({ client }) => client))])
  const isEvident = library === null || ids.toLowerCase().includes(library.toLowerCase())
  const time = isConnected
    ? `connected for ${formatDuration(durationMs)}`
    : `ran for ${formatDuration(durationMs)} until ${formatDuration(ageMs)} ago`
  const times =
    clients.length > 1 ? `${counted(clients.length, 'client')}, the newest ${time}` : time
  const state = [groupsText(clients), times].filter(Boolean).join(', ')
  const name = isEvident ? ids : `${ids} (${library})`
  return { name, text: clients.length > 1 ? `each ${text}` : text, state, clients }
}

function groupsText(clients: readonly ClientActivity[]): string | undefined {
  if (clients[0]!.role !== 'consumer') return undefined
  const groups = [...new Set(clients.flatMap(({ group }) => group ?? []))]
  if (groups.length > 0) return `${groups.length > 1 ? 'groups' : 'group'} ${listed(groups)}`
  const possible = [...new Set(clients.flatMap(({ possibleGroups }) => possibleGroups))]
  return possible.length > 0 ? `possible groups: ${listed(possible)}` : 'no known group'
}
