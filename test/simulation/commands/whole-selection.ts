// The checks of a selection's outcome that the reading commands share with `resend`.

import { assertInvariant } from '../../support/broken-invariant.ts'
import type { CommandProcess } from './command-process.ts'
import { type DisturbedRun, REPORTED, RESILIENT } from './disturbed-run.ts'
import { idOf, type ModelTopic } from './model-topic.ts'
import type { Selection } from './selection.ts'

const WHOLE = 'without --allow-incomplete, exit code 0 means the whole selection'
const OPEN_TRANSACTION = /source-(\d+) stops at offset (\d+), where a transaction is open/

export const ALLOW_INCOMPLETE = '--allow-incomplete'

/** The variant of `export` or `resend`. The other commands never require the whole selection. */
export type Completeness = 'whole' | 'partial'

export const flagsOf = (completeness: Completeness | undefined): string[] =>
  completeness === 'partial' ? [ALLOW_INCOMPLETE] : []

export const isIncomplete = ({ stderr }: CommandProcess): boolean =>
  stderr.includes('samsa: the selection is incomplete')

/** Writes a transaction that stays open, and then further records. */
export async function openTransaction(run: DisturbedRun, source = run.topic): Promise<void> {
  await source.fill(1, ['open'])
  await source.fill(2)
  run.allowLoss(OPEN_TRANSACTION)
}

/** Checks that a command fails for an open transaction if, and only if, that holds back a part of its selection. */
export function checkOpenTransaction(
  { requiresWhole, removal }: DisturbedRun,
  source: ModelTopic,
  { args, records, hidden, isHeldBack }: Selection,
  { exitCode, stderr }: CommandProcess,
): void {
  // A removal moves the positions of times, and can remove the hidden records.
  if (!requiresWhole || removal !== undefined) return
  const hasReachedLimit = args.includes(`--max=${records.length}`)
  if (exitCode === 0) {
    // Only a range with an end also needs the records that are not yet committed.
    const hasEnd = args.some((arg) => arg.startsWith('--until'))
    const [missing] = hidden.filter(
      ({ outcome }) => hasEnd || outcome === 'plain' || outcome === 'committed',
    )
    const isWhole = missing === undefined || hasReachedLimit
    assertInvariant(WHOLE, isWhole, () => `an open transaction hides ${idOf(missing!.value)}`)
  }
  const [report, partition, offset] = OPEN_TRANSACTION.exec(stderr) ?? []
  if (report === undefined) return
  const open = source.written.find(({ outcome }) => outcome === 'open')!
  const isNamed = Number(partition) === open.partition && Number(offset) === open.offset
  assertInvariant(REPORTED, isNamed, () => `the transaction starts at ${idOf(open.value)}`)
  const isJustified = !hasReachedLimit && source.written.some(isHeldBack)
  assertInvariant(RESILIENT, isJustified, () => 'the transaction is outside the selection')
}

/** Returns the arguments of the next attempt after an incomplete selection. */
export function advisedArguments({ args, stderr }: CommandProcess): string[] {
  assertInvariant(REPORTED, stderr.includes(`add ${ALLOW_INCOMPLETE}`), () => stderr)
  return [...args, ALLOW_INCOMPLETE]
}

/** Checks that a command has refused an end time before its start time. */
export function checkReversed({ exitCode, stdout, stderr }: CommandProcess): void {
  const isRefused = exitCode === 2 && stdout === '' && stderr.includes('--until is before --from')
  assertInvariant(REPORTED, isRefused, () => `a reversed range gives exit code ${exitCode}`)
}
