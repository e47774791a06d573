// Selects the likely cause of a failed trial.
import type { ClientWarning } from '../../diagnostics/diagnosis/checks/warnings/client-warning.ts'
import type { ClientBehaviour } from '../evidence/traffic.ts'
import type { ExploreSymptom } from '../exploration.ts'
import { type Disturbance, isPoison, stopsService } from '../planning/plan.ts'
import type { Assessment } from './assessment.ts'

const COMMIT_ADVICE =
  'Commit only finished work. With librdkafka, set enable.auto.commit=false if the service commits by itself; otherwise set enable.auto.offset.store=false and store each offset after its work.'

const CAUSES = {
  crashed: 'The service exits again after each restart. Its output probably shows why.',
  stuck:
    'The service hangs: its process is running and input remains, but it writes no new results and commits nothing. Look for an error that ended its consumer or producer, in the service or its client library.',
  openTransaction:
    'A transaction is still open, and blocks read_committed consumers until it times out. A restarted service aborts it only if it has the same transactional.id.',
  skipped:
    'The consumer continued at a later offset than its group had committed, so it skipped records.',
  reset:
    'The group had no committed offset, and the consumer continued at the end of its input. Set auto.offset.reset=earliest.',
  committed:
    'The offset is committed before the work is complete, so records are lost when the service stops. State that exists only in memory is lost in the same way.',
  committedElsewhere: `The offset is probably committed before the work is complete: the service stopped after a commit, and did not get those records again. Results that were not yet in a database, and state that exists only in memory, are then lost. ${COMMIT_ADVICE}`,
  committedOrRepeated: `The offset is probably committed before the work is complete: the service committed records that it had only just received. ${COMMIT_ADVICE} Other records were delivered again: if the test reports duplicates or excess instead, check for a side effect that is not idempotent.`,
  unacknowledged:
    'The producer uses acks=0, so a send completes before the broker has the records, and its failure is not reported. Set acks=all.',
  dropped:
    'A write failed and was not repeated successfully, but the service continued with later input.',
  early:
    'The offset is committed before the results are written, and they were still missing when the test ended. Wait for each write to succeed before its input is committed.',
  lost: 'The service continued past input whose results were never written.',
  repeated: 'Records are delivered again, and processing them twice is not idempotent.',
  rewound:
    'The consumer continued at an earlier offset than its group had committed, and processed those records again.',
  outside:
    'The offsets are not part of the transaction, so a failure between the two commits repeats or loses records. Use sendOffsetsToTransaction.',
  oneShort:
    'The service commits the offset of the last processed record, so it gets that record again. Commit the offset of the next record.',
  retried:
    'The write succeeded, but the producer did not learn that and sent it again. Set enable.idempotence=true.',
  duplicated: 'Results were written again, although no input was delivered twice.',
  overtaken:
    'The retry of a failed write was overtaken by later records. Set enable.idempotence=true.',
  reordered: 'Results with the same key are in a different order than in the undisturbed run.',
  maybeRepeated:
    'The records in Kafka do not show why the test fails. Some were delivered again: if the test reports duplicates or excess, check for a side effect that is not idempotent.',
  repeatedOrCommitted: `The records in Kafka do not show why the test fails. Some were delivered again: if the test reports duplicates or excess, check for a side effect that is not idempotent. The service also stopped after a commit: if the test reports missing results, the offset may be committed before the work is complete. ${COMMIT_ADVICE}`,
  missing:
    'There are fewer results than in the undisturbed run, but the records in Kafka do not prove that they are lost. See the output of the test. It must outlast the leases and retry timers of the application: replay it with a longer timeout to rule these out.',
  changed: 'The results have other values than in the undisturbed run. See the output of the test.',
  undecided: 'The records in Kafka do not show why the test fails. See its output.',
  hold: 'The service depends on the order of records in different partitions. Kafka orders records only within a partition.',
  tombstone: 'The service does not handle a record with a null value (a tombstone).',
  poisonStops:
    'The service stops at a record that it cannot decode, and does not process the valid records after it. Catch the error, and skip the record or write it to a dead-letter topic.',
  poisonDrops:
    'The test fails after a record that cannot be decoded. Check that the service skips only that record, and processes the valid records of its batch and those after it.',
  aborted: 'The service receives aborted records. Set isolation.level=read_committed.',
  gaps: 'The service does not skip aborted records, or assumes that offsets have no gaps.',
  partitions:
    'The service assumes a single partition: in its assignment, its offsets, or the order of records without a common key.',
} as const

type Condition = (assessment: Assessment) => boolean

const not =
  (condition: Condition): Condition =>
  (assessment) =>
    !condition(assessment)

function shows(wanted: ExploreSymptom): Condition {
  return ({ symptom }) => symptom === wanted
}

