import { CLIENT_THROTTLING, FIRST, FLEXIBLE } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'consumer → leader or nearest replica; follower → leader',
  purpose:
    'Reads records from partitions, starting at an offset. Consumers use it to consume, followers to replicate partitions, and KRaft nodes to replicate the metadata log. If there are no new records, the broker delays the response (long polling).',
  versions: {
    0: FIRST,
    1: 'Adds `throttleTimeMs` to the response, which reports quota throttling (KIP-13).',
    2: 'Supports message format 1, which has timestamps (KIP-32).',
    3: 'Adds a size limit for the whole response. The broker fills the response in request order (KIP-74).',
    4: 'Supports record batches (magic 2) and isolation levels (KIP-98).',
    5: 'Adds the log start offset to the request and the response (KIP-107).',
    6: 'The broker can return KAFKA_STORAGE_ERROR if the log directory of a partition has failed (KIP-112).',
    7: 'Adds incremental fetch sessions: the broker caches the partition list, and later requests and responses contain only changes (KIP-227).',
    8: CLIENT_THROTTLING,
    9: 'Adds the current leader epoch, which fences stale clients and stale leaders (KIP-320).',
    10: 'Supports zstd compression (KIP-110).',
    11: 'Adds the client rack, so that the broker can redirect the client to a nearby replica (KIP-392).',
    12: `${FLEXIBLE} Adds the last fetched epoch to the request, and the diverging epoch and current leader to the response (KIP-595).`,
    13: 'Identifies topics by id instead of name (KIP-516).',
    14: 'A follower can receive OFFSET_MOVED_TO_TIERED_STORAGE (KIP-405).',
    15: 'Adds the broker epoch of the follower, which distinguishes a restarted broker from its previous incarnation (KIP-903).',
    16: 'The response identifies the new leader and its endpoint after a leader change (KIP-951).',
    17: 'Adds the directory id of a metadata log replica (KIP-853).',
    18: 'Adds the high watermark known to a metadata log replica. If the leader has a newer one, it responds immediately (KIP-1166).',
  },
  errors: [
    'OFFSET_OUT_OF_RANGE',
    'NOT_LEADER_OR_FOLLOWER',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'UNKNOWN_TOPIC_ID',
    'FENCED_LEADER_EPOCH',
    'UNKNOWN_LEADER_EPOCH',
    'FETCH_SESSION_ID_NOT_FOUND',
    'INVALID_FETCH_SESSION_EPOCH',
    'FETCH_SESSION_TOPIC_ID_ERROR',
    'INCONSISTENT_TOPIC_ID',
    'TOPIC_AUTHORIZATION_FAILED',
    'REPLICA_NOT_AVAILABLE',
    'OFFSET_MOVED_TO_TIERED_STORAGE',
    'UNSUPPORTED_COMPRESSION_TYPE',
    'KAFKA_STORAGE_ERROR',
    'CLUSTER_AUTHORIZATION_FAILED',
    'INCONSISTENT_CLUSTER_ID',
  ],
  request: {
    clusterId:
      'The cluster id of the sender. Metadata log replicas set it, so that nodes of different clusters cannot mix. Null skips the check.',
    replicaState: 'The fetching replica. Consumers omit it.',
    'replicaState.replicaId': 'The id of the fetching replica, or -1 for a consumer.',
    replicaEpoch:
      'The broker epoch of the follower, which changes on every restart. -1 if unknown.',
    maxWaitMs:
      'The maximum time in milliseconds that the broker waits for `minBytes` of data (`fetch.max.wait.ms`).',
    minBytes:
      'The minimum number of record bytes to wait for (`fetch.min.bytes`). With 1, the broker responds as soon as any record is available.',
    maxBytes:
      'The maximum number of record bytes in the response. The first batch is returned even if it is larger, so that the client can make progress.',
    sessionId: 'The fetch session id, or 0 if there is no session yet.',
    sessionEpoch:
      'The sequence number of the request in its session. 0 creates a session, and -1 fetches without one.',
    topics:
      'The partitions to fetch, by topic. An incremental fetch lists only new or changed partitions.',
    fetchOffset: 'The offset of the first record to fetch.',
    lastFetchedEpoch:
      'The leader epoch of the last fetched record, which lets the leader detect log divergence. -1 if there is none.',
    'partitions.logStartOffset': 'The log start offset of the follower, or -1 for a consumer.',
    partitionMaxBytes:
      'The maximum number of record bytes for this partition (`max.partition.fetch.bytes`).',
    replicaDirectoryId: 'The directory id of a metadata log replica.',
    'partitions.highWatermark':
      'The high watermark known to a metadata log replica. Other clients omit it.',
    forgottenTopicsData: 'The partitions to remove from the session.',
    'forgottenTopicsData.partitions': 'The partition indexes.',
    currentLeaderEpoch:
      'The leader epoch known to the sender. A mismatch is an error, which fences stale clients and stale leaders. -1 skips the check, except for the metadata log.',
    rackId: 'The rack of the client (`client.rack`), which enables fetching from a nearby replica.',
    isolationLevel:
      '0 (read_uncommitted) returns the records below the high watermark. 1 (read_committed) returns only those below the last stable offset, and the consumer discards the aborted ones.',
  },
  response: {
    sessionId: 'The id of the new or continued fetch session, or 0 if there is none.',
    responses:
      'The fetched data, by topic. An incremental response contains only partitions with changes.',
    lastStableOffset:
      'The last stable offset, which bounds read_committed consumers: the first offset of the oldest open transaction, or else the high watermark. -1 if unknown.',
    divergingEpoch:
      "The point where the follower's log diverges from the leader's. Present only if the follower must truncate its log.",
    'divergingEpoch.epoch':
      "The largest epoch in the leader's log that does not exceed `lastFetchedEpoch`.",
    'divergingEpoch.endOffset': "The end offset of that epoch in the leader's log.",
    snapshotId:
      'The snapshot to fetch with FetchSnapshot. Present only if a metadata log replica requested an offset that the leader no longer has.',
    'snapshotId.endOffset': 'The first offset that the snapshot does not cover.',
    'snapshotId.epoch': 'The leader epoch of the last record that the snapshot covers.',
    abortedTransactions:
      'The aborted transactions that overlap the returned records. A read_committed client must filter out their records. Null with read_uncommitted.',
    'abortedTransactions.producerId': 'The producer id of the aborted transaction.',
    'abortedTransactions.firstOffset':
      "The first offset of the transaction. The client skips this producer's records from here to its next abort marker.",
    preferredReadReplica:
      'The replica to fetch from instead, because it is closer to the client. -1 to keep fetching from this broker.',
    'partitions.records':
      'The record batches, exactly as stored in the log. The first batch can start before the fetch offset; the client skips the earlier records. The last batch can be truncated at the byte limit; the client discards it and fetches it again.',
  },
}
