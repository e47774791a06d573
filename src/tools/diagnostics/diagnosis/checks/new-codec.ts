import { KafkaError } from '../../../../protocol/errors.ts'
import {
  batchesOf,
  CompressionType,
  compressionType,
  MAGIC_V2,
  magic,
} from '../../../../protocol/records/batch.ts'
import { COMPRESSION_NAMES } from '../../../../protocol/records/compression.ts'
import type { TopicPartition } from '../../../../protocol/topic-partition.ts'
import { fetchPartition } from '../../../cluster-client/consumer/fetch.ts'
import type { Evidence } from '../evidence/evidence.ts'
import type { Reader } from '../evidence/history-view.ts'
import { COMMAND_CLIENT_ID } from '../evidence/history-view.ts'
import { libraryOf } from '../evidence/libraries.ts'
import type { SubjectFinding } from '../rules/finding.ts'
import { checkCodec, mayLackCodecs } from '../rules/remedies/consumers.ts'

const CODEC_SEARCH_BYTES = 256 * 1024
/** Maximum number of a consumer's partitions that are searched for a codec that it has. */
const MAX_SEARCHED_PARTITIONS = 10

/** Omits the command that skips the record, which is valid if only the codec is missing. */
export const codecAdvice = (codec: string): SubjectFinding['advice'] => ({
  cause: `The handler or deserializer may fail at a record, or the consumer may lack the ${codec} codec.`,
  remedy: checkCodec,
})

/** Returns a codec of the last delivery that the library may lack, unless the consumer has read it in any partition. */
export async function newCodec(
  place: TopicPartition,
  { connection, read }: Reader,
  evidence: Evidence,
): Promise<string | undefined> {
  if (connection.clientId === COMMAND_CLIENT_ID || !mayLackCodecs(libraryOf(connection)))
    return undefined
  const delivered = await codecsAt(place, read.deliveredOffset, CODEC_SEARCH_BYTES, evidence)
  let codecs = delivered.filter((each) => each > CompressionType.GZIP)
  const passed = [read, ...connection.reads.filter((each) => each !== read)].flatMap((each) => {
    const other = { topic: evidence.history.topicName(each.topic), partition: each.partition }
    const offset =
      each === read ? each.deliveredOffset : reachedOffset(other, each, connection, evidence)
    return offset > each.startOffset ? { other, offset } : []
  })
  for (const { other, offset } of passed.slice(0, MAX_SEARCHED_PARTITIONS)) {
    if (codecs.length === 0) break
    const known = await codecsAt(other, offset - 1, 1, evidence)
    codecs = codecs.filter((each) => !known.includes(each))
  }
  return codecs.length === 0 ? undefined : COMPRESSION_NAMES[codecs[0]!]
}

/** Returns the highest offset that a consumer has fetched or committed. */
function reachedOffset(
  { topic, partition }: TopicPartition,
  read: Reader['read'],
  { clientId }: Reader['connection'],
  { consumed }: Evidence,
): number {
  const own = consumed.find(
    (each) =>
      each.topic === topic &&
      each.partition === partition &&
      each.owners.at(-1)?.connection.clientId === clientId,
  )
  return Math.max(read.highestFetchOffset, own?.committed ?? 0)
}

async function codecsAt(
  { topic, partition }: TopicPartition,
  offset: number,
  maxBytes: number,
  { brokers }: Evidence,
): Promise<readonly number[]> {
  try {
    const { records } = await fetchPartition(
      brokers.leader(topic, partition),
      { topic, partition, offset },
      { isolation: 'read_uncommitted', maxBytes },
    )
    if (records === null) return []
    return [...batchesOf(records)]
      .filter((at) => magic(records, at) === MAGIC_V2)
      .map((at) => compressionType(records, at))
  } catch (error) {
    // The records may have been deleted since.
    if (error instanceof KafkaError) return []
    throw error
  }
}
