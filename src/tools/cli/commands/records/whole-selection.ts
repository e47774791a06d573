// `samsa export` and `samsa resend` succeed only with every selected record, unless the user allows fewer.

import { RETRY_TIMEOUT_MS } from '../../../../client/retry.ts'
import { withAdvice } from '../../../../util/error-message.ts'
import { listed } from '../../../../util/format.ts'
import { TopicReader } from '../../../cluster-client/consumer/topic-reader.ts'
import type { CommandContext } from '../../context/command.ts'
import type { Flag } from '../../parsing/options.ts'
import type { ReadOptions } from './options.ts'
import { openBounds, type RecordRange } from './record-range.ts'
import { openTransactionsIn, readOptions, resolveRanges, type TopicRanges } from './topic-ranges.ts'

type SelectionCall = CommandContext<ReadOptions & { 'allow-incomplete': Flag }>

const incomplete = (problem: string, advice: string): Error =>
  withAdvice(new Error(`the selection is incomplete: ${problem}`), advice)

/**
 * Opens the topic of the first argument. Its reader throws if it cannot read a selected record.
 *
 * @param awaitsTransactions whether to wait for open transactions, during the retry time
 * @throws UsageError, KafkaError
 */
export async function openSelection(
  call: SelectionCall,
  range: RecordRange,
  warn: (warning: string) => void,
  awaitsTransactions = true,
): Promise<TopicRanges> {
  const isStrict = !call.has('allow-incomplete')
  const fail = (problem: string): never => {
    throw incomplete(problem, 'To continue without such records, add --allow-incomplete')
  }
  const options = readOptions(call, range, { warn, onLoss: isStrict ? fail : warn })
  const { brokers } = await call.kafka()
  const reader = await TopicReader.open(brokers, { ...options, topic: call.args[0]! })
  const waitMs = isStrict && awaitsTransactions ? RETRY_TIMEOUT_MS : 0
  // A range with an end can be archived and then trimmed, so it also needs the records that are not yet committed.
  const needsOnlyCommitted = isStrict && range.until === undefined
  const ranges = await resolveRanges(reader, range, { waitMs, needsOnlyCommitted })
  return { reader, ranges: ranges.map((each) => ({ ...each, ...openBounds(range) })) }
}

/**
 * Runs the read of a selection, and reports the open transactions that end it early.
 *
 * @param read returns the number of records
 * @throws Error unless the user allows an incomplete selection, or the read has reached its limit
 */
export async function readWhole(
  call: SelectionCall,
  { reader, ranges }: TopicRanges,
  read: () => Promise<number>,
): Promise<void> {
  const stops = openTransactionsIn(ranges)
  const report = (): void => {
    if (stops.length === 0) return
    if (call.has('allow-incomplete')) {
      for (const stop of stops) reader.options.warn(`The selection from ${stop}`)
      return
    }
    throw incomplete(
      listed(stops),
      'To end before the transaction, add --allow-incomplete. To find its producer, run: samsa transactions',
    )
  }
  // Only a limit can make the records after a transaction unnecessary.
  const limit = call.isGiven('last') ? undefined : call.integer('num')
  if (limit === undefined) report()
  const count = await read()
  if (limit !== undefined && count < limit) report()
}
