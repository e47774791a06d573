import type { RuleChapter } from '../types.ts'

export const producing: RuleChapter = {
  title: 'Producing',
  rules: [
    {
      title: 'The partition of a key',
      apis: ['Produce'],
      text: [
        'The producer selects the partition, and the broker does not compare it with the key. To agree with the Java client, use `(murmur2(key) & 0x7fffffff) % partitionCount`. The hash is the 32-bit MurmurHash2 of the key bytes, with the seed `0x9747b28c`. Clear the sign bit; the absolute value gives other partitions.',
        'For example, the key `a` has the hash -1563381124, and belongs to partition 4 of 12.',
      ],
    },
    {
      title: 'Acknowledgements',
      apis: ['Produce'],
      text: [
        '`acks` must be -1, 0 or 1. Any other value gets INVALID_REQUIRED_ACKS.',
        'With `acks=0`, the broker sends no response, so the client must not expect that correlation id. If the write fails, the broker closes the connection.',
        'A request is not atomic: each partition has its own result.',
      ],
    },
    {
      title: 'Valid batches',
      apis: ['Produce'],
      text: [
        'The broker appends a whole batch or nothing. A wrong checksum gets CORRUPT_MESSAGE. The error is INVALID_RECORD unless all of these hold:',
        [
          'The partition has exactly one batch in the request, with `magic` 2 and at least one record.',
          '`baseOffset` is 0, `recordsCount` is the number of records, and `lastOffsetDelta` is one less.',
          'It is not a control batch.',
          'In a compacted topic, every record has a key. `recordErrors` lists those that have none.',
        ],
        'The `offsetDelta` of each record must be its index in the batch. The broker does not check that in an uncompressed batch, and consumers then receive wrong offsets.',
        'List each partition once. Apache Kafka appends only the last entry of a partition, and returns no error.',
        '`max.message.bytes` limits the whole batch after compression, not each record. A larger batch gets MESSAGE_TOO_LARGE. One that exceeds `segment.bytes` gets RECORD_LIST_TOO_LARGE.',
      ],
    },
    {
      title: 'Fields that the broker changes',
      apis: ['Produce', 'Fetch'],
      text: [
        'The broker sets `baseOffset` and overwrites `partitionLeaderEpoch`. It also replaces a wrong `maxTimestamp`, such as -1, with the largest timestamp of the records, and then recomputes the checksum.',
        'Keys, values and headers are returned as sent. Null (length -1) and empty (length 0) stay distinct. Headers retain their order, and a name can occur several times. A header value can be null, but a null name gets INVALID_RECORD.',
      ],
    },
    {
      title: 'Compression formats',
      apis: ['Produce', 'Fetch'],
      text: [
        'Only the records are compressed, and the checksum covers the compressed bytes. With `compression.type=producer`, a topic retains the codec of each batch, so a consumer can meet every codec.',
        [
          'snappy is accepted as one raw block, and in the xerial framing with any number of blocks. A consumer must read both.',
          'lz4 must be a single LZ4 frame with independent blocks and a correct header checksum.',
          'zstd needs Produce v7. Earlier versions get UNSUPPORTED_COMPRESSION_TYPE.',
        ],
        'Data that the codec cannot decompress usually gets UNKNOWN_SERVER_ERROR.',
      ],
    },
    {
      title: 'Timestamps of records',
      apis: ['Produce', 'Fetch'],
      text: [
        'With CreateTime, the timestamp of a record is `baseTimestamp + timestampDelta`. Timestamps need not increase, so a delta can be negative. -1 means no timestamp. A timestamp beyond `message.timestamp.before.max.ms` or `message.timestamp.after.max.ms` gets INVALID_TIMESTAMP.',
        'With LogAppendTime, the broker sets bit 3 of `attributes`, writes its time into `maxTimestamp` and recomputes the checksum. `baseTimestamp` and the deltas still have the values of the producer, so a consumer must use `maxTimestamp` for every record.',
      ],
    },
    {
      title: 'Sequence numbers',
      apis: ['Produce', 'InitProducerId'],
      text: [
        'An idempotent producer numbers its records, not its batches, separately for each partition. It starts at 0. The next `baseSequence` is the previous one plus the number of records in that batch.',
        'A gap gets OUT_OF_ORDER_SEQUENCE_NUMBER. A rejected batch uses no sequence numbers, so the batches in flight behind it get this error too. Send them again in their original order.',
        'If the partition has no state for the producer id, the broker accepts any first sequence. The exception is a transactional batch in Produce v12 or later, which must start at 0.',
      ],
    },
    {
      title: 'Sequence overflow',
      apis: ['Produce'],
      text: [
        'The sequence number after 2147483647 is 0, and the epoch does not change. Compute the next `baseSequence` as `(baseSequence + recordsCount) % 2147483648`, in 64 bits. The overflow can occur within a batch: two records from 2147483647 are followed by sequence 1.',
        'A batch with a producer id and a negative `baseSequence` gets INVALID_RECORD.',
      ],
    },
    {
      title: 'Duplicate batches',
      apis: ['Produce'],
      text: [
        'The leader remembers the last five batches of each producer in each partition. A batch with the same epoch, first sequence and last sequence as one of them is a duplicate. The broker does not append it, and returns no error and the original `baseOffset`.',
        'The records are not compared. Other records with the same sequence numbers are acknowledged and lost, so never reuse the numbers of a batch whose result is unknown.',
        'An older duplicate, or a part of a previous batch, gets OUT_OF_ORDER_SEQUENCE_NUMBER. A producer must therefore retry a batch unchanged, and have at most five in flight for a partition.',
      ],
    },
    {
      title: 'Producer epochs',
      apis: ['Produce', 'InitProducerId'],
      text: [
        'A higher epoch restarts the sequence numbers. Its first batch must have sequence 0, or it gets OUT_OF_ORDER_SEQUENCE_NUMBER. The partition then rejects lower epochs with INVALID_PRODUCER_EPOCH.',
        'A producer without a transactional id can increase its epoch by itself, for example after it has abandoned a batch (KIP-360). InitProducerId does not do that: without a transactional id, it returns a new producer id with epoch 0.',
      ],
    },
  ],
}
