// The rows of a failed write that have no response. A resume token lists them, and the next attempt asks their
// leaders which ones were written.

import { ErrorCode } from '../../../protocol/errors.ts'
import { incrementSequence } from '../../../protocol/records/batch.ts'
import { compress, decompress } from '../../../protocol/records/compression.ts'
import { CompressionType } from '../../../protocol/records/index.ts'
import { partitionName, type TopicPartition } from '../../../protocol/topic-partition.ts'
import { withAdvice } from '../../../util/error-message.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import { describeProducers } from '../../cluster-client/describe-producers.ts'
import { listOffset } from '../../cluster-client/list-offsets.ts'
import { namedError } from '../../cluster-client/response-errors.ts'
import { invalidTokenError, type ResumeAdvice, shortList } from './failure-report.ts'
import type { Producer, QueuedBatch } from './partition-queue.ts'
import type { PartitionRows } from './partitioning.ts'

/** The start of a token with such rows: `u`, their description as compressed JSON, and `::`. */
const PREFIX = /^u([\w-]+)::/
const MAX_JSON_BYTES = 16 * 1024 * 1024

/** The consecutive batches of a partition that may have been written. */
export interface UnconfirmedRows extends TopicPartition {
  readonly producer: Producer | undefined
  /** The sequence number of the first row. */
  readonly sequence: number
  /** A lower bound on the timestamp that the first row has in the log. */
  readonly timestamp: number
  /** Names the rows, such as `from line 5 to line 90`. */
  readonly places: string
  /** The record count of each batch, and the text with which a token counts it as written. */
  readonly batches: readonly (readonly [count: number, step: string])[]
}

/** The part of a token that describes rows without an acknowledgement. */
interface Extension {
  readonly unconfirmed: readonly UnconfirmedRows[]
  /** The steps of the batches that a leader has confirmed since. */
  readonly steps: readonly string[]
  /** The next epoch of the earlier producer. It makes a leader reject an earlier request that arrives late. */
  readonly successor?: Producer | undefined
}

/** Describes batches in the terms of their input. */
export interface BatchNames {
  placeOf(batch: PartitionRows, row: number): string
  stepOf(batch: PartitionRows): string
}

export function unconfirmedRows(
  topic: string,
  batches: readonly QueuedBatch[],
  names: BatchNames,
): UnconfirmedRows {
  const [first, last] = [batches[0]!, batches.at(-1)!]
  const from = names.placeOf(first, first.rows[0]!)
  const to = names.placeOf(last, last.rows.at(-1)!)
  return {
    topic,
    partition: first.partition,
    producer: first.queue.producer,
    sequence: first.baseSequence,
    timestamp: Math.min(
      first.records.timestampOf(first.rows[0]!) ?? first.timestamp,
      first.timestamp,
    ),
    places: from === to ? `at ${from}` : `from ${from} to ${to}`,
    batches: batches.map((batch) => [batch.rows.length, names.stepOf(batch)]),
  }
}

export const unconfirmedText = (all: readonly UnconfirmedRows[]): string =>
  shortList(all.map((each) => `${partitionName(each)} ${each.places}`))

export const withUnconfirmed = (token: string, unconfirmed: readonly UnconfirmedRows[]): string =>
  join({ unconfirmed, steps: [] }, token)

function join(extension: Extension, base: string): string {
  const { unconfirmed, steps, successor } = extension
  if (unconfirmed.length + steps.length === 0 && successor === undefined) return base
  const json = Buffer.from(JSON.stringify(extension))
  return `u${compress(CompressionType.GZIP, json).toString('base64url')}::${base}`
}

/** Separates a token's own text from its extension. @throws TypeError */
export function splitToken(token: string): Extension & { readonly base: string } {
  const [prefix, data] = PREFIX.exec(token) ?? []
  if (prefix === undefined) return { base: token, unconfirmed: [], steps: [] }
  try {
    const json = decompress(CompressionType.GZIP, Buffer.from(data!, 'base64url'), MAX_JSON_BYTES)
    return { ...(JSON.parse(json.toString()) as Extension), base: token.slice(prefix.length) }
  } catch {
    throw invalidTokenError()
  }
}

/**
 * Asks the leaders about the unconfirmed rows of a token, and returns a token without such rows.
 *
 * @throws TypeError if a leader cannot tell. Its advice has the token that repeats those rows.
 */
export async function settleToken(
  brokers: Brokers,
  token: string,
  advise: ResumeAdvice,
): Promise<string> {
  const { base, unconfirmed, steps: earlier } = splitToken(token)
  const outcomes = await Promise.all(unconfirmed.map((rows) => writtenSteps(brokers, rows)))
  const steps = [...earlier, ...outcomes.filter((each) => typeof each !== 'string').flat()]
  const reason = outcomes.find((each) => typeof each === 'string')
  if (reason === undefined) {
    const producer = unconfirmed[0]?.producer
    const successor = producer && { ...producer, producerEpoch: producer.producerEpoch + 1 }
    return join({ unconfirmed: [], steps, successor }, base)
  }
  const unknown = unconfirmed.filter((_, i) => typeof outcomes[i] === 'string')
  throw withAdvice(
    new TypeError(
      `cannot find out whether the last attempt has written the records for ${unconfirmedText(unknown)}, because ${reason}. Nothing more was written`,
    ),
    `To write those records again, which can duplicate them, ${advise(join({ unconfirmed: [], steps }, base))}`,
  )
}

/** Returns the steps of the written batches, or the reason why they are unknown. @throws KafkaError */
async function writtenSteps(brokers: Brokers, rows: UnconfirmedRows): Promise<string[] | string> {
  const producers = await describeProducers(brokers, rows)
  if (producers === undefined)
    return 'DescribeProducers is unsupported, or the Read permission on the topic is missing'
  const { producerId, producerEpoch } = rows.producer!
  const state = producers.find((each) => each.producerId === producerId)
  if (state === undefined) {
    // A leader also has no state before a producer's first batch.
    if (rows.sequence === 0 && !(await hasRecordSince(brokers, rows))) return []
    return 'the leader has no state of its producer, which expires after producer.id.expiration.ms'
  }
  if (state.producerEpoch > producerEpoch) return 'a later attempt has already used this token'
  const nextSequence =
    state.producerEpoch === producerEpoch ? incrementSequence(state.lastSequence, 1) : 0
  const steps: string[] = []
  let sequence = rows.sequence
  for (const [count, step] of rows.batches) {
    if (sequence === nextSequence) break
    sequence = incrementSequence(sequence, count)
    steps.push(step)
  }
  if (sequence === nextSequence) return steps
  return `the leader's last sequence number, ${state.lastSequence}, matches none of its batches`
}

async function hasRecordSince(brokers: Brokers, rows: UnconfirmedRows): Promise<boolean> {
  const { errorCode, offset } = await listOffset(brokers, rows, BigInt(Math.max(0, rows.timestamp)))
  if (errorCode !== ErrorCode.NONE) throw namedError(partitionName(rows), errorCode)
  return offset >= 0
}
