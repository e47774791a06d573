import { ApiKey } from '../../../src/protocol/api-keys.js'
import { CompressionType } from '../../../src/protocol/records/index.js'
import { fetchBody } from '../../support/requests/fetch-requests.js'
import {
  batchOf,
  prepareTransactions,
  produceTo,
  RECORD_TIMESTAMP_MS,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.js'
import type { Session } from '../../support/requests/session.js'
import {
  addQuietly,
  endQuietly,
  initProducer,
  transactionalBatch,
} from '../../support/requests/transaction-requests.js'
import type { Script } from '../script.js'
import {
  AckType,
  beginShare,
  configureGroup,
  createShared,
  FEW_COORDINATORS,
  loadShare,
  Mode,
  type Part,
  prepareShares,
  REDELIVERY_WAIT,
  SHORT_WAIT,
  ShareSessionMember,
} from '../share-requests.js'

const { ACCEPT, RELEASE } = AckType
const DAY_MS = 86_400_000
/** The group's policy says where it begins. */
const NO_START = -1

/** What share groups get of logs: where they begin, and what isn't a record like others. */
export const shareLogs: Script = {
  name: 'share-logs',
  config: { ...WITHOUT_RETENTION, ...FEW_COORDINATORS, 'log.cleaner.backoff.ms': '100' },
  async run(t) {
    await prepareShares(t)
    await prepareTransactions(t)
    await compressed(t)
    await compacted(t)
    await transactions(t)
    await beginnings(t)
    await deletedRecords(t)
    await fullPartitions(t)
  },
}

/** Takes what there is and accepts it, until there is no more. */
async function readAll(
  t: Session,
  groupId: string,
  parts: readonly Part[],
  more: object = {},
): Promise<void> {
  const a = new ShareSessionMember(t, groupId, 'a')
  for (let turn = 1; turn < 20; turn++) {
    const asked = turn === 1 ? parts : []
    const { responses } = await a.fetch(`${groupId}, turn ${turn}`, asked, {
      ...(turn === 1 ? REDELIVERY_WAIT : SHORT_WAIT),
      ...more,
    })
    const acquired = responses[0]?.partitions[0]?.acquiredRecords ?? []
    if (acquired.length === 0) return
    const said = acquired.map(({ firstOffset, lastOffset }: Record<string, number>) => [
      firstOffset,
      lastOffset,
      ACCEPT,
    ])
    await a.acknowledge(`${groupId}, done ${turn}`, [{ ...parts[0]!, said }])
  }
}

/** Five records, as fixed bytes: the responses contain the batch, and LZ4 encoders differ in their output. */
const LZ4_BATCH =
  '00000000000000000000008bffffffff021008f3510003000000040000018bcfe568000000018bcfe56804ff' +
  'ffffffffffffffffffffffffff0000000504224d186040824b0000009f74000000046b30643001001eaf0074' +
  '000202046b31643101001eaf0074000404046b32643201001eaf0074000606046b33643301001eaf00740008' +
  '08046b34643401001a50343434340000000000'

async function compressed(t: Session): Promise<void> {
  const topicId = await createShared(t, 'compressed')
  const values = Array.from({ length: 5 }, (_, at) => `${at}`.repeat(50))
  await produceTo(t, 'compressed', batchOf(values, { compression: CompressionType.GZIP }))
  await produceTo(t, 'compressed', Buffer.from(LZ4_BATCH, 'hex'))
  for (const [name, shareAcquireMode] of Object.entries(Mode)) {
    const groupId = `compressed-${name}`
    await beginShare(t, groupId, topicId)
    await readAll(t, groupId, [{ topicId }], { maxRecords: 3, shareAcquireMode })
  }
}

/** Batches with holes, and holes where batches were. */
async function compacted(t: Session): Promise<void> {
  const topicId = await createShared(t, 'compacted', 1, {
    'cleanup.policy': 'compact',
    'min.cleanable.dirty.ratio': '0.01',
    'internal.segment.bytes': '300',
  })
  const early = ['early-1', 'early-2']
  for (const groupId of early) {
    await beginShare(t, groupId, topicId)
    await loadShare(t, groupId, topicId, 1)
  }
  // The keys k0 to k4, then some of them again.
  await produceTo(t, 'compacted', batchOf(['a', 'b', 'c', 'd', 'e']))
  await produceTo(t, 'compacted', batchOf(['f', 'g', 'h', 'i']))
  const before = new ShareSessionMember(t, early[0]!, 'a')
  await before.fetch('before it is compacted', [{ topicId }])
  await before.acknowledge('gives some back', [{ topicId, said: [[0, 2, RELEASE]] }])
  for (const value of ['j', 'k']) await produceTo(t, 'compacted', batchOf([value, value]))
  await produceTo(t, 'compacted', batchOf(['x'.repeat(150)]))
  const from = (fetchOffset: number) =>
    fetchBody(17, { topicId }, [{ fetchOffset }], { maxBytes: 1e6 })
  // The records from 9 on are the last whose keys come again.
  await t.requestUnrecorded(ApiKey.Fetch, 17, from(9), {
    until: ({ responses }) => responses[0].partitions[0].records.readBigInt64BE(0) > 9n,
  })
  await t.request('what is left', ApiKey.Fetch, 17, from(0))
  await before.fetch('what is left of them')
  await readAll(t, early[1]!, [{ topicId }])
  for (const [name, shareAcquireMode] of Object.entries(Mode)) {
    const groupId = `compacted-${name}`
    await beginShare(t, groupId, topicId)
    await readAll(t, groupId, [{ topicId }], { maxRecords: 2, shareAcquireMode })
  }
}

/** Records of transactions, and their markers, for both levels of isolation. */
async function transactions(t: Session): Promise<void> {
  const topicId = await createShared(t, 'transactions')
  const levels = ['read_committed', 'read_uncommitted']
  for (const level of levels) {
    await configureGroup(t, level, { 'share.isolation.level': level })
    await beginShare(t, level, topicId)
    await loadShare(t, level, topicId, 1)
  }
  const added = [{ name: 'transactions', partitions: [0] }]
  await produceTo(t, 'transactions', batchOf(['plain']))
  for (const [index, isCommitted] of [true, false, true].entries()) {
    const producer = await initProducer(t, `producer-${index}`)
    await addQuietly(t, producer, added)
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
        await early.fetch(`${level}, while one is open`, [{ topicId }])
        await early.leave('gives all back')
      }
    }
    await endQuietly(t, producer, isCommitted)
  }
  for (const level of levels) await readAll(t, level, [{ topicId }])
}

