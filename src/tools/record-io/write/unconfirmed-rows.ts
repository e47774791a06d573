// The rows of a failed write that have no response. A resume token lists them, and the next attempt asks their
// leaders which ones were written.

import { incrementSequence } from '../../../protocol/records/batch.ts'
import { compress, decompress } from '../../../protocol/records/compression.ts'
import { CompressionType } from '../../../protocol/records/index.ts'
import { partitionName } from '../../../protocol/topic-partition.ts'
import { withAdvice } from '../../../util/error-message.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import { describeProducers } from '../../cluster-client/describe-producers.ts'
import { findProducerBatches } from '../../cluster-client/producer-batches.ts'
import { invalidTokenError, type ResumeAdvice, shortList } from './failure-report.ts'
import { rowId, type UnconfirmedRows, withoutFirst } from './late-batches.ts'
import type { QueuedBatch } from './partition-queue.ts'
import type { PartitionRows } from './partitioning.ts'

/** The optional start of a token: `pPRODUCER_ID::`, and for such rows `u`, their description as compressed JSON, and `::`. */
const PREFIX = /^(?:p(\d{1,16})::)?(?:u([\w-]+)::)?/
const MAX_JSON_BYTES = 16 * 1024 * 1024

/** The part of a token that describes rows without an acknowledgement. */
interface Extension {
  readonly unconfirmed: readonly UnconfirmedRows[]
  /** The steps of the batches that a leader has confirmed since. */
  readonly steps: readonly string[]
  /** The batches that were not written at the time of the lookup, but can still arrive. */
  readonly late?: readonly UnconfirmedRows[]
}

interface TokenParts extends Extension {
  /** The text that the command itself defines. */
  readonly base: string
  /** The producer id of the attempt that has issued the token. */
  readonly attempt: number | undefined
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
    ...first.queue.positionIn(topic),
    producer: first.producer,
    sequence: first.baseSequence,
    places: from === to ? `at ${from}` : `from ${from} to ${to}`,
    batches: batches.map((batch) =>
      batch.rows.length === 1
        ? [1, names.stepOf(batch), rowId(batch.records, batch.rows[0]!)]
        : [batch.rows.length, names.stepOf(batch)],
    ),
  }
}

export const unconfirmedText = (all: readonly UnconfirmedRows[]): string =>
  shortList(
    all
      .toSorted((a, b) => a.partition - b.partition)
      .map((each) => `${partitionName(each)} ${each.places}`),
  )

export function joinToken({ base, attempt, ...extension }: TokenParts): string {
  const { unconfirmed, steps, late = [] } = extension
  const start = attempt === undefined ? '' : `p${attempt}::`
  if (unconfirmed.length + steps.length + late.length === 0) return start + base
  const json = Buffer.from(JSON.stringify(extension))
  return `${start}u${compress(CompressionType.GZIP, json).toString('base64url')}::${base}`
}

/** @throws TypeError */
export function splitToken(token: string): TokenParts {
  const [prefix, producerId, data] = PREFIX.exec(token)!
  const base = token.slice(prefix.length)
  const attempt = producerId === undefined ? undefined : Number(producerId)
  if (data === undefined) return { base, attempt, unconfirmed: [], steps: [] }
  try {
    const json = decompress(CompressionType.GZIP, Buffer.from(data, 'base64url'), MAX_JSON_BYTES)
    return { ...(JSON.parse(json.toString()) as Extension), base, attempt }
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
  const { base, attempt, unconfirmed, steps: earlier, late: stillLate = [] } = splitToken(token)
  const partitions = [...Map.groupBy(unconfirmed, partitionName).values()]
  const outcomes = await Promise.all(partitions.map((attempts) => settle(brokers, attempts)))
  const known = outcomes.filter((each) => typeof each !== 'string')
  const steps = [...earlier, ...known.flatMap((each) => each.steps)]
  const late = [...stillLate, ...known.flatMap((each) => each.late)]
  const settled = joinToken({ base, attempt, unconfirmed: [], steps, late })
  const reason = outcomes.find((each) => typeof each === 'string')
  if (reason === undefined) return settled
  const unknown = partitions.filter((_, i) => typeof outcomes[i] === 'string').flat()
  throw withAdvice(
    new TypeError(
      `cannot find out whether the last attempt has written the records for ${unconfirmedText(unknown)}, because ${reason}. Nothing more was written`,
    ),
    `To write those records again, which can duplicate them, ${advise(settled)}`,
  )
}

/**
 * Finds the written batches of a partition.
 *
 * @param attempts all have the same producer and first sequence number, so at most one has been written
 * @returns their steps and the other batches, or the reason why they are unknown
 * @throws KafkaError
 */
async function settle(
  brokers: Brokers,
  attempts: readonly UnconfirmedRows[],
): Promise<{ steps: string[]; late: readonly UnconfirmedRows[] } | string> {
  const [earliest] = attempts.toSorted((a, b) => a.timestamp - b.timestamp)
  const next = await nextSequence(brokers, earliest!)
  if (typeof next === 'string') return next
  if (next === earliest!.sequence) return { steps: [], late: attempts }
  const matches = attempts.flatMap((rows) => {
    let { sequence } = rows
    const ends = rows.batches.map(([count]) => {
      sequence = incrementSequence(sequence, count)
      return sequence
    })
    return ends.includes(next) ? [{ rows, count: ends.indexOf(next) + 1 }] : []
  })
  const [match] = matches
  if (match === undefined)
    return `the leader expects the sequence number ${next}, which matches none of its batches, as when a later attempt has used this token`
  return {
    steps: match.rows.batches.slice(0, match.count).map(([, step]) => step),
    late: matches.flatMap(({ rows, count }) => withoutFirst(rows, count)),
  }
}

/** Returns the sequence number after the producer's last written one, or the reason why it is unknown. */
async function nextSequence(brokers: Brokers, rows: UnconfirmedRows): Promise<number | string> {
  const { producerId } = rows.producer!
  const producers = await describeProducers(brokers, rows)
  if (producers === undefined)
    return 'DescribeProducers is unsupported, or the Read permission on the topic is missing'
  const state = producers.find((each) => each.producerId === producerId)
  if (state !== undefined) return incrementSequence(state.lastSequence, 1)
  const logged = await findProducerBatches(brokers, rows, producerId)
  if (logged === undefined)
    return 'the leader has no state of its producer, and has deleted the records from that time'
  return logged.length === 0 ? rows.sequence : incrementSequence(logged.at(-1)!.lastSequence, 1)
}
