import { type Clock, pause } from '../../env/time/clock.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import type { ClusterClient } from '../cluster-client/cluster-client.ts'
import { withFailureNote } from './changes.ts'
import { type Assignment, listReassignments, reassign } from './reassignments.ts'

/** Limits concurrent reassignments, to leave bandwidth for client traffic. */
const MAX_CONCURRENT_MOVES = 100
const POLL_MS = 500
/** Time allowed for a metadata change to reach a broker. */
const METADATA_TIMEOUT_MS = 15_000

export interface DrainOptions {
  /** Node ids of the brokers to drain. */
  readonly brokers: readonly number[]
  /** Node ids of the brokers that receive the replicas. */
  readonly to: readonly number[]
  /** The new replication factor; unchanged by default. */
  readonly replicas?: number | undefined
}

/**
 * Plans the reassignment. Replicas on other brokers stay, and the rest go round-robin to the target
 * brokers. With too few targets, the replication factor decreases.
 *
 * @returns the partitions that change
 */
export function planDrain(
  assignments: readonly Assignment[],
  { brokers, to, replicas }: DrainOptions,
): readonly Assignment[] {
  return assignments.flatMap((assignment, index) => {
    const kept = assignment.replicas.filter((id) => !brokers.includes(id))
    const first = index % to.length
    const next = [...to.slice(first), ...to.slice(0, first)].filter((id) => !kept.includes(id))
    const wanted = [...kept, ...next].slice(0, replicas ?? assignment.replicas.length)
    return isSame(wanted, assignment.replicas) ? [] : [{ ...assignment, replicas: wanted }]
  })
}

const isSame = (some: readonly number[], others: readonly number[]): boolean =>
  some.length === others.length && some.every((id) => others.includes(id))

/**
 * Moves all replicas off the brokers, including those of internal topics, and waits for completion.
 *
 * @param clock the pacing clock
 * @param onProgress receives the moved and total partition counts, and the target brokers that are
 *   offline
 * @returns the number of partitions moved
 * @throws KafkaError
 */
export async function drainBrokers(
  brokers: ClusterClient,
  clock: Clock,
  options: DrainOptions,
  onProgress: (moved: number, all: number, offline: readonly number[]) => void,
): Promise<number> {
  let moved = 0
  for (;;) {
    // Topics may have been created in the meantime.
    const changes = planDrain(await assignmentsOf(brokers), options)
    if (changes.length === 0) return moved
    const all = moved + changes.length
    for (let at = 0; at < changes.length; at += MAX_CONCURRENT_MOVES) {
      const some = changes.slice(at, at + MAX_CONCURRENT_MOVES)
      const move = async (): Promise<void> => {
        await reassign(brokers, some)
        await waitForReassignments(brokers, clock, some, (completed, offline) =>
          onProgress(moved + completed, all, offline),
        )
      }
      const note = `at least ${moved} of ${all} partitions were moved, and reassignments that have started continue`
      await withFailureNote(note, move)
      moved += some.length
    }
  }
}

/** Returns all assignments as they will be after the ongoing reassignments. */
async function assignmentsOf(brokers: ClusterClient): Promise<Assignment[]> {
  const leaving = await ongoingReassignments(brokers)
  return (await brokers.topics()).flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex: partition, replicaNodes }) => {
      const removed = leaving.get(`${name}-${partition}`) ?? []
      const replicas = replicaNodes.filter((id) => !removed.includes(id))
      return { topic: name!, partition, replicas }
    }),
  )
}

/** Returns the replicas being removed from each partition under reassignment. */
async function ongoingReassignments(
  brokers: ClusterClient,
): Promise<ReadonlyMap<string, readonly number[]>> {
  const all = await listReassignments(brokers)
  return new Map(all.map((each) => [`${each.topic}-${each.partition}`, each.removingReplicas]))
}

/**
 * @param onProgress receives the completed count and the offline brokers, initially and on each
 *   change
 * @throws KafkaError if a reassignment is cancelled
 */
async function waitForReassignments(
  brokers: ClusterClient,
  clock: Clock,
  assignments: readonly Assignment[],
  onProgress: (completed: number, offline: readonly number[]) => void,
): Promise<void> {
  let lastSeenMs = clock.monotonicMs()
  let lastProgress = ''
  for (;;) {
    const moving = await ongoingReassignments(brokers)
    const now = new Map(
      (await brokers.withRetries(() => brokers.topics())).flatMap(({ name, partitions }) =>
        partitions.map((each) => [`${name}-${each.partitionIndex}`, each.replicaNodes] as const),
      ),
    )
    const left = assignments.filter(({ topic, partition, replicas }) => {
      const found = now.get(`${topic}-${partition}`)
      return found !== undefined && !isSame(found, replicas)
    })
    const alive = brokers.addresses.map(({ nodeId }) => nodeId)
    const wanted = new Set(left.flatMap(({ replicas }) => replicas))
    const offline = [...wanted].filter((id) => !alive.includes(id)).sort((a, b) => a - b)
    const progress = `${left.length} ${offline}`
    if (progress !== lastProgress) onProgress(assignments.length - left.length, offline)
    lastProgress = progress
    if (left.length === 0) return
    if (left.some(({ topic, partition }) => moving.has(`${topic}-${partition}`))) {
      lastSeenMs = clock.monotonicMs()
    } else if (clock.monotonicMs() - lastSeenMs > METADATA_TIMEOUT_MS) {
      const [{ topic, partition }] = left as [Assignment]
      const message = `the reassignment of ${topic}-${partition} was cancelled`
      throw new KafkaError(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, message)
    }
    await pause(clock, POLL_MS)
  }
}
