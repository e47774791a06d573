import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { HEADER_SIZE, updateChecksum } from '../../../src/protocol/records/batch.ts'
import {
  batchOf,
  createTopic,
  ONE_SEGMENT,
  prepareEveryGroup,
  prepareTransactions,
  produceTo,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import {
  addPartitions,
  awaitCompleted,
  endTransaction,
  initProducer,
  transactionalBatch,
} from '../../support/requests/transaction-requests.ts'
import type { Script } from '../support/script.ts'
import {
  AckType,
  awaitShareLoaded,
  createShareTopic,
  FEW_COORDINATORS,
  initializeShareState,
  prepareShares,
  REDELIVERY_WAIT,
  RENEWAL,
  SHORT_WAIT,
  ShareSessionMember,
} from '../support/share-requests.ts'

const { ACCEPT, GAP, RENEW } = AckType
const REPEATED = { deviation: 'repeated-entries' }

/** The mistakes that the authors of new producers and share consumers make. */
export const clientMistakes: Script = {
  name: 'client-mistakes',
  config: { ...WITHOUT_RETENTION, ...FEW_COORDINATORS, 'group.share.assignment.interval.ms': '0' },
  async run(t) {
    await prepareEveryGroup(t)
    await prepareTransactions(t)
    await prepareShares(t)
    await wrongOffsetDeltas(t)
    await repeatedProduceEntry(t)
    await acknowledgements(t)
    await repeatedAcknowledgementEntry(t)
    await markers(t)
    await membership(t)
  },
}

function fetchAll(t: Session, label: string, topic: string, options = {}): Promise<Body> {
  const topics = [
    { topic, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 10_000 }] },
  ]
  return t.request(label, ApiKey.Fetch, 12, { topics, forgottenTopicsData: [] }, options)
}

const produceBody = (name: string, ...batches: Buffer[]): object => ({
  acks: -1,
  timeoutMs: 10_000,
  topicData: [{ name, partitionData: batches.map((records) => ({ index: 0, records })) }],
})

async function wrongOffsetDeltas(t: Session): Promise<void> {
  await createTopic(t, 'deltas')
  for (const delta of [0, 5, -1]) {
    const batch = batchOf(['a', 'b'])
    // Every varint here has one byte. The delta follows the length, the attributes and the timestamp.
    const second = HEADER_SIZE + 1 + batch[HEADER_SIZE]! / 2
    batch[second + 3] = (delta << 1) ^ (delta >> 31)
    updateChecksum(batch, 0)
    const label = `an uncompressed second record with the offset delta ${delta} [NONE]`
    await t.request(label, ApiKey.Produce, 11, produceBody('deltas', batch))
  }
  await fetchAll(t, 'the wrong deltas are stored', 'deltas')
}

async function repeatedProduceEntry(t: Session): Promise<void> {
  await createTopic(t, 'repeated')
  const body = produceBody('repeated', batchOf(['first']), batchOf(['last']))
  await t.request('two entries for a partition [NONE]', ApiKey.Produce, 11, body, REPEATED)
  await fetchAll(t, 'after two entries', 'repeated', REPEATED)
}

/** Creates a topic and a loaded share partition of the same name. */
async function loadedTopic(t: Session, name: string): Promise<string> {
  const topicId = await createShareTopic(t, name, 1, ONE_SEGMENT)
  await initializeShareState(t, name, topicId)
  await awaitShareLoaded(t, name, topicId, 1)
  return topicId
}

