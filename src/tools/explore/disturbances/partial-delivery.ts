import { type HandlerResponse, PooledResponse } from '../../../network/handler.ts'
import * as batch from '../../../protocol/records/batch.ts'
import { buildBatch } from '../../../protocol/records/builder.ts'
import { shownRecords } from '../../../protocol/records/record.ts'
import type { FetchResponse } from '../../../protocol/schema/fetch.ts'
import { messageOf, type Traffic } from '../evidence/traffic.ts'

/**
 * Limits a Fetch response to `count` new records of a topic (empty for all topics), as if the others had
 * been produced later. The consumer fetches the rest from the next offset.
 */
export function limitRecords(
  response: HandlerResponse<unknown>,
  topic: string,
  count: number,
  traffic: Traffic,
): HandlerResponse<unknown> {
  const message = messageOf(response) as FetchResponse | undefined
  if (message === undefined) return response
  let left = count
  const limit = (records: Buffer | readonly Buffer[] | null, position: number): Buffer => {
    const bytes = Buffer.isBuffer(records) ? records : Buffer.concat(records ?? [])
    const kept: Buffer[] = []
    for (const at of batch.batchesOf(bytes)) {
      if (left <= 0) break
      const whole = batch.batchAt(bytes, at)
      const all = batch.isControl(whole, 0) ? [] : [...shownRecords(whole, 0)]
      const offsets = all.map(({ offset }) => offset).filter((offset) => offset >= position)
      kept.push(offsets.length <= left ? whole : truncateBatch(whole, offsets[left]!))
      left -= offsets.length
    }
    return Buffer.concat(kept)
  }
  const responses = message.responses.map((each) => {
    const name = traffic.topicOf(each.topic, each.topicId)
    if (topic !== '' && name !== topic) return each
    const partitions = each.partitions.map((partition) => {
      const position = traffic.positions.get(name)?.get(partition.partitionIndex) ?? 0
      return { ...partition, records: limit(partition.records, position) }
    })
    return { ...each, partitions }
  })
  const limited = { ...message, responses }
  return response instanceof PooledResponse
    ? new PooledResponse(limited, response.release)
    : limited
}

function truncateBatch(whole: Buffer, endOffset: number): Buffer {
  const baseOffset = batch.baseOffset(whole, 0)
  const records = [...shownRecords(whole, 0)]
    .filter(({ offset }) => offset < endOffset)
    .map((record) => ({ ...record, offsetDelta: record.offset - baseOffset }))
  return buildBatch({
    baseOffset,
    records,
    lastOffsetDelta: endOffset - 1 - baseOffset,
    timestampType: batch.timestampType(whole, 0),
    timestamp: batch.maxTimestamp(whole, 0),
    partitionLeaderEpoch: batch.partitionLeaderEpoch(whole, 0),
    producerId: batch.producerId(whole, 0),
    producerEpoch: batch.producerEpoch(whole, 0),
    baseSequence: batch.baseSequence(whole, 0),
    transactional: batch.isTransactional(whole, 0),
  })
}
