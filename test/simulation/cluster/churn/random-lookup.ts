import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { partitionLeaderEpoch } from '../../../../src/protocol/records/index.ts'
import {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from '../../../../src/protocol/schema/list-offsets.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import type { ModelClient } from '../model-client.ts'
import { LONG_LIVED_TOPIC } from '../topics.ts'

const LATEST = -1

/** Sends one ListOffsets request for a timestamp or the end offset, and checks the response. */
export async function randomLookup(client: ModelClient): Promise<void> {
  // ListOffsets has no topic id, so it could reach another incarnation of the recreated topic.
  const target = await client.target(LONG_LIVED_TOPIC)
  if (target === undefined || target.history.endOffset === 0) return
  const { topic, leader, history } = target
  const recent = client.pick(history.entries.slice(-50)).record.timestamp
  const timestamp = client.pick([LATEST, recent, recent + 1])
  const response = await client.request(leader, ListOffsetsRequest, ListOffsetsResponse, {
    replicaId: -1,
    isolationLevel: 0,
    topics: [{ name: topic, partitions: [{ partitionIndex: 0, timestamp: BigInt(timestamp) }] }],
    timeoutMs: client.timeoutMs / 2,
  })
  const { errorCode, offset = -1, leaderEpoch = -1 } = response?.topics[0]?.partitions[0] ?? {}
  const request = `ListOffsets ${topic} at ${timestamp} on ${leader} returned ${offset}`
  if (!client.succeeded(request, errorCode, [ErrorCode.OFFSET_NOT_AVAILABLE]))
    client.evictMetadata(topic)
  if (offset < 0) return
  const entry = history.entries[offset]
  client.counters['offset lookups']++
  if (timestamp === LATEST) {
    assertInvariant(
      'the end offset is committed and includes all earlier leader epochs (KIP-207)',
      entry ? partitionLeaderEpoch(entry.batch, 0) >= leaderEpoch : offset === history.endOffset,
      () => request,
    )
    return
  }
  const skipped = history.entries
    .slice(history.deletableEnd, offset)
    .filter(({ record }) => record.timestamp >= timestamp && !history.isCompactable(record.offset))
  assertInvariant(
    'a timestamp lookup returns the first matching record',
    entry !== undefined && entry.record.timestamp >= timestamp && skipped.length === 0,
    () => `${request}, skipping [${skipped.map(({ record }) => record.offset)}]`,
  )
}
