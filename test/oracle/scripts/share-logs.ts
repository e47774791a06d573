import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { CompressionType } from '../../../src/protocol/records/index.ts'
import { fetchBody } from '../../support/requests/fetch-requests.ts'
import {
  batchOf,
  ONE_SEGMENT,
  prepareTransactions,
  produceTo,
  RECORD_TIMESTAMP_MS,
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
  Mode,
  prepareShares,
  REDELIVERY_WAIT,
  SHORT_WAIT,
  type SharePartition,
  ShareSessionMember,
} from '../support/share-requests.ts'

const { ACCEPT, RELEASE } = AckType
const DAY_MS = 86_400_000
/** A start offset that leaves the choice to `share.auto.offset.reset`. */
const NO_START = -1

/** Share fetches from compressed, compacted, transactional and trimmed logs, and offset reset policies. */
export const shareLogs: Script = {
  name: 'share-logs',
  config: { ...WITHOUT_RETENTION, ...FEW_COORDINATORS, 'log.cleaner.backoff.ms': '100' },
  async run(t) {
    await prepareShares(t)
    await prepareTransactions(t)
    await compressed(t)
    await compacted(t)
    await transactions(t)
    await resetPolicies(t)
    await deletedRecords(t)
    await fullPartitions(t)
  },
}

/** Fetches and accepts records until none remain. */
async function readAll(
  t: Session,
  groupId: string,
  parts: readonly SharePartition[],
  more: object = {},
): Promise<void> {
  const a = new ShareSessionMember(t, groupId, 'a')
  for (let round = 1; round < 20; round++) {
    const requested = round === 1 ? parts : []
    const { responses } = await a.fetch(`${groupId}, fetch ${round}`, requested, {
      ...(round === 1 ? REDELIVERY_WAIT : SHORT_WAIT),
      ...more,
    })
    const acquired = responses[0]?.partitions[0]?.acquiredRecords ?? []
    if (acquired.length === 0) return
    const acks = acquired.map(({ firstOffset, lastOffset }: Record<string, number>) => [
      firstOffset,
      lastOffset,
      ACCEPT,
    ])
    await a.acknowledge(`${groupId}, accept ${round}`, [{ ...parts[0]!, acks }])
  }
}

/** Five records, as fixed bytes: the responses contain the batch, and LZ4 encoders differ in their output. */
const LZ4_BATCH =
  '00000000000000000000008bffffffff021008f3510003000000040000018bcfe568000000018bcfe56804ff' +
  'ffffffffffffffffffffffffff0000000504224d186040824b0000009f74000000046b30643001001eaf0074' +
  '000202046b31643101001eaf0074000404046b32643201001eaf0074000606046b33643301001eaf00740008' +
  '08046b34643401001a50343434340000000000'

async function compressed(t: Session): Promise<void> {
  const topicId = await createShareTopic(t, 'compressed')
  const values = Array.from({ length: 5 }, (_, at) => `${at}`.repeat(50))
  await produceTo(t, 'compressed', batchOf(values, { compression: CompressionType.GZIP }))
  await produceTo(t, 'compressed', Buffer.from(LZ4_BATCH, 'hex'))
  for (const [name, shareAcquireMode] of Object.entries(Mode)) {
    const groupId = `compressed-${name}`
    await initializeShareState(t, groupId, topicId)
    await readAll(t, groupId, [{ topicId }], { maxRecords: 3, shareAcquireMode })
  }
}

/** Offset gaps within and between batches. */
async function compacted(t: Session): Promise<void> {
  const topicId = await createShareTopic(t, 'compacted', 1, {
    'cleanup.policy': 'compact',
    'min.cleanable.dirty.ratio': '0.01',
    'internal.segment.bytes': '300',
  })
  const early = ['early-1', 'early-2']
  for (const groupId of early) {
    await initializeShareState(t, groupId, topicId)
    await awaitShareLoaded(t, groupId, topicId, 1)
  }
  // The keys k0 to k4, then some of them again.
  await produceTo(t, 'compacted', batchOf(['a', 'b', 'c', 'd', 'e']))
  await produceTo(t, 'compacted', batchOf(['f', 'g', 'h', 'i']))
  const before = new ShareSessionMember(t, early[0]!, 'a')
  await before.fetch('before compaction', [{ topicId }])
  await before.acknowledge('releases some records', [{ topicId, acks: [[0, 2, RELEASE]] }])
  for (const value of ['j', 'k']) await produceTo(t, 'compacted', batchOf([value, value]))
  await produceTo(t, 'compacted', batchOf(['x'.repeat(150)]))
  const from = (fetchOffset: number) =>
    fetchBody(17, { topicId }, [{ fetchOffset }], { maxBytes: 1e6 })
  // The batch at offset 9 is the last one that compaction removes.
  await t.requestUnrecorded(ApiKey.Fetch, 17, from(9), {
    until: ({ responses }) => responses[0].partitions[0].records.readBigInt64BE(0) > 9n,
  })
  await t.request('remaining records', ApiKey.Fetch, 17, from(0))
  await before.fetch('released records after compaction')
  await readAll(t, early[1]!, [{ topicId }])
  for (const [name, shareAcquireMode] of Object.entries(Mode)) {
    const groupId = `compacted-${name}`
    await initializeShareState(t, groupId, topicId)
    await readAll(t, groupId, [{ topicId }], { maxRecords: 2, shareAcquireMode })
  }
}

