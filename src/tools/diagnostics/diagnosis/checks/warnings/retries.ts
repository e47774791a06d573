import { checksum, hasProducerId } from '../../../../../protocol/records/index.ts'
import type { Write } from '../../evidence/journal-events.ts'
import type { ClientWarning } from './client-warning.ts'
import { contentOf, type Events, evidenceOf, isAppended } from './evidence.ts'

/** Finds a batch that was appended twice. A retry after a rejected attempt is harmless. */
export function* retriesWithoutIdempotence(events: Events): Iterable<ClientWarning> {
  const attempts = new Map<string, Write>()
  for (const write of events) {
    if (!isAppended(write) || hasProducerId(write.batch, 0)) continue
    const { client, topic, place, batch, entry } = write
    const earlier = attempts.get(contentOf(write))
    attempts.set(contentOf(write), write)
    // A new leader that lacks the first attempt reuses its offset.
    if (earlier === undefined || earlier.baseOffset! >= write.baseOffset) continue
    // A client that times out reconnects, and never reads the delayed response.
    const hasTimedOut =
      earlier.entry.faults.length > 0 &&
      earlier.entry.connection !== entry.connection &&
      earlier.entry.monotonicMs + (earlier.entry.durationMs ?? Infinity) > entry.monotonicMs
    const hasFailed = !earlier.isAcknowledged && earlier.entry.outcome !== undefined
    if (!hasFailed && !(hasTimedOut && checksum(earlier.batch, 0) === checksum(batch, 0))) continue
    yield {
      kind: 'retry-without-idempotence',
      subject: `${client} ${topic}`,
      message: `Client ${client} retried an unacknowledged write without idempotence, and ${place} has its records twice, at offsets ${earlier.baseOffset} and ${write.baseOffset}. The broker discards a producer's retries only with enable.idempotence=true.`,
      evidence: evidenceOf(earlier, write),
    }
  }
}
