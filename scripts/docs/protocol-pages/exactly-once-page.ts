import { errorLink, fileOf, prose, table } from './markdown.ts'
import { type ErrorRow, errorRows } from './transaction-errors.ts'

/** Renders docs/protocol/exactly-once.md. */
export function exactlyOncePage(): string {
  const rows = [...FIRST_ROWS, ...errorRows.map(cellsOf), LAST_ROW]
  return `${LOOP}\n\n${ERRORS}\n\n${table(['API', 'error', 'action', 'notes'], rows)}\n\n${SOURCES}\n`
}

function cellsOf({ apis, errors, action, note }: ErrorRow): string[] {
  return [
    apis.map((name) => `[${name}](${fileOf(name)})`).join(', '),
    errors === 'other' ? 'other errors that are not retriable' : errors.map(errorLink).join(', '),
    action,
    prose(note),
  ]
}

const FIRST_ROWS = [
  [
    'any',
    'no response, or a closed connection',
    'retry',
    'The request may have succeeded. Look up the coordinator or leader again, and use a new connection. Repeat a ConsumerGroupHeartbeat with all its fields. In transaction versions 0 and 1, [get a new epoch](rules.md#delayed-requests) after this transaction.',
  ],
  [
    'any',
    `${errorLink('NOT_COORDINATOR')}, ${errorLink('COORDINATOR_NOT_AVAILABLE')}`,
    'retry',
    prose('Repeat FindCoordinator first.'),
  ],
  [
    'any',
    'other [retriable errors](error-codes.md) without a row below',
    'retry',
    prose(
      'For Produce, Fetch and ListOffsets, refresh the metadata first, and use its leader and leader epoch.',
    ),
  ],
]

const LAST_ROW = ['any', 'all remaining errors', 'stop', '']

const LOOP = `# Exactly-once processing

A consume-transform-produce client writes its output records and its input offsets in one transaction. This page describes its loop,
and its action after each error. A [conversation](conversations.md#an-application-consumes-processes-and-produces-in-transactions)
shows the requests in order, and an [example client](../../examples/README.md#a-client-without-a-kafka-library) follows this page.
Consumers of the output must use [read_committed](rules.md#filtering-aborted-records).

## Choose the versions

Read the cluster's [transaction version](rules.md#transaction-versions) from [ApiVersions](api-versions.md).

| | transaction version 2 | transaction versions 0 and 1 |
| --- | --- | --- |
| [Produce](produce.md) | v12 or later | v11 or earlier |
| [TxnOffsetCommit](txn-offset-commit.md) | v5 or later | v3 or v4 |
| [EndTxn](end-txn.md) | v5 | v4 or earlier |
| before a transaction's first batch for a partition | nothing | [AddPartitionsToTxn](add-partitions-to-txn.md), v3 or earlier |
| before a transaction's first TxnOffsetCommit | nothing | [AddOffsetsToTxn](add-offsets-to-txn.md) |
| after EndTxn | Use the producer id and epoch from the response. Restart every sequence number at 0. | Keep the epoch, and continue the sequence numbers. |
| after EndTxn, if any request of the transaction had no response | nothing more | Send InitProducerId with the current id and epoch, and restart every sequence number at 0. This rejects [delayed requests](rules.md#delayed-requests). |

## Start

1. Give each instance its own transactional id, which it keeps across restarts. The id need not depend on the input partitions.
2. Send [InitProducerId](init-producer-id.md) to the transaction coordinator, with -1 as the producer id and epoch. This
   [fences](rules.md#fencing-a-transactional-producer) the previous instance, and aborts its open transaction. Choose a
   [timeout](rules.md#transaction-timeouts) that exceeds your longest transaction, including its retries. The Java client uses 60 s.
3. Join the group with the [consumer protocol](rules.md#heartbeats-of-the-consumer-protocol) or the
   [classic protocol](rules.md#joining-a-classic-group). With the consumer protocol, generate a new member id, such as a random UUID.
   The partitions of a crashed member become available when its session expires (default: 45 s).

## The loop

1. **Send a heartbeat** when one is due, and [apply a new assignment](#change-the-assignment). Heartbeats are also due during long retries.
2. **Find the position** of each owned partition that has none. Send [OffsetFetch](offset-fetch.md) with \`requireStable\`, and name the
   partitions. The member id can be null. If the offset is -1, use the earliest offset from [ListOffsets](list-offsets.md). To start at the latest offset instead,
   look it up once and commit it before you process records. Otherwise a rewind skips records.
3. **[Fetch](fetch.md)** with \`isolationLevel\` 1, and [remove aborted records](rules.md#filtering-aborted-records) and markers.
   If no [position](rules.md#the-next-fetch-offset) has advanced, return to step 1 without a transaction.
4. **[Produce](produce.md)** the output, with \`acks\` -1 and the \`transactionalId\`. Each batch has the transactional bit, the producer
   id and epoch, and the partition's next [sequence number](rules.md#sequence-numbers). It is simplest to have one batch in flight per partition.
5. **Send [TxnOffsetCommit](txn-offset-commit.md)** to the group coordinator, with the new position of every partition that has advanced.
   Set \`memberId\`, and set \`generationId\` to the current member epoch or generation. A transaction can have offsets without output records.
6. **Commit with [EndTxn](end-txn.md)**, but only after every partition of steps 4 and 5 has succeeded. The coordinator does not know
   about a failed batch, and would commit without it.

Do not send OffsetCommit for positions that a transaction covers. To shut down, end the open transaction, and then leave the group.
UNKNOWN_MEMBER_ID in response to leaving means that the member has already left, in both group protocols. No error of that request needs an action.

## Change the assignment

A transaction must [end before the member releases a partition](rules.md#rebalances-during-a-transaction). With the consumer protocol,
compare each \`assignment\` with the owned partitions:

1. If it omits an owned partition, stop fetching that partition, and commit or abort the open transaction. Meanwhile, heartbeats
   must list the previous partitions in \`topicPartitions\`, or null. Finish within \`rebalanceTimeoutMs\`.
2. Discard the positions and fetched records of the revoked partitions. Added partitions have no position yet, and the others keep theirs.
3. Send a heartbeat immediately, with the new partitions in \`topicPartitions\`.

Always adopt the \`memberEpoch\` of a successful heartbeat. It can increase during a transaction, which is harmless as long as the
member has released no partition. The simplest client applies assignments only between transactions.

A classic member with an eager assignor releases all its partitions when it sends JoinGroup: see *rejoin* below.`

