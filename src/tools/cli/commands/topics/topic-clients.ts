// The writers and readers in `samsa topics describe`. A failure to find them never fails the command.

import { withTimeout } from '../../../../env/time/clock.ts'
import { formatDuration } from '../../../../util/format.ts'
import { TopicGroups } from '../../../admin/inspect/topic-groups.ts'
import type { BrokerTopicClients } from '../../../console/topics/client-routes.ts'
import {
  groupLimitations,
  groupReaders,
} from '../../../diagnostics/diagnosis/topic-clients/group-readers.ts'
import { mergeReaders } from '../../../diagnostics/diagnosis/topic-clients/merge-readers.ts'
import {
  coverageSentences,
  readerDetails,
  readerName,
  type TopicClients,
  writerDetails,
} from '../../../diagnostics/diagnosis/topic-clients/model.ts'
import type { CommandContext } from '../../context/command.ts'
import { path } from '../../context/control-client.ts'
import type { Flag } from '../../parsing/options.ts'
import { cell } from '../../terminal/table.ts'
import { NO_CONSOLE, queryConsole } from '../common/find-console.ts'

type ClientsCall = CommandContext<{ clients: Flag }>

/** Maximum time in ms for the console, which loads on its first request. */
const CONSOLE_TIMEOUT_MS = 2000
/** Maximum time in ms for querying the groups over the Kafka protocol. */
const GROUPS_TIMEOUT_MS = 500
/** Replaces both with `--clients`. */
const REQUESTED_TIMEOUT_MS = 30_000
const LABEL_WIDTH = 'Written by: '.length
const ONLY_VISIBLE = 'Groups that this user may not describe are not listed.'

export interface DescribedClients extends Omit<TopicClients, 'readers'> {
  /** Null if they are unknown. */
  readonly readers: TopicClients['readers'] | null
}

export async function findTopicClients(
  call: ClientsCall,
  topic: string,
): Promise<DescribedClients> {
  let found: BrokerTopicClients
  try {
    found = await withClientsTimeout(call, CONSOLE_TIMEOUT_MS, (signal) =>
      queryClients(call, topic, signal),
    )
  } catch (error) {
    const limitations = [
      `The writers and the consumers without a group are unknown: ${messageOf(error)}.`,
    ]
    return withGroups(call, topic, { writers: null, readers: null, period: null, limitations })
  }
  const { writers, readers, period, limitations } = found
  if (!found.hasOtherBrokers) return { writers, readers, period, limitations }
  const remaining = limitations.filter((each) => !found.groupLimitations.includes(each))
  return withGroups(call, topic, { writers, readers, period, limitations: remaining })
}

async function queryClients(
  call: ClientsCall,
  topic: string,
  signal: AbortSignal,
): Promise<BrokerTopicClients> {
  const json = await queryConsole(call, path`/topics/${topic}/clients`, signal)
  const clients = json as BrokerTopicClients
  if (!Array.isArray(clients.readers)) throw new Error(NO_CONSOLE)
  return clients
}

/** Adds the groups that the Kafka protocol reports. */
async function withGroups(
  call: ClientsCall,
  topic: string,
  known: DescribedClients,
): Promise<DescribedClients> {
  const load = async () => TopicGroups.load((await call.kafka()).brokers, [topic])
  try {
    const groups = await withClientsTimeout(call, GROUPS_TIMEOUT_MS, load)
    return {
      ...known,
      readers: mergeReaders([...(known.readers ?? []), ...groupReaders(groups, topic)]),
      limitations: [...known.limitations, ONLY_VISIBLE, ...groupLimitations(groups)],
    }
  } catch (error) {
    const limitation = `The groups could not be listed: ${messageOf(error)}.`
    return { ...known, limitations: [...known.limitations, limitation] }
  }
}

const messageOf = (error: unknown): string => (error as Error).message

/** @param defaultMs the timeout without `--clients` */
async function withClientsTimeout<T>(
  call: ClientsCall,
  defaultMs: number,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const isRequested = call.has('clients')
  const timeoutMs = isRequested ? REQUESTED_TIMEOUT_MS : defaultMs
  const advice = isRequested ? '' : '. Use --clients to wait longer'
  const abort = new AbortController()
  return withTimeout(call.clock, timeoutMs, work(abort.signal), () => {
    abort.abort()
    throw new Error(`the query timed out after ${formatDuration(timeoutMs)}${advice}`)
  })
}

export function clientLines(clients: DescribedClients): readonly string[] {
  const writers = clients.writers?.map((each) => withDetails(each.client, writerDetails(each)))
  const readers = clients.readers?.map((each) =>
    withDetails(readerName(each), readerDetails(each, clients.readers!)),
  )
  return [
    ...labelled('Written by:', writers),
    ...labelled('Read by:', readers),
    ...coverageSentences(clients),
  ].map(cell)
}

const withDetails = (name: string, details: string): string =>
  details === '' ? name : `${name} (${details})`

function labelled(label: string, items: readonly string[] = ['unknown']): readonly string[] {
  const lines = items.length === 0 ? ['none'] : items
  return lines.map((line, index) => (index === 0 ? label : '').padEnd(LABEL_WIDTH) + line)
}