async function acknowledgements(t: Session): Promise<void> {
  const topicId = await loadedTopic(t, 'acks')
  await produceTo(t, 'acks', batchOf(['a', 'b', 'c', 'd']))
  const a = new ShareSessionMember(t, 'acks', 'a')
  await a.fetch('acquires four records', [{ topicId }])
  const renewal = [{ topicId, acks: [[0, 3, RENEW]] }]
  await a.fetch('renews and fetches [INVALID_REQUEST]', renewal, { isRenewAck: true })
  await a.fetch('only renews [NONE]', renewal, RENEWAL)
  const overlapping = [
    {
      topicId,
      acks: [
        [0, 2, ACCEPT],
        [2, 3, ACCEPT],
      ],
    },
  ]
  await a.acknowledge('ranges that share an offset [INVALID_RECORD_STATE]', overlapping)
  await a.acknowledge('an exclusive end [INVALID_REQUEST]', [{ topicId, acks: [[0, 4, ACCEPT]] }])
  a.epoch = 0
  await a.fetch('opens another session', [{ topicId }], SHORT_WAIT)
  await a.acknowledge('a record of the previous session [NONE]', [
    { topicId, acks: [[0, 0, ACCEPT]] },
  ])
  await a.acknowledge('a record as a gap [NONE]', [{ topicId, acks: [[1, 1, GAP]] }])
  t.connection('acks a').close()
  const b = new ShareSessionMember(t, 'acks', 'b')
  await b.fetch('after the connection of a has closed', [{ topicId }], REDELIVERY_WAIT)
  await a.fetch('on a new connection [SHARE_SESSION_NOT_FOUND]', [], SHORT_WAIT)
}

async function repeatedAcknowledgementEntry(t: Session): Promise<void> {
  const topicId = await loadedTopic(t, 'entries')
  await produceTo(t, 'entries', batchOf(['a', 'b', 'c']))
  const a = new ShareSessionMember(t, 'entries', 'a')
  await a.fetch('acquires three records', [{ topicId }])
  const entries = [0, 1].map((offset) => ({ topicId, acks: [[offset, offset, ACCEPT]] }))
  await a.acknowledge('an entry for each record [NONE]', entries, {}, REPEATED)
  await a.leave('closes its session')
  const b = new ShareSessionMember(t, 'entries', 'b')
  await b.fetch('the records that remain', [{ topicId }], REDELIVERY_WAIT, REPEATED)
}

async function markers(t: Session): Promise<void> {
  const topicId = await loadedTopic(t, 'markers')
  const producer = await initProducer(t, 'markers')
  await addPartitions(t, producer, [{ name: 'markers', partitions: [0] }])
  await produceTo(t, 'markers', transactionalBatch(producer, 0), 0, 'markers')
  await endTransaction(t, producer, true)
  await awaitCompleted(t, 'markers')
  const a = new ShareSessionMember(t, 'markers', 'a')
  await a.fetch('two records and a marker', [{ topicId }])
  await a.acknowledge('the marker as a gap [NONE]', [
    { topicId, acks: [[0, 2, ACCEPT, ACCEPT, GAP]] },
  ])
}

async function membership(t: Session): Promise<void> {
  const topicId = await createShareTopic(t, 'members')
  const a = new ShareSessionMember(t, 'members', 'a')
  await a.fetch('before the assignment [UNKNOWN_SERVER_ERROR]', [{ topicId }])
  const member = { groupId: 'members', memberId: 'a', subscribedTopicNames: ['members'] }
  const heartbeat = (label: string, more: object, options = {}): Promise<Body> =>
    t.request(label, ApiKey.ShareGroupHeartbeat, 1, { ...member, ...more }, options)
  await heartbeat('a member id of 37 characters [INVALID_REQUEST]', {
    memberId: 'x'.repeat(37),
    memberEpoch: 0,
  })
  const { memberEpoch } = await heartbeat('joins a new group [NONE]', { memberEpoch: 0 })
  const until = ({ assignment }: Body): boolean => assignment?.topicPartitions.length > 0
  await heartbeat('receives its assignment [NONE]', { memberEpoch }, { until })
  await produceTo(t, 'members', batchOf(['skipped']))
  await awaitShareLoaded(t, 'members', topicId, 1)
  await a.fetch('omits a partition whose only error was in the first response', [], SHORT_WAIT)
  await produceTo(t, 'members', batchOf(['delivered']))
  await a.fetch('only the later record')
  await heartbeat('leaves [NONE]', { memberEpoch: -1, subscribedTopicNames: null })
  await a.acknowledge('after leaving [NONE]', [{ topicId, acks: [[1, 1, ACCEPT]] }])
}
