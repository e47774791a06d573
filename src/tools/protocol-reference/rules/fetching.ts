import type { RuleChapter } from '../types.ts'

export const fetching: RuleChapter = {
  title: 'Fetching',
  rules: [
    {
      title: 'The next fetch offset',
      apis: ['Fetch'],
      text: [
        'After each complete batch, continue at `baseOffset + lastOffsetDelta + 1`. This also applies to an empty, aborted or control batch. A consumer that continues after the last record that it has delivered can receive the same batch forever.',
        'The offset of a record is `baseOffset + offsetDelta`. The broker returns whole batches, so the first one can start before `fetchOffset`. Skip those earlier records.',
      ],
    },
    {
      title: 'Empty batches and gaps after compaction',
      apis: ['Fetch'],
      text: [
        'Compaction removes records, but never changes an offset. A batch retains its `baseOffset` and `lastOffsetDelta`, even if its first or last record is removed. A fetch at a removed offset is not an error: it returns the batch that covers this offset, or the next one.',
        'A batch that loses all its records is removed, unless it is the last batch of an idempotent producer. Its 61-byte header then remains with `recordsCount` 0, to preserve the epoch and sequence number of that producer. Continue at `baseOffset + lastOffsetDelta + 1`.',
      ],
    },
    {
      title: 'Size limits and partial batches',
      apis: ['Fetch'],
      text: [
        '`records` has no batch count: read batches until its bytes end. The broker truncates it at `partitionMaxBytes` or at the rest of `maxBytes`, even within a batch. The last batch is partial if fewer than 12 bytes remain, or fewer than `12 + batchLength`. Discard it, and fetch from the end of the last complete batch.',
        'The first batch of the first partition that has data is returned whole, even if it exceeds both limits (KIP-74). Later partitions can then be empty although they have records. Without a fetch session, rotate the order of the partitions, so that each is served.',
        'A response has data from only one segment of each partition, so it can be smaller than the limits although more records exist.',
      ],
    },
    {
      title: 'The end of the log and long polling',
      apis: ['Fetch'],
      text: [
        'A fetch at the end of the log is valid. The broker responds when the partitions together have `minBytes`, or after `maxWaitMs` with whatever they have. Without data or with an error, `records` is empty, not null.',
        '`highWatermark` is the offset after the last readable record. A consumer has reached the end when its next fetch offset equals it, or equals `lastStableOffset` with read_committed. An empty response alone does not prove that.',
        'An offset beyond the end of the log or below `logStartOffset` gets OFFSET_OUT_OF_RANGE. The offsets in that response are -1, so use ListOffsets to find a valid one. In Fetch, -1 does not mean the latest offset.',
      ],
    },
    {
      title: 'Control batches',
      apis: ['Fetch', 'EndTxn', 'WriteTxnMarkers'],
      text: [
        'A transaction ends with a marker in each of its partitions: a batch with bits 4 and 5 of `attributes`, the id of the producer and one record. The key is an `int16` version and an `int16` type: 0 for abort, 1 for commit.',
        'The broker returns markers at both isolation levels. Do not deliver them to the application, but advance the position past them. Each uses one offset, so applications see gaps, and a group that commits only after records has a lag of 1.',
      ],
    },
    {
      title: 'Filtering aborted records',
      apis: ['Fetch'],
      text: [
        'With read_committed, the broker returns only batches below `lastStableOffset`. An open transaction thus also blocks the later records of other producers. Aborted records are still returned, and the client must remove them.',
        'For each partition of a response, start with an empty set of producer ids. Then apply these steps to each batch in order:',
        [
          'Take the entries of `abortedTransactions` whose `firstOffset` is at most the last offset of the batch, and add their producer ids to the set. Use each entry only once, and do not assume that the list is sorted.',
          'If the batch is an abort marker, remove its producer id from the set.',
          'Skip the batch if it is a control batch, or if it is transactional and its producer id is in the set.',
        ],
        'No state is needed between responses. The list also has transactions that started before `fetchOffset`, or whose marker is beyond the response.',
      ],
    },
    {
      title: 'Fetch sessions',
      apis: ['Fetch'],
      text: [
        'Sessions are optional (KIP-227). `sessionId` and `sessionEpoch` select the kind of request:',
        [
          'Epoch -1 is a full fetch without a session. It closes the given session, if any.',
          'Epoch 0 is a full fetch that creates a session, and replaces the given one. If the response has `sessionId` 0, there is no session: continue with full fetches.',
          'Epochs 1, 2, 3 and so on, with the returned id, are incremental fetches.',
        ],
        'An incremental request lists only added partitions and those whose fields have changed. The broker does not advance `fetchOffset`: without a new one, it returns the same records again. An omitted partition stays in the session until `forgottenTopicsData` names it.',
        'An incremental response omits partitions that have no records, error or changed offsets. The broker serves the partitions in rotation.',
      ],
    },
    {
      title: 'Errors of fetch sessions',
      apis: ['Fetch'],
      text: [
        'These errors are in the top-level `errorCode`, and the response has no partitions. No records are lost: send a full fetch with epoch 0.',
        [
          'INVALID_FETCH_SESSION_EPOCH: the epoch was skipped or repeated. An incremental request therefore cannot be retried after a lost response.',
          'FETCH_SESSION_ID_NOT_FOUND: the broker no longer has the session. It also closes a session whose last partition is removed.',
          'FETCH_SESSION_TOPIC_ID_ERROR: the session has mixed topic names (up to version 12) and topic ids.',
        ],
        'If a topic is deleted and recreated, its partitions in a session with topic ids get INCONSISTENT_TOPIC_ID. Refresh the metadata.',
      ],
    },
    {
      title: 'Looking up offsets',
      apis: ['ListOffsets'],
      text: [
        'The special timestamps have a meaning only in the request. The results are:',
        [
          '-1: the offset after the last record, which is the high watermark, or the last stable offset with read_committed. The returned `timestamp` is -1.',
          '-2: the log start offset, also with `timestamp` -1. In an empty partition, it equals the latest offset.',
          '-3: the first record with the largest timestamp. Before version 7, the error is UNSUPPORTED_VERSION.',
          '0 or more: the lowest offset whose timestamp is at least this value, with the timestamp of that record. Later records can have earlier timestamps, and the result can be a transaction marker.',
        ],
        'If no record matches, `offset` and `timestamp` are -1, without an error (KIP-79). A request that names a partition twice gets INVALID_REQUEST, so the earliest and the latest offset need two requests.',
      ],
    },
    {
      title: 'Leader epochs and truncation',
      apis: ['OffsetForLeaderEpoch', 'Fetch', 'ListOffsets'],
      text: [
        '`currentLeaderEpoch` is the epoch from Metadata, or -1 to skip the check. An epoch below that of the broker gets FENCED_LEADER_EPOCH: refresh the metadata. A higher one gets UNKNOWN_LEADER_EPOCH: retry, because the broker is behind.',
        'To detect truncation after a leader change, send the `partitionLeaderEpoch` of the last consumed batch as `leaderEpoch` in OffsetForLeaderEpoch (KIP-320). If `endOffset` is below the position, the log has diverged there. The current epoch ends at the end of the log. For a later epoch, `endOffset` is -1, without an error.',
        'A Fetch with `lastFetchedEpoch` makes the same check. If the log has diverged, it returns `divergingEpoch`, without records or an error.',
      ],
    },
    {
      title: 'Fetching from a follower',
      apis: ['Fetch'],
      text: [
        'From version 11, a consumer can send its `rackId` to the leader (KIP-392). By default, the leader serves the fetch, and `preferredReadReplica` is -1. If `replica.selector.class` selects an in-sync follower, the leader returns its id in that field, without records or an error. Fetch the same offset from that follower.',
        'Only the leader selects a replica, so -1 from a follower means that the consumer stays there. The Java consumer returns to the leader in these cases:',
        [
          '`metadata.max.age.ms` (default: 5 minutes) has passed since the redirect. The leader can then select another replica.',
          'The request to the follower fails, or the metadata shows that replica as offline or omits its broker.',
          'The partition has an error that requires new metadata: for example, the broker no longer has the replica, or the leader epoch of the request is too old.',
          'The follower returns OFFSET_OUT_OF_RANGE. The consumer keeps its position, and applies `auto.offset.reset` only if the leader also returns this error.',
        ],
        'The redirect and these cases come from the source code of Apache Kafka. The recordings cover only a leader without a selector.',
      ],
    },
    {
      title: 'Deleting records',
      apis: ['DeleteRecords'],
      text: [
        'DeleteRecords advances the log start offset to the given offset, whose record remains. -1 means the high watermark. A lower offset changes nothing, and one beyond the end gets OFFSET_OUT_OF_RANGE. A topic whose `cleanup.policy` is only `compact` gets POLICY_VIOLATION.',
      ],
    },
    {
      title: 'Offsets in old message formats',
      apis: ['Fetch'],
      text: [
        '`magic` is at byte 16 in every format. Read it for each batch, because an old log can mix formats.',
        'In formats 0 and 1, a compressed message wraps other messages, and has the offset of the last one. In format 0, the inner offsets are absolute. In format 1, they are relative: the offset of a record is `wrapperOffset - lastInnerOffset + innerOffset` (KIP-31).',
      ],
    },
  ],
}
