// Explains a failed trial.
import { counted, listed } from '../wire/format.js'
import type { ExploreFailure } from './exploration.js'
import { type Disturbance, describePlan, isAtRequest, isCommit, isKill, planId } from './plan.js'
import type { TrialRecord } from './trial.js'
import type { TimedEvent } from './trial-clock.js'

/** Number of timeline events before and after each disturbance, and at the end. */
const EVENTS_BEFORE = 3
const EVENTS_AFTER = 6
const LAST_EVENTS = 2
const CRASH_LOOP_EXITS = 3

const CAUSES = {
  lost: 'The offset is committed before the work is complete, so a crash loses records. Commit only after the results are stored or acknowledged. State that exists only in memory is lost in the same way.',
  repeated:
    'Records are delivered again after a crash or rebalance, and processing them twice is not idempotent. Deduplicate by a stable id, or write the results and the offsets in one transaction.',
  interrupted:
    'The service does not resume work that a crash interrupts. Check for a record that is marked as done before its result is acknowledged, for side effects that repeat, and for auto.offset.reset=latest.',
  skipped:
    'After its restart, the service did not fetch the uncommitted records again. Set auto.offset.reset=earliest, keep the group id, and do not seek to the end.',
  retried:
    'The write succeeded, but the producer did not learn that and sent it again. Set enable.idempotence=true, and do not resend from application code.',
  unknown:
    'The request succeeded, but the service did not learn that and treats it as failed. Retry it, or make the work idempotent.',
  failedWrite:
    'A failed write is dropped, or its retry is overtaken by later records. Wait for the result of each send before committing, use acks=all, and set enable.idempotence=true.',
  failedCommit:
    'The service mishandles a failed commit or transaction. Retry it, or abort and seek back to the committed offsets.',
  outage:
    'The service loses work or stops consuming when its connections fail. Retry failed requests, and exit on a fatal error so that the service is restarted.',
  rebalance:
    'The service mishandles the loss of its partitions. When they are revoked, finish or discard the work in progress, and continue from the committed offsets.',
  order:
    'The service depends on the order of records in different partitions. Kafka orders records only within a partition.',
  tombstone: 'The service does not handle a record with a null value (a tombstone).',
  aborted:
    'The service processes aborted records, or assumes that offsets have no gaps. Set isolation.level=read_committed.',
  partitions:
    'The service assumes a single partition: in its assignment, its offsets, or the order of records without a common key.',
  crashLoop: 'The service exits again after each restart. Its output probably shows why.',
  openTransaction:
    'A transaction of the killed instance is still open, and blocks read_committed consumers until it times out. Keep the same transactional.id across restarts.',
  outside:
    'The offsets are not part of the transaction, so a failure between the two commits repeats or loses records. Use sendOffsetsToTransaction.',
  oneShort:
    'The service commits the offset of the last processed record, so it gets that record again. Commit the offset of the next record.',
} as const

export function explainFailure(trial: TrialRecord, failures: number): ExploreFailure {
  const { plan, testOutput, serviceOutput } = trial
  return {
    id: planId(plan),
    description: describePlan(plan),
    likelyCause: plan.length === 0 ? causeWithoutDisturbance(trial) : CAUSES[causeOf(trial)],
    evidence: evidenceOf(trial),
    timeline: timelineOf(trial),
    testOutput,
    serviceOutput,
    failures,
  }
}

function causeWithoutDisturbance({ status, firstRequestMs }: TrialRecord): string {
  if (firstRequestMs === undefined) {
    return 'The application did not connect to the broker. It must start, and read the address from KAFKA_BOOTSTRAP_SERVERS.'
  }
  if (status === 0)
    return 'The application neither produced nor received records, so there is nothing to disturb.'
  if (status === undefined)
    return 'The test did not finish in time. Fix it, or increase the timeout.'
  return 'The test fails without any disturbance. It must pass every time, and keep its state in SAMSA_RUN_DIR.'
}

