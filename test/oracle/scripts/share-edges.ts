import { setTimeout as sleep } from 'node:timers/promises'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import {
  batchOf,
  ONE_SEGMENT,
  prepareEveryGroup,
  prepareTransactions,
  produceTo,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.ts'
import type { Session } from '../../support/requests/session.ts'
import {
  addPartitions,
  endTransaction,
  initProducer,
  transactionalBatch,
} from '../../support/requests/transaction-requests.ts'
import type { Script } from '../support/script.ts'
import {
  AckType,
  awaitShareLoaded,
  configureGroup,
  createShareTopic,
  FEW_COORDINATORS,
  initializeShareState,
  prepareShares,
  SHORT_WAIT,
  ShareSessionMember,
} from '../support/share-requests.ts'

const { ACCEPT, GAP } = AckType
const SKIPPED = { deviation: 'skipped-share-records' }

/** Share partitions whose first records were deleted or aborted. */
export const shareEdges: Script = {
  name: 'share-edges',
  config: {
    ...WITHOUT_RETENTION,
    ...FEW_COORDINATORS,
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.num.partitions': '1',
  },
  async run(t) {
    await prepareShares(t)
    await prepareEveryGroup(t)
    await prepareTransactions(t)
    await acknowledgeAfterDeletion(t)
    await deletionInsideBatch(t)
    await newSessionAfterDeletion(t)
    await startAfterAbortedRecords(t)
    await acknowledgeAcrossStart(t)
    // Last, because only samsa's response has a producer id, which takes a placeholder.
    await onlyAbortedRecords(t)
  },
}

interface Share {
  readonly topicId: string
  readonly member: ShareSessionMember
}

/** Creates a topic, a group and a member with the same name. */
async function createShare(t: Session, name: string): Promise<Share> {
  await configureGroup(t, name, { 'share.isolation.level': 'read_committed' })
  const topicId = await createShareTopic(t, name, 1, ONE_SEGMENT)
  await initializeShareState(t, name, topicId)
  await awaitShareLoaded(t, name, topicId, 1)
  return { topicId, member: new ShareSessionMember(t, name, name) }
}

/** Acquires offset 0, appends a batch of `values`, and deletes the offsets below 3. */
async function withDeletion(t: Session, name: string, values: string[]): Promise<Share> {
  const { topicId, member } = await createShare(t, name)
  await produceTo(t, name, batchOf(['0']))
  await member.fetch('offset 0', [{ topicId }])
  await produceTo(t, name, batchOf(values))
  const topics = [{ name, partitions: [{ partitionIndex: 0, offset: 3 }] }]
  await t.requestUnrecorded(ApiKey.DeleteRecords, 2, { topics, timeoutMs: 10_000 })
  await member.fetch('below the log start offset', [], SHORT_WAIT)
  return { topicId, member }
}

/** Aborts offsets 0 and 1. */
async function withAbort(t: Session, name: string): Promise<Share> {
  const share = await createShare(t, name)
  const producer = await initProducer(t, name)
  await addPartitions(t, producer, [{ name, partitions: [0] }])
  await produceTo(t, name, transactionalBatch(producer, 0), 0, name)
  await endTransaction(t, producer, false)
  return share
}

async function acknowledgeAfterDeletion(t: Session): Promise<void> {
  const { topicId, member } = await withDeletion(t, 'unfetched', ['1', '2'])
  const accept = (label: string, first: number, last = first) =>
    member.acknowledge(label, [{ topicId, acks: [[first, last, ACCEPT]] }])
  await accept('the log start offset [INVALID_REQUEST]', 3)
  await accept('the deleted record [NONE]', 0)
  await accept('a later offset [INVALID_REQUEST]', 4)
  await accept('across the log start offset [INVALID_REQUEST]', 2, 3)
  await produceTo(t, 'unfetched', batchOf(['3']))
  await member.fetch('offset 3')
  await accept('offset 3 [NONE]', 3)
  await accept('nothing is in flight [INVALID_REQUEST]', 4)
}

async function deletionInsideBatch(t: Session): Promise<void> {
  const { member } = await withDeletion(t, 'inside', ['1', '2', '3', '4'])
  await member.fetch('the rest of the batch', [], {}, SKIPPED)
}

async function newSessionAfterDeletion(t: Session): Promise<void> {
  const { topicId, member } = await withDeletion(t, 'reopened', ['1', '2'])
  await produceTo(t, 'reopened', batchOf(['3']))
  await member.leave('closes the session')
  // Kafka releases the records after its response, and no request shows when it has finished.
  await sleep(200)
  await member.fetch('offset 3', [{ topicId }], { maxWaitMs: 1500 }, SKIPPED)
}

async function onlyAbortedRecords(t: Session): Promise<void> {
  const { topicId, member } = await withAbort(t, 'aborted')
  await produceTo(t, 'aborted', batchOf(['3']))
  await member.fetch('two records', [{ topicId }], { maxRecords: 2 }, SKIPPED)
}

async function startAfterAbortedRecords(t: Session): Promise<void> {
  const { topicId, member } = await withAbort(t, 'start')
  await member.fetch('the marker', [{ topicId }])
  await member.acknowledge('the marker', [{ topicId, acks: [[2, 2, GAP]] }])
  const groups = [{ groupId: 'start', topics: [{ topicName: 'start', partitions: [0] }] }]
  await t.request('after the marker', ApiKey.DescribeShareGroupOffsets, 1, { groups }, SKIPPED)
}

async function acknowledgeAcrossStart(t: Session): Promise<void> {
  const topicId = await createShareTopic(t, 'across')
  await produceTo(t, 'across', batchOf(['0', '1', '2']))
  await initializeShareState(t, 'across', topicId, 1, 3)
  await awaitShareLoaded(t, 'across', topicId, 1)
  const member = new ShareSessionMember(t, 'across', 'across')
  await member.fetch('no records', [{ topicId }], SHORT_WAIT)
  const parts = [{ topicId, acks: [[1, 3, ACCEPT]] }]
  await member.acknowledge(
    '1 to 3 [UNKNOWN_SERVER_ERROR]',
    parts,
    {},
    { deviation: 'failed-fetches' },
  )
}
