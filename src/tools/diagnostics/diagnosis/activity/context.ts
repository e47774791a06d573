import { WorkBudget } from '../../../../env/time/scheduler.ts'
import { partitionName } from '../../../../protocol/topic-partition.ts'
import { listed } from '../../../../util/format.ts'
import { type Evidence, PROBLEM_MS } from '../evidence/evidence.ts'
import type { GroupDetail } from '../evidence/group-detail.ts'
import { COMMAND_CLIENT_ID } from '../evidence/history-view.ts'
import { type Library, libraryOf, libraryOfMember } from '../evidence/libraries.ts'
import { isMisspelling } from '../evidence/spelling.ts'
import type { ClientRun } from './client-run.ts'
import { clientRuns } from './client-runs.ts'
import { type PartitionRead, partitionReads } from './partition-reads.ts'
import { RecordCounter } from './record-counter.ts'

/** The number of connections or partitions that are examined before the event loop continues. */
const UNITS_PER_SLICE = 2000
/** Maximum number of topics that are compared with a name. */
const MAX_SIMILAR = 50
/** The schema registry reads its topic in-process. */
const SCHEMAS_TOPIC = '_schemas'

export interface ObservedClient {
  readonly run: ClientRun
  readonly library: Library | undefined
  readonly reads: readonly PartitionRead[]
  /** Whether the history may have omitted or evicted some of its requests. */
  readonly isIncomplete: boolean
}

/** The recent clients, and the state that explains them. */
export interface ActivityContext {
  readonly evidence: Evidence
  /** Newest first. */
  readonly clients: readonly ObservedClient[]
  readonly groups: ReadonlyMap<string, GroupDetail>
  /** The topics that have records, which no recorded consumer has fetched and no group has consumed. */
  readonly unreadTopics: readonly string[]
  /** The names of all topics, including internal ones. */
  readonly topicNames: ReadonlySet<string | null>
  readonly counter: RecordCounter
  readonly budget: WorkBudget
}

export async function activityContext(evidence: Evidence): Promise<ActivityContext> {
  const { history, topics, nowMs } = evidence
  const budget = new WorkBudget(UNITS_PER_SLICE)
  const states = new Map([...topics.values()].flat().map((each) => [partitionName(each), each]))
  const runs = (await clientRuns(history, budget))
    .filter(({ closedMs }) => nowMs - closedMs < PROBLEM_MS)
    .filter((run) => !isGroupCommand(run))
    .sort((a, b) => b.openedMs - a.openedMs)
  const clients: ObservedClient[] = []
  for (const run of runs) {
    const connections = [...run.connections]
    const libraries = [...run.members.map(libraryOfMember), ...connections.map(libraryOf)]
    clients.push({
      run,
      library: libraries.find(Boolean),
      reads: partitionReads(run, history, states),
      isIncomplete:
        connections.some((each) => each.isIncomplete) ||
        history.evictedMs(run.first.clientId) >= run.openedMs,
    })
    await budget.spend(1 + run.readers.length)
  }
  return {
    evidence,
    clients,
    groups: new Map(evidence.groups.map((group) => [group.groupId, group])),
    unreadTopics: history.isRecorded ? unreadTopics(evidence) : [],
    topicNames: new Set(evidence.metadata.topics.map(({ name }) => name)),
    counter: new RecordCounter(history.isRecorded ? evidence.brokers : undefined),
    budget,
  }
}

/** Whether a run is a command such as `samsa groups reset`, which fetches only to compute a lag. */
export const isGroupCommand = ({ first, join, groupId, possibleGroups }: ClientRun): boolean =>
  first.clientId === COMMAND_CLIENT_ID &&
  join === undefined &&
  (groupId !== undefined || possibleGroups.length > 0)

function unreadTopics({ topics, groups, history }: Evidence): readonly string[] {
  const acquired = history.connections.flatMap((each) => [...each.acquired.keys()])
  const used = new Set([SCHEMAS_TOPIC, ...acquired.map(history.topicName)])
  for (const { partitions, members } of groups) {
    for (const { topic, committed, logStartOffset = 0 } of partitions) {
      if (members.length > 0 || (committed ?? 0) > logStartOffset) used.add(topic)
    }
  }
  return [...topics]
    .filter(
      ([name, partitions]) =>
        !used.has(name) &&
        partitions.some((each) => each.highWatermark > each.logStartOffset) &&
        partitions.every((each) =>
          history
            .readersOf(each)
            .every(({ connection }) => connection.clientId === COMMAND_CLIENT_ID),
        ),
    )
    .map(([name]) => name)
    .sort()
}

/** Returns a clause about a topic with records and almost the same name, if there is one. */
export function similarTopic(topic: string, { unreadTopics, evidence }: ActivityContext): string {
  const filled = [...evidence.topics]
    .filter(([, partitions]) => partitions.some((each) => each.highWatermark > each.logStartOffset))
    .map(([name]) => name)
  const similar = [...new Set([...unreadTopics, ...filled])]
    .slice(0, MAX_SIMILAR)
    .find((name) => isMisspelling(topic, name))
  return similar === undefined ? '' : ` (the similar topic ${similar} has records)`
}

/** Lists topics, and marks those that do not exist. */
export function topicsText(names: readonly string[], context: ActivityContext): string {
  const exists = (name: string): boolean => context.topicNames.has(name)
  const missing = names.filter((name) => !exists(name))
  const describe = (name: string): string =>
    `the ${context.evidence.history.wasDeleted(name) ? 'deleted' : 'missing'} topic "${name}"`
  return listed([...missing.map(describe), ...names.filter(exists)])
}
