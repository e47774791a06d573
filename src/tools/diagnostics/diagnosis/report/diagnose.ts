import { WorkBudget } from '../../../../env/time/scheduler.ts'
import { counted } from '../../../../util/format.ts'
import { type DescribedClient, describeClients, MAX_CLIENTS } from '../activity/activity.ts'
import { activityContext } from '../activity/context.ts'
import { hintsFor } from '../activity/hints.ts'
import type { Checked, ClientActivity, Hint } from '../activity/model.ts'
import { consumerNotes } from '../activity/notes.ts'
import { blockingTransactions } from '../checks/blocking-transactions.ts'
import { capturedRequests } from '../checks/captured-requests.ts'
import { manyConnections, misspelledTopics, offlinePartitions } from '../checks/cluster.ts'
import { controllerClients } from '../checks/controller-listener.ts'
import { abandonedBatches, exceededPollIntervals, exitedConsumers } from '../checks/departures.ts'
import { failedRequests, type ListedFailure, listFailures } from '../checks/failed-requests.ts'
import {
  expiredSessions,
  formerlyUnownedTopics,
  groupStates,
  repeatedJoins,
  unownedPartitions,
} from '../checks/groups.ts'
import { growingLags } from '../checks/growing-lag.ts'
import { consumerLoops, retriedRecords } from '../checks/loops.ts'
import { discardedWrites, unrepeatedWrites } from '../checks/lost-writes.ts'
import { unlessProcessing } from '../checks/processing.ts'
import { timedOutTransactions, timestampsInSeconds } from '../checks/producers.ts'
import { idleMembers, skippedRecords } from '../checks/progress.ts'
import { pendingOffsets, repeatedPartitions } from '../checks/recorded-reasons.ts'
import { failedRegistryRequests, listRegistryFailures } from '../checks/registry.ts'
import { downBrokers, partitionsBelowMinIsr } from '../checks/replication.ts'
import { shortCommits } from '../checks/short-commits.ts'
import { type Evidence, MAX_GROUPS } from '../evidence/evidence.ts'
import type { Finding, SubjectFinding } from '../rules/finding.ts'
import { isProblem, listProblems, type Problem } from './problems.ts'

/** Number of groups, topics, partitions and connections that the checks visit between two yields. */
const ITEMS_PER_SLICE = 200

/** Finds the instances of one or more rules. */
type Check = (evidence: Evidence) => Iterable<SubjectFinding> | AsyncIterable<SubjectFinding>

/** A check finds nothing if its evidence is unavailable. The order is that of a problem's evidence. */
const CHECKS: readonly Check[] = [
  offlinePartitions,
  downBrokers,
  partitionsBelowMinIsr,
  blockingTransactions,
  pendingOffsets,
  timedOutTransactions,
  timestampsInSeconds,
  discardedWrites,
  repeatedPartitions,
  unrepeatedWrites,
  repeatedJoins,
  expiredSessions,
  groupStates,
  unownedPartitions,
  formerlyUnownedTopics,
  misspelledTopics,
  exceededPollIntervals,
  consumerLoops,
  retriedRecords,
  abandonedBatches,
  exitedConsumers,
  shortCommits,
  skippedRecords,
  growingLags,
  idleMembers,
  controllerClients,
  failedRequests,
  failedRegistryRequests,
  capturedRequests,
  manyConnections,
]

export interface Diagnosis {
  /** Most severe first. */
  readonly problems: readonly Problem[]
  /** States that may be intended, the most likely faults first. */
  readonly notes: readonly Problem[]
  /** Newest first. It includes failures that are not problems. */
  readonly recentFailures: readonly ListedFailure[]
  /** Sentences that state which problems can be missing. */
  readonly limitations: readonly string[]
  /** The recent clients, those without records first. */
  readonly activity: readonly ClientActivity[]
  /** Sentences about absent clients and unread topics, with the causes that the broker cannot see. */
  readonly hints: readonly Hint[]
  /** Null if unknown. */
  readonly checked: Checked | null
}

export const EMPTY_DIAGNOSIS: Diagnosis = {
  problems: [],
  notes: [],
  recentFailures: [],
  limitations: [],
  activity: [],
  hints: [],
  checked: null,
}

export interface Observation {
  readonly evidence: Evidence
  readonly diagnosis: Diagnosis
  /** The clients of {@link Diagnosis.activity}, with their connections. */
  readonly clients: readonly DescribedClient[]
}

export const diagnose = async (...input: Parameters<typeof observe>): Promise<Diagnosis> =>
  (await observe(...input)).diagnosis

/** @param others the findings of checks that read records or the journal, which a caller can cache */
export async function observe(
  evidence: Evidence,
  others: readonly SubjectFinding[] = [],
): Promise<Observation> {
  const findings: SubjectFinding[] = []
  // On a busy event loop, each yield is slow, so a small diagnosis avoids them.
  const work = new WorkBudget(ITEMS_PER_SLICE)
  const { groups, topics, consumed, history } = evidence
  const size = groups.length + topics.size + consumed.length + history.connections.length
  for (const check of CHECKS) {
    for await (const each of check(evidence)) findings.push(unlessProcessing(each, evidence))
    await work.spend(size)
  }
  const recentFailures = [...listFailures(evidence), ...listRegistryFailures(evidence)].sort(
    (a, b) => a.ageMs - b.ageMs,
  )
  const context = await activityContext(evidence)
  const clients = await describeClients(context)
  const activity = clients.map((each) => each.activity)
  const all = listProblems([...findings, ...(await consumerNotes(context)), ...others], evidence)
  const truncation =
    activity.length === MAX_CLIENTS ? [`Only the newest ${MAX_CLIENTS} clients are listed.`] : []
  const diagnosis = {
    problems: all.filter(isProblem),
    notes: all.filter((each) => !isProblem(each)),
    recentFailures,
    limitations: [...limitationsOf(evidence), ...truncation],
    activity,
    hints: hintsFor(activity, context),
    checked: {
      brokers: evidence.metadata.brokers.length,
      topics: evidence.topics.size,
      groups: evidence.groups.length,
    },
  }
  return { evidence, diagnosis, clients }
}

function limitationsOf({ omittedGroups, isCoordinatorMissing }: Evidence): readonly string[] {
  const all: string[] = []
  if (isCoordinatorMissing)
    all.push('A group coordinator is unavailable, so groups may be missing.')
  if (omittedGroups.length > 0) {
    all.push(
      `Only the ${MAX_GROUPS} most recently active of ${counted(MAX_GROUPS + omittedGroups.length, 'group')} are checked.`,
    )
  }
  return all
}

export const affecting = (groupId: string, all: readonly Problem[]): readonly Problem[] =>
  all.filter(({ groups }) => groups.includes(groupId))

/** Returns the evidence of the problems and notes that affect a group, most severe first. */
export const findingsOf = ({ problems, notes }: Diagnosis, groupId: string): readonly Finding[] =>
  affecting(groupId, [...problems, ...notes]).flatMap(({ findings }) => findings)
