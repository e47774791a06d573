import type { BrokerRegistration } from '../../metadata/cluster.ts'
import type { NewRecord } from '../../metadata/record.ts'
import { recordVersions } from '../../metadata/record-versions.ts'
import type { PartitionImage } from '../../metadata/topic.ts'
import type { DecisionContext } from '../decision.ts'
import { hasInElr, hasInIsr, isLeaderless, leadershipChanges } from '../topics/leadership.ts'

/** Values of `fenced` in a BrokerRegistrationChangeRecord. */
const UNFENCE = -1
const FENCE = 1

/** The lowest BrokerRegistrationChangeRecord version that can carry each kind of change. */
const Version = { FENCED: 0, CONTROLLED_SHUTDOWN: 1, LOG_DIRS: 2, CORDONED: 3 } as const

/** Fences a broker and moves its leaderships to other brokers (Kafka's `handleBrokerFenced`). */
export function fence(context: DecisionContext, broker: BrokerRegistration): NewRecord[] {
  return [
    ...leadershipChanges(context, { leaving: broker.id }, hasInIsr(broker.id)),
    change(broker, Version.FENCED, { fenced: FENCE }),
  ]
}

/** Unfences a broker, which may then lead leaderless partitions (`handleBrokerUnfenced`). */
export function unfence(context: DecisionContext, broker: BrokerRegistration): NewRecord[] {
  return [
    change(broker, Version.FENCED, { fenced: UNFENCE }),
    ...leadershipChanges(context, { joining: broker.id }, isLeaderless),
  ]
}

/** Moves leaderships off a broker before it stops (`handleBrokerInControlledShutdown`). */
export function beginControlledShutdown(
  context: DecisionContext,
  broker: BrokerRegistration,
): NewRecord[] {
  return [
    change(broker, Version.CONTROLLED_SHUTDOWN, { inControlledShutdown: 1 }),
    ...leadershipChanges(context, { leaving: broker.id }, hasInIsr(broker.id)),
  ]
}

/**
 * Removes a restarted broker from all ISRs (Kafka's `handleBrokerShutdown`). After an unclean
 * shutdown it may have lost acknowledged records, so it also leaves the ELRs.
 */
export function handleBrokerShutdown(
  context: DecisionContext,
  id: number,
  clean: boolean,
): NewRecord[] {
  const supportsElr = recordVersions(context.image.features).partition >= 2
  if (clean || !supportsElr) return leadershipChanges(context, { leaving: id }, hasInIsr(id))
  const isMember = (partition: PartitionImage): boolean =>
    hasInIsr(id)(partition) || hasInElr(id)(partition)
  return leadershipChanges(context, { lost: id }, isMember)
}

/** Records which of a broker's log directories are online (KIP-858). */
export function changeDirectories(
  broker: BrokerRegistration,
  online: readonly string[],
): NewRecord {
  return change(broker, Version.LOG_DIRS, { logDirs: [...online] })
}

/** Records which of a broker's log directories accept no new partitions (KIP-1066). */
export function changeCordoned(broker: BrokerRegistration, cordoned: readonly string[]): NewRecord {
  return change(broker, Version.CORDONED, { cordonedLogDirs: [...cordoned] })
}

type Change = Extract<NewRecord, { type: 'BrokerRegistrationChangeRecord' }>['data']

function change(
  { id, epoch }: BrokerRegistration,
  version: number,
  data: Omit<Change, 'brokerId' | 'brokerEpoch'>,
): NewRecord {
  return {
    type: 'BrokerRegistrationChangeRecord',
    version,
    data: { brokerId: id, brokerEpoch: epoch, ...data },
  }
}
