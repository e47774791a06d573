import { OFFSETS_TOPIC } from '../../../coordinator/group/offsets-topic.ts'
import { TRANSACTION_STATE_TOPIC } from '../../../coordinator/transaction/transaction-config.ts'
import { type Clock, pause } from '../../../env/time/clock.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import type { LocalBrokers } from '../local-broker.ts'

/** A new leader needs one fetch from each in-sync follower, and cannot recover below min.insync.replicas. */
const RECOVERY_TIMEOUT_MS = 5000
const RECOVERY_POLL_MS = 5

/**
 * A new leader is `recovering` until it has applied its election, loaded its coordinator state, and
 * advanced its high watermark to the start offset of its epoch (KIP-207).
 */
type LeaderState = 'ready' | 'recovering' | 'offline'

export function leaderState(running: LocalBrokers, topic: string, partition: number): LeaderState {
  const imageOn = ({ metadata }: LocalBrokers['services']) =>
    metadata.topicsByName.get(topic)?.partitions.get(partition)
  const known = imageOn(running.services)
  if (known === undefined || known.leader < 0) return 'offline'
  const hasLog = running.log(topic, partition) !== undefined
  const leader = running.each.find(({ nodeId }) => nodeId === known.leader)
  if (leader === undefined) {
    // The leader can be in another process.
    if (hasLog) return 'ready'
    // A broker that has just resumed still names the previous leader.
    const isStale = running.each.some(
      (each) => (imageOn(each)?.leaderEpoch ?? -1) > known.leaderEpoch,
    )
    return isStale ? 'recovering' : 'offline'
  }
  // An unused partition has no log yet.
  if (!hasLog) return 'ready'
  if (imageOn(leader)?.leaderEpoch !== known.leaderEpoch) return 'recovering'
  const isLoading =
    (topic === OFFSETS_TOPIC && leader.groups.partitions.isLoading(partition)) ||
    (topic === TRANSACTION_STATE_TOPIC && leader.transactions.isLoading(partition))
  try {
    const { isHighWatermarkLagging } = leader.replicas.partition(topic, partition)
    return isLoading || isHighWatermarkLagging ? 'recovering' : 'ready'
  } catch (error) {
    if (error instanceof KafkaError) return 'offline'
    throw error
  }
}

/** Describes why a partition is unavailable. */
export function unavailableError(
  running: LocalBrokers,
  topic: string,
  partition: number,
): KafkaError {
  const name = `${topic}-${partition}`
  return leaderState(running, topic, partition) === 'recovering'
    ? new KafkaError(
        ErrorCode.LEADER_NOT_AVAILABLE,
        `The new leader of partition ${name} has no valid high watermark yet`,
      )
    : new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE, `Partition ${name} has no reachable leader`)
}

/**
 * Waits, for a limited time, until no leader of the topics is recovering.
 *
 * @param clock the pacing clock
 * @param only a partition (default: all)
 */
export async function waitForNewLeaders(
  running: () => LocalBrokers,
  clock: Clock,
  topics: readonly string[],
  only?: number,
): Promise<void> {
  const isRecovering = (topic: string): boolean => {
    const all = running().services.metadata.topicsByName.get(topic)?.partitions.keys() ?? []
    const partitions = only === undefined ? [...all] : [only]
    return partitions.some((each) => leaderState(running(), topic, each) === 'recovering')
  }
  const deadlineMs = clock.monotonicMs() + RECOVERY_TIMEOUT_MS
  while (topics.some(isRecovering) && clock.monotonicMs() < deadlineMs) {
    await pause(clock, RECOVERY_POLL_MS)
  }
}
