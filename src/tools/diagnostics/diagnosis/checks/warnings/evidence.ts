import {
  baseOffset,
  batchSize,
  HEADER_SIZE,
  nextOffset,
  recordsCount,
} from '../../../../../protocol/records/index.ts'
import { counted } from '../../../../../util/format.ts'
import type { Delivery, JournalEvent, Write } from '../../evidence/journal-events.ts'
import type { ClientWarning } from './client-warning.ts'

export type Events = readonly JournalEvent[]

export const evidenceOf = (...events: Events): ClientWarning['evidence'] =>
  events.map((each) => ({ number: each.entry.number, text: `${each.entry.api} ${textOf(each)}` }))

function textOf(event: JournalEvent): string {
  const { type, place, entry } = event
  if (type === 'commit') return `of offset ${event.offset} for ${place}`
  if (type === 'delivery') {
    const offset = event.fetchOffset ?? baseOffset(event.batches[0]!, 0)
    return `of ${place} from offset ${offset} (high watermark ${event.highWatermark})`
  }
  const records = `of ${counted(recordsCount(event.batch, 0), 'record')} to ${place}`
  const problem = event.isAcknowledged ? '' : ` (${entry.errors.join(', ') || 'no response'})`
  return `${records}${problem} at offset ${event.baseOffset}`
}

/** Identifies a client's records without the batch header, whose timestamps differ between attempts. */
export const contentOf = ({ place, client, batch }: Write): string =>
  `${place} ${client} ${batchSize(batch, 0)} ${batch.toString('latin1', HEADER_SIZE)}`

/** Returns the offset after the delivered records, of which the journal retains only the first. */
export const endOf = (delivery: Delivery): number =>
  Math.max(
    nextOffset(delivery.batches.at(-1)!, 0),
    Math.min(delivery.nextOffset ?? 0, delivery.highWatermark),
  )

export const isAppended = (event: JournalEvent): event is Write & { readonly baseOffset: number } =>
  event.type === 'write' && event.baseOffset !== undefined