/** Transactional records and markers, at both isolation levels. */
async function transactions(t: Session): Promise<void> {
  const topicId = await createShareTopic(t, 'transactions', 1, ONE_SEGMENT)
  const levels = ['read_committed', 'read_uncommitted']
  for (const level of levels) {
    await configureGroup(t, level, { 'share.isolation.level': level })
    await initializeShareState(t, level, topicId)
    await awaitShareLoaded(t, level, topicId, 1)
  }
  const added = [{ name: 'transactions', partitions: [0] }]
  await produceTo(t, 'transactions', batchOf(['plain']))
  for (const [index, isCommitted] of [true, false, true].entries()) {
    const producer = await initProducer(t, `producer-${index}`)
    await addPartitions(t, producer, added)
    const records = transactionalBatch(producer, 0, [`${isCommitted}`, `${index}`])
    await t.requestUnrecorded(ApiKey.Produce, 11, {
      transactionalId: producer.transactionalId,
      acks: -1,
      timeoutMs: 10_000,
      topicData: [{ name: 'transactions', partitionData: [{ index: 0, records }] }],
    })
    await produceTo(t, 'transactions', batchOf([`beside ${index}`]))
    if (index === 2) {
      for (const level of levels) {
        const early = new ShareSessionMember(t, level, 'early')
        await early.fetch(`${level}, during an open transaction`, [{ topicId }])
        await early.leave('releases all records')
      }
    }
    await endTransaction(t, producer, isCommitted)
  }
  for (const level of levels) await readAll(t, level, [{ topicId }])
}

/** The start offset of a new group under each reset policy. Each label is also a group id. */
async function resetPolicies(t: Session): Promise<void> {
  const topicId = await createShareTopic(t, 'beginnings')
  for (const days of [0, 2, 4]) {
    const record = { value: Buffer.from(`${days}`), timestamp: RECORD_TIMESTAMP_MS + days * DAY_MS }
    await produceTo(t, 'beginnings', batchOf([], { records: [record] }))
  }
  const passedDays = Math.floor((Date.now() - RECORD_TIMESTAMP_MS) / DAY_MS)
  const policies = {
    earliest: 'earliest',
    latest: 'latest',
    'days ago': `by_duration:P${passedDays - 1}D`,
    'hours ago': `by_duration:PT${(passedDays - 3) * 24}H`,
    'a second ago': 'by_duration:PT1S',
  }
  for (const [label, policy] of Object.entries(policies)) {
    await configureGroup(t, label, { 'share.auto.offset.reset': policy })
    await initializeShareState(t, label, topicId, 1, NO_START)
    const isAtEnd = label === 'latest' || label === 'a second ago'
    if (isAtEnd) await awaitShareLoaded(t, label, topicId, 1)
    await new ShareSessionMember(t, label, 'a').fetch(
      label,
      [{ topicId }],
      label === 'latest' ? SHORT_WAIT : REDELIVERY_WAIT,
    )
  }
  await initializeShareState(t, 'no policy', topicId, 1, NO_START)
  await awaitShareLoaded(t, 'no policy', topicId, 1)
  await new ShareSessionMember(t, 'no policy', 'a').fetch('no policy', [{ topicId }], SHORT_WAIT)
  await initializeShareState(t, 'too far', topicId, 1, 100)
  await new ShareSessionMember(t, 'too far', 'a').fetch(
    'a start offset beyond the log end [NONE]',
    [{ topicId }],
    REDELIVERY_WAIT,
  )
}

/** The log start offset advances while records are acquired. */
async function deletedRecords(t: Session): Promise<void> {
  const topicId = await createShareTopic(t, 'deleted')
  await initializeShareState(t, 'deleted', topicId)
  for (let i = 0; i < 6; i++) await produceTo(t, 'deleted', batchOf([`${i}.0`, `${i}.1`]))
  const deleteUpTo = (offset: number) => {
    const topics = [{ name: 'deleted', partitions: [{ partitionIndex: 0, offset }] }]
    return t.requestUnrecorded(ApiKey.DeleteRecords, 2, { topics, timeoutMs: 10_000 })
  }
  const a = new ShareSessionMember(t, 'deleted', 'a')
  await a.fetch('two batches', [{ topicId }], { maxRecords: 4 })
  await a.acknowledge('releases one record', [{ topicId, acks: [[1, 1, RELEASE]] }])
  await deleteUpTo(3)
  await a.fetch('the released record was deleted', [], SHORT_WAIT)
  await a.fetch('the next batch', [], { maxRecords: 2 })
  await a.acknowledge('already deleted', [{ topicId, acks: [[0, 2, ACCEPT]] }])
  await a.acknowledge('existing records', [{ topicId, acks: [[3, 5, ACCEPT]] }])
  await deleteUpTo(8)
  await a.fetch('log start beyond the acquired records', [], SHORT_WAIT)
  await a.fetch('the last records', [])
  await a.acknowledge('all', [{ topicId, acks: [[8, 11, ACCEPT]] }])
}

/** A partition that has reached `share.partition.max.record.locks`. */
async function fullPartitions(t: Session): Promise<void> {
  const topicId = await createShareTopic(t, 'full')
  await configureGroup(t, 'full', { 'share.partition.max.record.locks': '100' })
  await initializeShareState(t, 'full', topicId)
  const values = Array.from({ length: 40 }, (_, at) => `${at}`)
  for (let i = 0; i < 4; i++) await produceTo(t, 'full', batchOf(values))
  const a = new ShareSessionMember(t, 'full', 'a')
  await a.fetch('up to the lock limit', [{ topicId }])
  await a.fetch('at the lock limit', [], SHORT_WAIT)
  await a.acknowledge('accepts a record in the middle', [{ topicId, acks: [[50, 50, ACCEPT]] }])
  await a.fetch('still at the lock limit', [], SHORT_WAIT)
  await a.acknowledge('releases one record', [{ topicId, acks: [[60, 60, RELEASE]] }])
  await a.fetch('the released record')
  await a.acknowledge('accepts the first records', [{ topicId, acks: [[0, 49, ACCEPT]] }])
  await a.fetch('remaining records')
}