const ERRORS = `## Errors

| action | steps |
| --- | --- |
| retry | Wait, for example for 100 ms, and send the same request again. A batch keeps its producer id, epoch, sequence number and records. Partitions that have succeeded can be omitted. |
| abort and rewind | Wait for the requests in flight. Send EndTxn with \`committed\` false, and handle its errors by the table. In transaction versions 0 and 1, omit it if no partition or group has been added. Then discard the fetched records, the unsent output and [all positions](rules.md#aborting-and-rewinding), and continue at step 1 of the loop. |
| reinitialize | Abort and rewind, and continue with a new producer epoch and sequence numbers from 0. In transaction version 2, the abort provides that epoch. In versions 0 and 1, send InitProducerId with the current producer id and epoch after the abort has succeeded. |
| rejoin | Abort and rewind if a transaction is open, and only then release all partitions. With the consumer protocol, join with epoch 0 and the same member id. In a classic group, send JoinGroup, with an empty member id after UNKNOWN_MEMBER_ID. |
| stop | Send no further transactional request, and report the error. Leave the group, so that other members get the partitions before the session expires. This is always safe: the next instance, or the transaction timeout, ends the open transaction. A new instance starts from the committed offsets. Do not restart a fenced instance while its successor runs, because they would fence each other. |

- **Several errors.** Check the top-level error code and that of every partition. If their actions differ, stop takes precedence over
  rejoin, reinitialize, abort and retry, in that order.
- **A retry that does not succeed.** Give up after a deadline of your choice. For Produce, reinitialize. For other requests, stop.
- **A commit without a response** may have succeeded. Retry it or stop, and never send an abort instead. This also applies if the
  member has meanwhile lost its partitions.
- **A transaction timeout** looks like a takeover, and the table treats it as one except in Produce. In transaction version 2,
  [an abort succeeds](rules.md#transaction-timeouts) unless a takeover is complete. A client may therefore abort and rewind instead of stopping, after
  INVALID_PRODUCER_EPOCH from TxnOffsetCommit or INVALID_TXN_STATE from a commit.`

const SOURCES = `The table follows the Java client of Apache Kafka 4.4. It omits UNKNOWN_PRODUCER_ID and DUPLICATE_SEQUENCE_NUMBER,
which Kafka 4 does not return.`
