import type { RuleChapter } from '../types.ts'

export const files: RuleChapter = {
  title: 'Log files',
  rules: [
    {
      title: 'Files of a partition',
      apis: [],
      text: [
        'A partition is a directory named `TOPIC-PARTITION`. The files of a segment are named after its base offset, in 20 digits. All binary numbers are big-endian.',
        [
          '`.log` has the record batches as Fetch returns them, without a file header or padding.',
          '`.index`, `.timeindex` and `.txnindex` are arrays of entries, without a header.',
          '`.snapshot` has the state of the producers before the offset in its name: an `int16` version and a ProducerSnapshot. The broker writes one for each new segment.',
          '`leader-epoch-checkpoint` is text: the version 0, the number of entries, and a line with each leader epoch and its first offset.',
          '`partition.metadata` is text with the topic id.',
        ],
      ],
    },
    {
      title: 'The offset index',
      apis: ['Fetch'],
      text: [
        'An entry of `.index` has 8 bytes:',
        [
          '`relativeOffset` (`int32`): the last offset of a batch, minus the base offset of the segment.',
          '`position` (`int32`): the position of the start of that batch in the `.log` file.',
        ],
        'The index is sparse. A batch gets an entry if more than `index.interval.bytes` (default: 4096) precede it since the last entry, so a small segment has none. To find an offset, take the last entry that does not exceed it, or position 0, and read the batches from there.',
      ],
    },
    {
      title: 'The time index',
      apis: ['ListOffsets'],
      text: [
        'An entry of `.timeindex` has 12 bytes:',
        [
          '`timestamp` (`int64`): the largest timestamp in the segment so far, in milliseconds.',
          '`relativeOffset` (`int32`): the last offset of the batch with that timestamp, minus the base offset of the segment.',
        ],
        'If the largest timestamp has increased, an entry is added with each entry of the offset index, and when the segment is closed. To find a timestamp, take the last entry that does not exceed it, look up its offset in the offset index, and read the batches from there.',
      ],
    },
    {
      title: 'The transaction index',
      apis: ['Fetch'],
      text: [
        '`.txnindex` exists only for a segment with an abort marker, and is the source of `abortedTransactions`. Its offsets are absolute. An entry has 34 bytes:',
        [
          '`version` (`int16`): 0.',
          '`producerId` (`int64`): the producer of the aborted transaction.',
          '`firstOffset` (`int64`): the first offset of the transaction in this partition.',
          '`lastOffset` (`int64`): the offset of the abort marker.',
          '`lastStableOffset` (`int64`): the last stable offset after the abort.',
        ],
      ],
    },
    {
      title: 'Preallocated index files',
      apis: [],
      text: [
        'Apache Kafka creates the `.index` and `.timeindex` of the active segment with the size `segment.index.bytes`, rounded down to whole entries. By default, they have 10485760 and 10485756 bytes, however small the log is. The unused space is zeros, which are not entries. The broker truncates both files to their entries when it closes the segment.',
      ],
    },
  ],
}
