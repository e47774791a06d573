import type { ApiName } from '../../../src/protocol/api-keys.ts'
import type { ErrorName } from '../../../src/protocol/errors.ts'
import { errorLink, fileOf, table } from './markdown.ts'

type Row = readonly [
  place: string,
  errors: readonly ErrorName[] | string,
  action: string,
  note?: string,
]

const HEARTBEAT = 'ShareGroupHeartbeat'
const REQUEST = 'ShareFetch or ShareAcknowledge, at the top level'
const PARTITION = 'ShareFetch, for a partition'
const ACKNOWLEDGEMENT = 'an acknowledgement'

const ROWS: readonly Row[] = [
  [
    HEARTBEAT,
    'no response, or a closed connection',
    'retry',
    'Repeat FindCoordinator first, and send all fields.',
  ],
  [
    HEARTBEAT,
    ['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE', 'COORDINATOR_LOAD_IN_PROGRESS'],
    'retry',
    'Repeat FindCoordinator first.',
  ],
  [
    HEARTBEAT,
    ['FENCED_MEMBER_EPOCH', 'UNKNOWN_MEMBER_ID'],
    'rejoin',
    'Unless the member was leaving.',
  ],
  [
    HEARTBEAT,
    ['GROUP_ID_NOT_FOUND'],
    'stop',
    'The id belongs to a group of another type, or the group does not exist and the epoch was not 0.',
  ],
  [
    REQUEST,
    'no response, or a closed connection',
    'new session',
    'The acknowledgements may have been applied.',
  ],
  [
    REQUEST,
    ['SHARE_SESSION_NOT_FOUND', 'INVALID_SHARE_SESSION_EPOCH'],
    'new session',
    'The acknowledgements were not applied.',
  ],
  [
    REQUEST,
    ['SHARE_SESSION_LIMIT_REACHED'],
    'new session',
    'The error repeats until another member closes its session.',
  ],
  [
    PARTITION,
    [
      'NOT_LEADER_OR_FOLLOWER',
      'FENCED_LEADER_EPOCH',
      'UNKNOWN_TOPIC_OR_PARTITION',
      'UNKNOWN_TOPIC_ID',
      'KAFKA_STORAGE_ERROR',
    ],
    'find the leader',
    'A heartbeat removes a deleted topic from the assignment.',
  ],
  [
    PARTITION,
    ['UNKNOWN_SERVER_ERROR'],
    'retry',
    'The group has not yet been assigned the partition, or Apache Kafka cannot reach the share coordinator.',
  ],
  [PARTITION, 'other [retriable errors](error-codes.md)', 'retry'],
  [
    ACKNOWLEDGEMENT,
    ['INVALID_RECORD_STATE'],
    'report',
    'The member no longer holds a record, usually because its lock has expired.',
  ],
  [
    ACKNOWLEDGEMENT,
    [
      'NOT_LEADER_OR_FOLLOWER',
      'FENCED_LEADER_EPOCH',
      'UNKNOWN_TOPIC_OR_PARTITION',
      'UNKNOWN_TOPIC_ID',
    ],
    'report, and find the leader',
    'Locks do not move to a new leader, so do not send the acknowledgements there.',
  ],
  [
    ACKNOWLEDGEMENT,
    ['INVALID_REQUEST'],
    'stop',
    'The ranges or types break [the rules](rules.md#acknowledgements-of-share-groups).',
  ],
  [ACKNOWLEDGEMENT, 'other errors', 'report'],
  [
    'any',
    'all remaining errors',
    'stop',
    'For example a missing ACL, an invalid request or a full group.',
  ],
]

/** The APIs whose pages link to this one. */
export const SHARE_CONSUMER_APIS: readonly ApiName[] = [
  'ShareGroupHeartbeat',
  'ShareFetch',
  'ShareAcknowledge',
]