function follows(...kinds: readonly Disturbance['kind'][]): Condition {
  return ({ trial }) => kinds.includes(trial.fired.at(-1)!.kind)
}

function hasHabit(behaviour: ClientBehaviour): Condition {
  return ({ trial }) => trial.behaviours.has(behaviour)
}

function hasWarning(kind: ClientWarning['kind']): Condition {
  return ({ trial }) => trial.warnings.some((each) => each.kind === kind)
}

const wasPoisoned: Condition = ({ trial }) => trial.fired.some(isPoison)
const wasStopped: Condition = ({ trial }) => trial.fired.some(stopsService)
const wasRedelivered: Condition = ({ trial }) => trial.redelivered.size > 0
const endedWithTest: Condition = ({ trial }) => trial.aftermath === undefined
const hasUnretriedFailure: Condition = ({ trial }) => trial.hasUnretriedFailure
const hasFailedWrite: Condition = ({ trial }) =>
  trial.steps.some(({ api, problem }) => api === 'Produce' && problem)
const hasOpenTransaction: Condition = ({ trial }) =>
  trial.states.at(-1)!.openTransactions.length > 0
const hasCommits: Condition = ({ trial }) =>
  trial.states.at(-1)!.partitions.some(({ committed }) => committed !== undefined)
const stoppedAfterCommit: Condition = ({ lastCommit }) => lastCommit !== undefined
const mayHaveCommittedEarly: Condition = ({ lastCommit }) => Boolean(lastCommit?.mayBeEarly)
const hasSkipped: Condition = ({ comparison }) => Boolean(comparison?.skipped.length)
const hasLastResults: Condition = ({ comparison }) => Boolean(comparison?.hasLastResults)
const hasFewerResults: Condition = ({ comparison }) => Boolean(comparison?.hasFewerResults)
const hasOtherValues: Condition = ({ comparison }) => Boolean(comparison?.hasOtherValues)

/** The first rule whose conditions all hold names the cause. */
const RULES: readonly (readonly [cause: keyof typeof CAUSES, ...conditions: Condition[]])[] = [
  ['poisonStops', wasPoisoned, shows('crashed')],
  ['poisonStops', wasPoisoned, shows('stuck')],
  ['poisonDrops', wasPoisoned],
  ['tombstone', follows('tombstone')],
  ['partitions', follows('partitions')],
  ['hold', follows('hold')],
  ['aborted', follows('aborted', 'aborted-later'), hasHabit('read-uncommitted')],
  ['gaps', follows('aborted', 'aborted-later')],

  ['crashed', shows('crashed')],
  ['openTransaction', shows('stuck'), wasStopped, hasOpenTransaction],
  ['stuck', shows('stuck')],

  ['reset', shows('lost'), hasSkipped, not(hasCommits), not(hasHabit('earliest'))],
  ['skipped', shows('lost'), hasSkipped],
  ['unacknowledged', shows('lost'), hasHabit('no-acks'), hasFailedWrite],
  ['committed', shows('lost'), wasStopped, hasCommits],
  ['lost', shows('lost'), wasStopped],
  ['early', shows('lost'), hasUnretriedFailure, endedWithTest, not(hasLastResults)],
  ['dropped', shows('lost'), hasUnretriedFailure, hasFailedWrite],
  ['lost', shows('lost')],

  ['retried', shows('duplicated'), not(wasRedelivered), hasWarning('retry-without-idempotence')],
  ['duplicated', shows('duplicated'), not(wasRedelivered)],
  ['rewound', shows('duplicated'), hasHabit('rewinds')],
  ['outside', shows('duplicated'), hasWarning('offsets-outside-transaction')],
  ['oneShort', shows('duplicated'), hasWarning('commit-one-short')],
  ['repeated', shows('duplicated')],

  [
    'overtaken',
    shows('reordered'),
    follows('error'),
    hasHabit('plain-producer'),
    not(wasRedelivered),
  ],
  ['reordered', shows('reordered')],

  ['missing', hasFewerResults],
  ['reset', hasSkipped, not(hasCommits), not(hasHabit('earliest'))],
  ['committedOrRepeated', follows('kill-at-commit'), mayHaveCommittedEarly, wasRedelivered],
  ['repeatedOrCommitted', stoppedAfterCommit, wasRedelivered, not(hasOtherValues)],
  ['maybeRepeated', wasRedelivered],
  ['changed', hasOtherValues],
  ['committedElsewhere', stoppedAfterCommit],
]

export function causeOf(assessment: Assessment): string {
  for (const [cause, ...conditions] of RULES) {
    if (conditions.every((holds) => holds(assessment))) return CAUSES[cause]
  }
  return CAUSES.undecided
}
