import { WorkBudget } from '../../../env/time/scheduler.ts'
import { type GroupStart, TopicGroups } from '../../admin/inspect/topic-groups.ts'
import { fetchMetadata } from '../../cluster-client/metadata.ts'
import { HistoryView } from '../../diagnostics/diagnosis/evidence/history-view.ts'
import {
  groupLimitations,
  groupReaders,
} from '../../diagnostics/diagnosis/topic-clients/group-readers.ts'
import { groupStarts } from '../../diagnostics/diagnosis/topic-clients/group-starts.ts'
import { mergeReaders } from '../../diagnostics/diagnosis/topic-clients/merge-readers.ts'
import type { Coverage, TopicClients } from '../../diagnostics/diagnosis/topic-clients/model.ts'
import {
  type RecordedClients,
  recordedClients,
} from '../../diagnostics/diagnosis/topic-clients/recorded-clients.ts'
import { type Route, route } from '../../http/route.ts'
import type { ConsoleContext } from '../context.ts'

/** Maximum number of writers, and of readers, in a row of the topic list. */
const MAX_LISTED = 10
/** The number of readers that are merged before the event loop continues. */
const READERS_PER_SLICE = 2000
const NO_HISTORY =
  'The writers and the consumers without a group are unknown, because only a samsa broker records them.'
const OTHER_BROKERS = 'The clients of brokers in other processes are not recorded here.'

/** The response to `samsa topics describe`, which can be of another release. */
export interface BrokerTopicClients extends TopicClients {
  /** The {@link limitations} that concern groups. */
  readonly groupLimitations: readonly string[]
  /** Whether brokers in other processes coordinate groups that are missing here. */
  readonly hasOtherBrokers: boolean
}

export interface TopicClientsRow extends Pick<TopicClients, 'writers' | 'readers'> {
  readonly topic: string
  /** The numbers before truncation. */
  readonly writerCount: number
  readonly readerCount: number
}

export interface TopicClientsOverview extends Coverage {
  /** Omits the topics without clients. */
  readonly topics: readonly TopicClientsRow[]
}

interface Sources {
  readonly topics: readonly string[]
  readonly groups: TopicGroups
  /** Undefined for another Kafka cluster. */
  readonly recorded: RecordedClients | undefined
  readonly hasOtherBrokers: boolean
}

/** Routes for the writers and readers of topics. They start neither the capture nor the journal. */
export const topicClientRoutes = (): readonly Route<ConsoleContext>[] => [
  route({
    method: 'GET',
    path: '/topic-clients',
    handle: async ({ context }) => overviewOf(await gather(context)),
  }),
  route({
    method: 'GET',
    path: '/group-starts',
    handle: ({ context }) => recordedStarts(context),
  }),
  route({
    method: 'GET',
    path: '/topics/{topic}/clients',
    handle: async ({ context, params }): Promise<BrokerTopicClients> => {
      const sources = await gather(context, [params.topic!])
      return {
        ...clientsOf(params.topic!, sources),
        ...coverageOf(sources),
        groupLimitations: groupLimitations(sources.groups),
        hasOtherBrokers: sources.hasOtherBrokers,
      }
    },
  }),
]

/** Returns nothing for another Kafka cluster. */
export async function recordedStarts(context: ConsoleContext): Promise<readonly GroupStart[]> {
  const histories = context.localEvidence?.().histories
  if (histories === undefined) return []
  const { topics } = await fetchMetadata(context.brokers())
  const names = new Map(topics.map(({ topicId, name }) => [topicId, name]))
  return groupStarts(new HistoryView(histories, (id) => names.get(id) ?? id))
}

/** @param wanted all topics by default */
async function gather(context: ConsoleContext, wanted?: readonly string[]): Promise<Sources> {
  const brokers = context.brokers()
  // The attribution of fetches needs the names of all topics.
  const metadata = await fetchMetadata(brokers)
  const topics = wanted ?? metadata.topics.map(({ name }) => name!)
  const groups = await TopicGroups.load(brokers, topics)
  const histories = context.localEvidence?.().histories
  if (histories === undefined)
    return { topics, groups, recorded: undefined, hasOtherBrokers: false }
  const names = new Map(metadata.topics.map(({ topicId, name }) => [topicId, name]))
  const nowMs = context.recording.clock.monotonicMs()
  const isRecorded = (nodeId: number): boolean => histories.some((each) => each.nodeId === nodeId)
  return {
    topics,
    groups,
    recorded: await recordedClients(histories, (id) => names.get(id) ?? id, nowMs),
    hasOtherBrokers: !metadata.brokers.every(({ nodeId }) => isRecorded(nodeId)),
  }
}

function clientsOf(
  topic: string,
  { groups, recorded }: Sources,
): Pick<TopicClients, 'writers' | 'readers'> {
  const readers = mergeReaders([
    ...groupReaders(groups, topic),
    ...(recorded?.readers.get(topic) ?? []),
  ])
  if (recorded === undefined) return { writers: null, readers }
  const writers = [...(recorded.writers.get(topic)?.values() ?? [])]
  return { writers: writers.sort((a, b) => (a.client < b.client ? -1 : 1)), readers }
}

function coverageOf({ groups, recorded, hasOtherBrokers }: Sources): Coverage {
  const limitations = [...(recorded?.limitations ?? [NO_HISTORY])]
  if (hasOtherBrokers) limitations.push(OTHER_BROKERS)
  return {
    period: recorded?.period ?? null,
    limitations: [...limitations, ...groupLimitations(groups)],
  }
}

async function overviewOf(sources: Sources): Promise<TopicClientsOverview> {
  const budget = new WorkBudget(READERS_PER_SLICE)
  const topics: TopicClientsRow[] = []
  for (const topic of sources.topics) {
    const { writers, readers } = clientsOf(topic, sources)
    const writerCount = writers?.length ?? 0
    await budget.spend(1 + writerCount + readers.length)
    if (writerCount + readers.length === 0) continue
    topics.push({
      topic,
      writers: writers?.slice(0, MAX_LISTED) ?? null,
      readers: readers.slice(0, MAX_LISTED),
      writerCount,
      readerCount: readers.length,
    })
  }
  return { topics, ...coverageOf(sources) }
}