function causeOf(trial: TrialRecord): keyof typeof CAUSES {
  const last = trial.plan.at(-1)!
  if (last.kind === 'tombstone' || last.kind === 'partitions') return last.kind
  if (last.kind === 'hold') return 'order'
  if (!isAtRequest(last)) return 'aborted'
  const has = (kind: string) => trial.warnings.some((each) => each.kind === kind)
  if (trial.serviceExits >= CRASH_LOOP_EXITS) return 'crashLoop'
  if (isKill(last) && trial.openTransactions.length > 0) return 'openTransaction'
  if (has('offsets-outside-transaction')) return 'outside'
  if (has('commit-one-short') && trial.redelivered.size > 0) return 'oneShort'
  return causeAtRequest(last, trial)
}

function causeAtRequest(
  { kind, api }: Extract<Disturbance, { api: string }>,
  { duplicates, redelivered, traffic, firedMs = 0 }: TrialRecord,
): keyof typeof CAUSES {
  const isRepeated = duplicates.size > 0
  switch (kind) {
    case 'kill-after':
      return isRepeated || !isCommit(api) ? 'repeated' : 'lost'
    case 'kill-before':
    case 'kill-during': {
      if (isCommit(api) && redelivered.size === 0) return 'skipped'
      if (isRepeated || isCommit(api) || api === 'EndTxn') return 'repeated'
      const restart = traffic.steps.findIndex((each) => each.api === 'Fetch' && each.atMs > firedMs)
      const before = traffic.steps.slice(0, restart < 0 ? undefined : restart)
      const hasCommitted = before.some((each) => isCommit(each.api) && each.atMs >= firedMs)
      return hasCommitted || redelivered.size === 0 ? 'lost' : 'interrupted'
    }
    case 'lose-response':
    case 'error-after':
      if (api === 'Fetch') return 'outage'
      if (redelivered.size > 0) return 'repeated'
      return isRepeated ? 'retried' : 'unknown'
    case 'error':
      if (isRepeated && redelivered.size > 0) return 'repeated'
      return api === 'Produce' && !traffic.totals.has('EndTxn') ? 'failedWrite' : 'failedCommit'
    case 'rebalance':
    case 'evict':
      return isRepeated ? 'repeated' : 'rebalance'
    default:
      return 'outage'
  }
}

function evidenceOf(trial: TrialRecord): readonly string[] {
  const { duplicates, redelivered, serviceExits, openTransactions } = trial
  const records = (counts: ReadonlyMap<string, number>, event: string) =>
    [...counts].map(([topic, count]) => `${event} ${topic}: ${counted(count, 'record')}`)
  return [
    ...records(redelivered, 'Fetched again from'),
    ...records(duplicates, 'Written again, with the same key and value, to'),
    ...(serviceExits > 0 ? [`The service exited by itself ${counted(serviceExits, 'time')}`] : []),
    ...(openTransactions.length > 0 ? [`Open transactions: ${listed(openTransactions)}`] : []),
  ]
}

function timelineOf({ traffic, events }: TrialRecord): readonly TimedEvent[] {
  const steps = traffic.steps.map(({ atMs, text, problem }) => ({
    atMs,
    event: problem === '' ? text : `${text} (${problem ?? 'no response'})`,
  }))
  const all = [...steps, ...events].sort((a, b) => a.atMs - b.atMs)
  const marks = all.flatMap(({ event }, index) => (event.startsWith('DISTURBANCE') ? index : []))
  const isShown = (index: number): boolean =>
    index >= all.length - LAST_EVENTS ||
    (marks.length > 0 ? marks : [0]).some(
      (mark) => index >= mark - EVENTS_BEFORE && index <= mark + EVENTS_AFTER,
    )
  return all.flatMap((each, index) => {
    if (isShown(index)) return each
    return index > 0 && isShown(index - 1) ? { atMs: each.atMs, event: '…' } : []
  })
}