/** Where groups begin that have read nothing. */
async function beginnings(t: Session): Promise<void> {
  const topicId = await createShared(t, 'beginnings')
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
    await beginShare(t, label, topicId, 1, NO_START)
    const isAtEnd = label === 'latest' || label === 'a second ago'
    if (isAtEnd) await loadShare(t, label, topicId, 1)
    await new ShareSessionMember(t, label, 'a').fetch(
      label,
      [{ topicId }],
      label === 'latest' ? SHORT_WAIT : REDELIVERY_WAIT,
    )
  }
  await beginShare(t, 'no policy', topicId, 1, NO_START)
  await loadShare(t, 'no policy', topicId, 1)
  await new ShareSessionMember(t, 'no policy', 'a').fetch('no policy', [{ topicId }], SHORT_WAIT)
  await beginShare(t, 'too far', topicId, 1, 100)
  await new ShareSessionMember(t, 'too far', 'a').fetch(
    'begins after the end',
    [{ topicId }],
    REDELIVERY_WAIT,
  )
}

/** The log's start moves on while records are with members. */
async function deletedRecords(t: Session): Promise<void> {
  const topicId = await createShared(t, 'deleted')
  await beginShare(t, 'deleted', topicId)
  for (let i = 0; i < 6; i++) await produceTo(t, 'deleted', batchOf([`${i}.0`, `${i}.1`]))
  const deleteUpTo = (offset: number) => {
    const topics = [{ name: 'deleted', partitions: [{ partitionIndex: 0, offset }] }]
    return t.requestUnrecorded(ApiKey.DeleteRecords, 2, { topics, timeoutMs: 10_000 })
  }
  const a = new ShareSessionMember(t, 'deleted', 'a')
  await a.fetch('two batches', [{ topicId }], { maxRecords: 4 })
  await a.acknowledge('gives one back', [{ topicId, said: [[1, 1, RELEASE]] }])
  await deleteUpTo(3)
  await a.fetch('what it gave back is gone', [], SHORT_WAIT)
  await a.fetch('the next', [], { maxRecords: 2 })
  await a.acknowledge('what is gone', [{ topicId, said: [[0, 2, ACCEPT]] }])
  await a.acknowledge('what is there', [{ topicId, said: [[3, 5, ACCEPT]] }])
  await deleteUpTo(8)
  await a.fetch('moved past the end', [], SHORT_WAIT)
  await a.fetch('the last ones', [])
  await a.acknowledge('all', [{ topicId, said: [[8, 11, ACCEPT]] }])
}

/** A partition of which as many records are with members as may be. */
async function fullPartitions(t: Session): Promise<void> {
  const topicId = await createShared(t, 'full')
  await configureGroup(t, 'full', { 'share.partition.max.record.locks': '100' })
  await beginShare(t, 'full', topicId)
  const values = Array.from({ length: 40 }, (_, at) => `${at}`)
  for (let i = 0; i < 4; i++) await produceTo(t, 'full', batchOf(values))
  const a = new ShareSessionMember(t, 'full', 'a')
  await a.fetch('all that may be', [{ topicId }])
  await a.fetch('no more', [], SHORT_WAIT)
  await a.acknowledge('one in between', [{ topicId, said: [[50, 50, ACCEPT]] }])
  await a.fetch('still no more', [], SHORT_WAIT)
  await a.acknowledge('one is back', [{ topicId, said: [[60, 60, RELEASE]] }])
  await a.fetch('that one')
  await a.acknowledge('the first', [{ topicId, said: [[0, 49, ACCEPT]] }])
  await a.fetch('the rest')
}
