import {
  baseOffset,
  batchSize,
  ControlRecordType,
  controlRecordType,
  isChecksumValid,
  isControl,
  isTransactional,
  nextOffset,
  producerId,
  recordsOf,
} from '../../../../../protocol/records/index.ts'
import type { Delivery, Write } from '../../evidence/journal-events.ts'
import type { ClientWarning } from './client-warning.ts'
import { type Events, endOf, evidenceOf, isAppended } from './evidence.ts'

/** Finds a consumer that received records of an aborted transaction. */
export function* abortedReads(events: Events): Iterable<ClientWarning> {
  for (const own of Map.groupBy(events, ({ place }) => place).values()) {
    const aborted = own.filter(isAppended).filter(({ end }) => end?.request.committed === false)
    const deliveries = own
      .filter((each) => each.type === 'delivery')
      .filter(({ isReadCommitted, topic }) => !isReadCommitted && !topic.startsWith('__'))
    for (const received of Map.groupBy(deliveries, ({ client }) => client).values()) {
      const evidence = abortedIn(received, aborted)
      if (evidence.length === 0) continue
      const { client, topic, place } = received[0]!
      yield {
        kind: 'read-uncommitted',
        subject: `${client} ${topic}`,
        message: `Client ${client} received records of an aborted transaction from ${place}, because it fetches with read_uncommitted. Only consumers with isolation.level=read_committed skip them.`,
        evidence: evidenceOf(...evidence),
      }
    }
  }
}

/** Returns the events that show the first delivery of aborted records, if there is one. */
function abortedIn(deliveries: readonly Delivery[], aborted: readonly Write[]): Events {
  let previous: Buffer | undefined
  let next = 0
  for (const delivery of deliveries) {
    const { batches } = delivery
    const start = delivery.fetchOffset ?? baseOffset(batches[0]!, 0)
    const end = endOf(delivery)
    while (next < aborted.length && aborted[next]!.baseOffset! < start) next++
    if (next < aborted.length && aborted[next]!.baseOffset! < end) return [aborted[next]!, delivery]
    // The marker is the only evidence if the write is not in the journal.
    for (const batch of batches) {
      if (previous !== undefined && isAbortOf(previous, batch)) return [delivery]
      previous = batch
    }
  }
  return []
}

function isAbortOf(batch: Buffer, marker: Buffer): boolean {
  if (!isTransactional(batch, 0) || isControl(batch, 0) || !isControl(marker, 0)) return false
  if (
    producerId(batch, 0) !== producerId(marker, 0) ||
    nextOffset(batch, 0) !== baseOffset(marker, 0)
  )
    return false
  if (batchSize(marker, 0) > marker.length || !isChecksumValid(marker, 0)) return false
  return [...recordsOf(marker, 0)].some(
    ({ key }) => controlRecordType(key) === ControlRecordType.ABORT,
  )
}
