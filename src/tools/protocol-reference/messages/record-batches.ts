import type { MessageTexts } from '../types.ts'

/** The record formats, which are the same in requests, responses and log files. */
export const recordBatches: MessageTexts = {
  RecordBatch: {
    purpose:
      'The record format since Kafka 0.11 (magic 2). A batch has one header for all its records, and is compressed as a unit.',
    fields: {
      baseOffset:
        'The offset of the first record. The producer sends 0, and the broker sets the assigned offset.',
      batchLength: 'The number of bytes in the batch after this field.',
      partitionLeaderEpoch: 'The leader epoch in which the batch was appended. The broker sets it.',
      magic: 'The format version: 2.',
      crc: 'The CRC-32C of the bytes from `attributes` to the end of the batch. The preceding fields can change without recomputing it.',
      attributes:
        'A bit field. Bits 0 to 2: compression (0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd). Bit 3: the timestamp type is LogAppendTime. Bit 4: transactional. Bit 5: control batch. Bit 6: `baseTimestamp` is the delete horizon for tombstones.',
      lastOffsetDelta:
        'The offset of the last record, relative to `baseOffset`. It is preserved when compaction removes records. A consumer continues at `baseOffset + lastOffsetDelta + 1`.',
      baseTimestamp:
        'The timestamp of the first record, in milliseconds since the Unix epoch. Each record stores a delta from it.',
      maxTimestamp:
        'The largest timestamp in the batch, in milliseconds since the Unix epoch. With LogAppendTime, it applies to every record.',
      producerId: 'The producer id from InitProducerId, or -1 if the producer is not idempotent.',
      producerEpoch: 'The producer epoch, or -1 if the producer is not idempotent.',
      baseSequence:
        'The sequence number of the first record, counted per producer and partition. The broker uses it to detect gaps and duplicates. The number after 2147483647 is 0. -1 if the producer is not idempotent.',
      recordsCount:
        'The number of records. It can be 0 after compaction, which retains the header of the last batch of a producer.',
      records:
        'The records. In a compressed batch, they form a single compressed block: a gzip stream, or an LZ4 or zstd frame. snappy is either one raw block or has the framing of snappy-java (xerial): the bytes `82 53 4e 41 50 50 59 00`, the version 1 twice, and blocks with a length. These numbers are big-endian int32.',
      'records.length':
        'The number of bytes in the record after this field. Integers in records are zigzag varints: 0, -1, 1 and -2 are written as 0, 1, 2 and 3.',
      'records.attributes': 'Unused; always 0.',
      'records.timestampDelta':
        'The timestamp of the record, in milliseconds relative to `baseTimestamp`.',
      'records.offsetDelta': 'The offset of the record, relative to `baseOffset`.',
      'records.keyLength': 'The key length in bytes, or -1 if the key is null.',
      'records.key':
        'The key. By default, records with the same key go to the same partition. Compaction retains the latest record for each key.',
      'records.valueLength':
        'The value length in bytes, or -1 if the value is null. In a compacted topic, a null value (tombstone) deletes the key.',
      'records.value': 'The value.',
      'records.headersCount': 'The number of headers.',
      'records.headers': 'Key-value pairs attached to the record.',
      'records.headers.keyLength': 'The length of the header name in bytes.',
      'records.headers.key': 'The header name, in UTF-8.',
      'records.headers.valueLength':
        'The length of the header value in bytes, or -1 if it is null.',
      'records.headers.value': 'The header value.',
    },
  },
  LegacyMessage: {
    purpose:
      'The message format before Kafka 0.11 (magic 0 and 1). The value of a compressed message wraps other messages.',
    fields: {
      offset: 'The offset of the record.',
      messageSize: 'The number of bytes in the message after this field.',
      crc: 'The CRC-32 of the rest of the message.',
      magic: 'The format version: 0, or 1 with a timestamp.',
      attributes:
        'A bit field. Bits 0 to 2: compression (0 none, 1 gzip, 2 snappy, 3 lz4). Bit 3: the timestamp type is LogAppendTime.',
      timestamp: 'The timestamp in milliseconds since the Unix epoch. Only in format 1.',
      keyLength: 'The key length in bytes, or -1 if the key is null.',
      key: 'The key.',
      valueLength: 'The value length in bytes, or -1 if the value is null.',
      value: 'The value, or the compressed inner messages.',
    },
  },
}
