import { partitionName } from '../../../../protocol/topic-partition.ts'
import { formatDuration, listText } from '../../../../util/format.ts'
import { type Evidence, recordAt } from '../evidence/evidence.ts'
import { isOpen, type Reader } from '../evidence/history-view.ts'
import {
  type ActiveProducer,
  type BlockedPartition,
  type TransactionsOverview,
  transactionsOverview,
} from '../evidence/transactions.ts'
import { about, finding, type SubjectFinding } from '../rules/finding.ts'

/** Time in ms without a write. It is half of the default `transaction.timeout.ms`. */
const IDLE_TRANSACTION_MS = 30_000
/** Time in ms in which a running producer reconnects. */
const RECONNECT_MS = 3000

/** Finds transactions that are hanging, have lost their producer, or are idle while consumers wait. */
export async function* blockingTransactions(evidence: Evidence): AsyncIterable<SubjectFinding> {
  const partitions = [...evidence.topics.values()].flat()
  if (partitions.every((each) => each.lastStableOffset >= each.highWatermark)) return
  const overview = await transactionsOverview(evidence.brokers)
  for (const held of Map.groupBy(overview.heldBack, ({ by }) => `${by?.producerId}`).values()) {
    const first = held[0]!
    const { by } = first
    const state = by && describeState(by, held, overview, evidence)
    if (!by || !state) continue
    const name = by.transactionalId ?? `producer ${by.producerId}`
    const limits = held.map(
      (each) => `\`${partitionName(each)}\` from offset ${each.lastStableOffset}`,
    )
    const text = `The transaction of \`${name}\` ${state}. Consumers with \`isolation.level=read_committed\` cannot read ${listText(limits)}.`
    const links = {
      see: ['transactions'],
      record: recordAt(first, first.lastStableOffset),
      members: [],
    }
    const rule = by.isHanging ? 'hanging-transaction' : 'blocking-transaction'
    const groups = held.flatMap((each) => blockedGroups(each, evidence))
    yield about({ kind: 'Transaction', name, groups }, finding(rule, text, links))
  }
}

/** Returns undefined if the transaction is no problem. */
function describeState(
  producer: ActiveProducer,
  held: readonly BlockedPartition[],
  { transactions, producers }: TransactionsOverview,
  evidence: Evidence,
): string | undefined {
  if (producer.isHanging) return 'is hanging: its coordinator does not know it'
  const { history, wallMs } = evidence
  const transaction = transactions.find(({ producerId }) => producerId === producer.producerId)
  if (transaction?.state !== 'Ongoing') return undefined
  const { startedMs, timeoutMs } = transaction
  const state = `has been open for ${formatDuration(Math.max(0, wallMs - startedMs))}, and its timeout is ${formatDuration(timeoutMs)}`
  if (hasDisconnected(producer, evidence)) return `${state}. Its producer has disconnected`
  const writtenMs = producers
    .filter(({ producerId }) => producerId === producer.producerId)
    .map(({ lastTimestampMs }) => lastTimestampMs)
  const isIdle = wallMs - Math.max(startedMs, ...writtenMs) >= IDLE_TRANSACTION_MS
  const hasConsumer = held.some((each) =>
    history.isRecorded ? history.readersOf(each).some(isWaiting) : each.groups.length > 0,
  )
  return isIdle && hasConsumer ? state : undefined
}

function hasDisconnected(
  { transactionalId }: ActiveProducer,
  { history, nowMs }: Evidence,
): boolean {
  const own = history.connections.filter((each) => each.transactionalId === transactionalId)
  return own.length > 0 && own.every(({ closedMs = nowMs }) => nowMs - closedMs >= RECONNECT_MS)
}

const isWaiting = ({ connection }: Reader): boolean =>
  isOpen(connection) && connection.isReadCommitted

/** Omits the groups that are known to read uncommitted records. */
export function blockedGroups(
  place: BlockedPartition,
  { history }: Pick<Evidence, 'history'>,
): readonly string[] {
  return place.groups.filter(
    (groupId) =>
      history.members
        .get(groupId)
        ?.some((member) => history.readersFor(member, place).some(isWaiting)) ?? true,
  )
}
