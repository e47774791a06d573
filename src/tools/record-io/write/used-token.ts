// A resumed write marks its batches with a producer epoch that follows from its token. An idempotent producer may choose
// any epoch (KIP-360), so the leaders' producer state shows whether a token has been used.

import { withAdvice } from '../../../util/error-message.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import { describeProducers } from '../../cluster-client/describe-producers.ts'
import type { Producer } from '../../cluster-client/producer-batches.ts'
import { splitToken } from './unconfirmed-rows.ts'

/** The upper half of the epochs, without the last. Other idempotent producers count their failures from 0. */
const FIRST_EPOCH = 2 ** 14
const EPOCH_COUNT = 2 ** 14 - 1

const epochAfter = (attempt: number): number => FIRST_EPOCH + (attempt % EPOCH_COUNT)

/** The last attempt of a write, which its resume token names. */
export class Attempt {
  /** Undefined until the first attempt has begun. */
  producerId: number | undefined

  constructor(producerId: number | undefined) {
    this.producerId = producerId
  }

  /** Starts the next attempt, and returns the identity for its batches. */
  begin(producer: Producer): Producer {
    const previous = this.producerId
    this.producerId = producer.producerId
    return previous === undefined ? producer : { ...producer, producerEpoch: epochAfter(previous) }
  }
}

/**
 * Finds no use of a token without the Read permission, or after the leaders have expired the producer.
 *
 * @throws TypeError if records have been written with the token, KafkaError
 */
export async function requireUnusedToken(
  brokers: Brokers,
  token: string | undefined,
  targets: ReadonlyMap<string, { readonly partitions: number }>,
): Promise<void> {
  const { attempt } = splitToken(token ?? '')
  if (attempt === undefined) return
  const partitions = [...targets].flatMap(([topic, { partitions: length }]) =>
    Array.from({ length }, (_, partition) => ({ topic, partition })),
  )
  const states = await Promise.all(partitions.map((each) => describeProducers(brokers, each)))
  const isUsed = states
    .flatMap((producers) => producers ?? [])
    // The epoch of a transactional producer can pass through every value.
    .filter((each) => each.coordinatorEpoch < 0 && each.currentTxnStartOffset < 0)
    .some(({ producerEpoch }) => producerEpoch === epochAfter(attempt))
  if (!isUsed) return
  throw withAdvice(
    new TypeError(
      'the resume token is outdated, because a later attempt has written records with it. Nothing more was written',
    ),
    'If that attempt has failed, continue with the token from its error. If it has succeeded, the write is complete',
    'If it was killed before it printed a token, find the last written record of each partition with samsa records, and write the rest without --resume',
  )
}