/** Renders docs/protocol/share-consumers.md. */
export function shareConsumerPage(): string {
  const rows = ROWS.map(([place, errors, action, note = '']) => [
    place,
    typeof errors === 'string' ? errors : errors.map(errorLink).join(', '),
    action,
    note,
  ])
  return `${TEXT}\n\n${table(['where', 'error', 'action', 'notes'], rows)}\n`
}

const link = (api: ApiName): string => `[${api}](${fileOf(api)})`

const TEXT = `# Share consumers

A share consumer acquires records under a time-limited lock, and acknowledges each of them. A record can be delivered more than once.
This page describes the client's loop, and its action after each error. A [conversation](conversations.md#a-consumer-reads-from-a-share-group)
shows the requests in order, and [a guide](../guides/development/share-groups.md) covers the use of share groups.

## Start

1. Generate a member id of at most 36 characters, such as a random UUID, and keep it until the process exits.
2. Send ${link('FindCoordinator')} with the group id and the key type 0. The key type 2 is only for brokers.
3. Send ${link('ShareGroupHeartbeat')} with the epoch 0 and \`subscribedTopicNames\`. The first assignment of a new group is empty.

A new group starts at the end of each partition, as of its first ShareFetch. To read existing records, first set the group's
[\`share.auto.offset.reset\`](../reference/share-groups.md#group-settings).

## The loop

1. **Send a heartbeat** every \`heartbeatIntervalMs\`, also while you process records. Adopt its \`memberEpoch\`, and its \`assignment\` unless that
   is null. An assignment needs no acknowledgement.
2. **Find the leader** of each assigned partition with ${link('Metadata')}. Keep one connection and one
   [share session](rules.md#share-sessions) for each leader, with one request in flight.
3. **Send ${link('ShareFetch')}.** The epoch 0 opens the session, lists its partitions, and has no acknowledgements. Each later
   request has the next epoch. It lists only new partitions and those with acknowledgements, and removes others with \`forgottenTopicsData\`.
   \`maxRecords\`, \`batchSize\` and \`maxBytes\` must be positive.
4. **Process the offsets in \`acquiredRecords\`**, and skip the other records of the batches. Finish within \`acquisitionLockTimeoutMs\`, or renew the lock.
5. **[Acknowledge](rules.md#acknowledgements-of-share-groups) every acquired offset**, with the next ShareFetch or with ${link('ShareAcknowledge')}. Both
   count in the same session epoch. Use one entry for each partition.

| type | name | use |
| --- | --- | --- |
| 0 | gap | The offset has no record for the application: it is a transaction marker, or was compacted. |
| 1 | accept | The record is done. |
| 2 | release | Deliver the record again, until it reaches the group's delivery limit. |
| 3 | reject | Never deliver the record again. |
| 4 | renew | Restart the lock. This needs version 2 and \`isRenewAck\`. A ShareFetch then has 0 in \`maxWaitMs\`, \`minBytes\`, \`maxBytes\` and \`maxRecords\`. |

## Shut down

1. Send each leader a ShareAcknowledge with the session epoch -1 and the last acknowledgements. This releases all other records of the member.
2. Send a heartbeat with the member epoch -1. By itself, it releases no record.
3. Close the connections.

## Errors

Check the top-level error code, and that of each partition. In a ShareFetch, the result of the acknowledgements is in \`acknowledgeErrorCode\`.
An error for a partition or an acknowledgement leaves the session open, and its epoch advances.

| action | steps |
| --- | --- |
| retry | Wait, for example for 100 ms, and send the next request. |
| new session | Wait, and send a ShareFetch with the epoch 0, all partitions of this leader and no acknowledgements. Records whose acknowledgements were lost are delivered again. |
| find the leader | Refresh the metadata, or use \`currentLeader\`. Remove the partition from this session, and add it to that of its leader. |
| report | Tell the application that the records can be delivered again, and continue. One error fails all ranges of its partition. |
| rejoin | Stop fetching, and send a heartbeat with the epoch 0, the same member id and the subscription. |
| stop | Shut down, and report the error. |`
