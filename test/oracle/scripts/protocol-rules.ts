import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { encodeRequestFrame } from '../../../src/protocol/codec/headers.ts'
import {
  CompressionType,
  setMaxTimestamp,
  TimestampType,
} from '../../../src/protocol/records/batch.ts'
import { FetchRequest } from '../../../src/protocol/schema/fetch.ts'
import { MetadataRequest } from '../../../src/protocol/schema/metadata.ts'
import { fetchBody } from '../../support/requests/fetch-requests.ts'
import {
  batchOf,
  createTopic,
  prepareEveryGroup,
  prepareTransactions,
  produceTo,
  RECORD_TIMESTAMP_MS,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.ts'
import { joinBody, PROTOCOL_METADATA, syncBody } from '../../support/requests/group-requests.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import {
  initProducer,
  produceBody,
  transactionalBatch,
} from '../../support/requests/transaction-requests.ts'
import type { Script } from '../support/script.ts'

const MAX_SEQUENCE = 2 ** 31 - 1
const NO_MEMBER = { memberId: '', generationId: -1 }
const RESPONSE_TIMEOUT_MS = 15_000

/** The statements in `src/tools/protocol-reference/rules` that no other script shows. */
export const protocolRules: Script = {
  name: 'protocol-rules',
  config: {
    ...WITHOUT_RETENTION,
    'log.cleaner.backoff.ms': '50',
    'offsets.retention.check.interval.ms': '200',
    'group.min.session.timeout.ms': '100',
  },
  async run(t) {
    await createTopic(t, 'a')
    await framing(t)
    await pipelining(t)
    await sequenceOverflow(t)
    await storedBatches(t)
    await recordFields(t)
    await compaction(t)
    await coordinators(t)
    await firstTransactionalSequence(t)
    await offsetRemoval(t)
    await rebalance(t)
    await timeouts(t)
    await throttling(t)
  },
}

const bodyFor = (name: string, records: Buffer): object =>
  produceBody(11, { name, topicId: '' }, records)

function produce(t: Session, label: string, name: string, records: Buffer): Promise<Body> {
  return t.request(label, ApiKey.Produce, 11, bodyFor(name, records))
}

/** Records values that are derived from responses. */
function recordFacts(t: Session, label: string, body: Body): void {
  t.record(label, { kind: 'response', body, bytes: Buffer.alloc(0) })
}

async function framing(t: Session): Promise<void> {
  // The header of Metadata v1, with correlation id 7 and a null client id.
  const header = '0003 0001 00000007 ffff'
  for (const [label, hex] of Object.entries({
    'a first request without ApiVersions or a client id': `0000000e ${header} 00000000`,
    'bytes after the body': `00000010 ${header} 00000000 abcd`,
    'a truncated body [CLOSED]': `0000000c ${header} 0000`,
    'an unknown API key [CLOSED]': '0000000a 7fff 0000 00000007 ffff',
    'a negative size [CLOSED]': 'ffffffff',
    'a size above the limit [CLOSED]': '06400001',
    'an unknown tag': '00000012 0003 000c 00000007 ffff 00 01 00 00 01 63 01 ff',
  })) {
    const connection = t.connection(label)
    await connection.write(Buffer.from(hex.replaceAll(' ', ''), 'hex'))
    const response = await connection.readFrame(RESPONSE_TIMEOUT_MS)
    if (Buffer.isBuffer(response)) recordFacts(t, label, { correlationId: response.readInt32BE(0) })
    else t.record(label, response)
  }
}

async function pipelining(t: Session): Promise<void> {
  const header = (correlationId: number) => ({ correlationId, clientId: 'oracle' })
  const longPoll = fetchBody(12, { topic: 'a' }, [{}], { maxWaitMs: 100 })
  const frames = [
    encodeRequestFrame(FetchRequest, 12, header(9), longPoll as FetchRequest),
    encodeRequestFrame(MetadataRequest, 1, header(-3), { topics: [] }),
    encodeRequestFrame(MetadataRequest, 1, header(-3), { topics: [] }),
  ]
  const connection = t.connection('pipelined')
  await connection.write(Buffer.concat(frames.flat()))
  const correlationIds: number[] = []
  while (correlationIds.length < frames.length) {
    const response = (await connection.readFrame(RESPONSE_TIMEOUT_MS)) as Buffer
    correlationIds.push(response.readInt32BE(0))
  }
  recordFacts(t, 'requests behind a long poll', { correlationIds })
}

async function sequenceOverflow(t: Session): Promise<void> {
  await createTopic(t, 'sequences')
  await produceTo(t, 'sequences', batchOf(['plain']))
  const send = (label: string, producerId: number, baseSequence: number) =>
    produce(
      t,
      label,
      'sequences',
      batchOf(['a', 'b'], { producerId, producerEpoch: 0, baseSequence }),
    )
  await send('up to the largest sequence [NONE]', 5001, MAX_SEQUENCE - 1)
  await send('a signed overflow [INVALID_RECORD]', 5001, -MAX_SEQUENCE - 1)
  await send('1 after the largest sequence [OUT_OF_ORDER_SEQUENCE_NUMBER]', 5001, 1)
  await send('0 after the largest sequence [NONE]', 5001, 0)
  await send('an overflow within a batch [NONE]', 5002, MAX_SEQUENCE)
  await send('1 after that batch [NONE]', 5002, 1)
}

async function storedBatches(t: Session): Promise<void> {
  await produce(t, 'a missing topic [UNKNOWN_TOPIC_OR_PARTITION]', 'missing', batchOf(['a']))
  await createTopic(t, 'small', 1, { 'max.message.bytes': '200' })
  const values = ['x'.repeat(100), 'x'.repeat(100)]
  await produce(t, 'small records in a large batch [MESSAGE_TOO_LARGE]', 'small', batchOf(values))
  await produce(
    t,
    'the same batch compressed [NONE]',
    'small',
    batchOf(values, { compression: CompressionType.GZIP }),
  )
  await t.request(
    'a topic that only Produce has named [UNKNOWN_TOPIC_OR_PARTITION]',
    ApiKey.Metadata,
    12,
    { topics: [{ name: 'missing' }], allowAutoTopicCreation: false },
  )
}

async function recordFields(t: Session): Promise<void> {
  await createTopic(t, 'fields')
  const empty = Buffer.alloc(0)
  const headers = [
    { key: 'h', value: null },
    { key: 'h', value: empty },
  ]
  const records = [
    { key: null, value: empty, headers, timestamp: RECORD_TIMESTAMP_MS },
    { key: empty, value: null, timestamp: RECORD_TIMESTAMP_MS - 1 },
  ]
  const batch = batchOf([], { records, partitionLeaderEpoch: 77 })
  setMaxTimestamp(batch, 0, TimestampType.CREATE_TIME, -1)
  await produceTo(t, 'fields', batch)
  await t.request(
    'a batch with unusual fields',
    ApiKey.Fetch,
    12,
    fetchBody(12, { topic: 'fields' }, [{}]),
  )
}

/** Writes the keys k0 k1 | k0 k1 | k0 k1 | k1 k2, of which only the second batch has a producer id. */
async function compaction(t: Session): Promise<void> {
  const topic = 'compacted'
  await createTopic(t, topic, 1, {
    'cleanup.policy': 'compact',
    'min.cleanable.dirty.ratio': '0',
    'internal.segment.bytes': '400',
  })
  const withKeys = (...keys: string[]): Buffer =>
    batchOf([], {
      records: keys.map((key) => ({ key: Buffer.from(key), value: Buffer.from('v') })),
      timestamp: RECORD_TIMESTAMP_MS,
    })
  await produceTo(t, topic, withKeys('k0', 'k1'))
  await produceTo(
    t,
    topic,
    batchOf(['a', 'b'], { producerId: 5003, producerEpoch: 0, baseSequence: 0 }),
  )
  await produceTo(t, topic, withKeys('k0', 'k1'))
  await produceTo(t, topic, withKeys('k1', 'k2'))
  // This batch starts a new segment, so that the first can be compacted.
  await produceTo(t, topic, withKeys('x'.repeat(200)))
  await t.request('a compacted log', ApiKey.Fetch, 12, fetchBody(12, { topic }, [{}]), {
    until: ({ responses }) => responses[0].partitions[0].records.readBigInt64BE(0) > 0n,
  })
  await t.request(
    'a removed last record',
    ApiKey.Fetch,
    12,
    fetchBody(12, { topic }, [{ fetchOffset: 5, partitionMaxBytes: 1 }]),
  )
}

/** Finds the partition of the internal topic that grows when an id is used. */
async function coordinators(t: Session): Promise<void> {
  await prepareEveryGroup(t)
  await prepareTransactions(t)
  const partitions = Array.from({ length: 50 }, (_, partitionIndex) => ({
    partitionIndex,
    timestamp: -1n,
  }))
  const usedPartitions = async (name: string): Promise<number[]> => {
    const { topics } = await t.requestUnrecorded(ApiKey.ListOffsets, 1, {
      replicaId: -1,
      topics: [{ name, partitions }],
    })
    return topics[0].partitions
      .filter(({ offset }: Body) => offset > 0)
      .map(({ partitionIndex }: Body) => partitionIndex)
  }
  const addedBy = async (name: string, write: () => Promise<unknown>): Promise<number[]> => {
    const before = await usedPartitions(name)
    await write()
    return (await usedPartitions(name)).filter((each) => !before.includes(each))
  }
  // The hash codes are negative, positive, the smallest int32, and that of a surrogate pair.
  for (const id of ['billing', 'audit', 'polygenelubricants', '🎉']) {
    const groups = await addedBy('__consumer_offsets', () =>
      t.requestUnrecorded(ApiKey.OffsetCommit, 8, commitBody(id, NO_MEMBER)),
    )
    const transactions = await addedBy('__transaction_state', () => initProducer(t, id))
    recordFacts(t, `the partitions of ${id}`, { groups, transactions })
  }
}

async function firstTransactionalSequence(t: Session): Promise<void> {
  const transactionalId = 'first-sequence'
  const batch = transactionalBatch(await initProducer(t, transactionalId), 5)
  const body = produceBody(12, { name: 'sequences', topicId: '' }, batch, { transactionalId })
  await t.request(
    'a first transactional sequence above 0 [OUT_OF_ORDER_SEQUENCE_NUMBER]',
    ApiKey.Produce,
    12,
    body,
  )
}

async function offsetRemoval(t: Session): Promise<void> {
  const awaitRemoval = (label: string, groupId: string) =>
    t.request(
      label,
      ApiKey.OffsetFetch,
      7,
      { groupId, topics: null },
      { until: ({ topics }) => topics.length === 0 },
    )
  await t.request('a short retention [NONE]', ApiKey.OffsetCommit, 4, {
    ...commitBody('expiring', NO_MEMBER),
    retentionTimeMs: 1,
  })
  await awaitRemoval('after the retention', 'expiring')
  await t.request(
    'after its last offset has expired',
    ApiKey.DescribeGroups,
    5,
    { groups: ['expiring'] },
    { until: ({ groups }) => groups[0].groupState === 'Dead' },
  )
  await createTopic(t, 'deleted')
  await t.request(
    'before the topic is deleted [NONE]',
    ApiKey.OffsetCommit,
    8,
    commitBody('reader', NO_MEMBER, 'deleted'),
  )
  await t.requestUnrecorded(ApiKey.DeleteTopics, 5, { topicNames: ['deleted'], timeoutMs: 10_000 })
  await awaitRemoval('after the topic is deleted', 'reader')
}

function commitBody(groupId: string, { memberId, generationId }: Body, name = 'a'): object {
  const topics = [{ name, partitions: [{ partitionIndex: 0, committedOffset: 1n }] }]
  return { groupId, memberId, generationIdOrMemberEpoch: generationId, topics }
}

async function joinAlone(t: Session, groupId: string, more: object = {}): Promise<Body> {
  const joined = await t.requestUnrecorded(ApiKey.JoinGroup, 3, joinBody(groupId, more))
  await t.requestUnrecorded(ApiKey.SyncGroup, 3, syncBody(groupId, joined))
  return { groupId, memberId: joined.memberId, generationId: joined.generationId }
}

async function rebalance(t: Session): Promise<void> {
  const groupId = 'rebalancing'
  const first = await joinAlone(t, groupId)
  const protocols = [{ name: 'roundrobin', metadata: PROTOCOL_METADATA }]
  const joining = t.requestUnrecorded(ApiKey.JoinGroup, 3, joinBody(groupId, { protocols }), {
    on: 'second',
  })
  await t.request('while a member joins [REBALANCE_IN_PROGRESS]', ApiKey.Heartbeat, 3, first, {
    until: ({ errorCode }) => errorCode !== 0,
  })
  await t.request('before rejoining [NONE]', ApiKey.OffsetCommit, 8, commitBody(groupId, first))
  const leader = await t.requestUnrecorded(
    ApiKey.JoinGroup,
    3,
    joinBody(groupId, { memberId: first.memberId }),
  )
  const follower = await joining
  recordFacts(t, 'the second generation', {
    protocolName: leader.protocolName,
    memberCounts: [leader.members.length, follower.members.length],
  })
  await t.requestUnrecorded(ApiKey.SyncGroup, 3, syncBody(groupId, leader))
  await t.request(
    'a member that the leader omitted [NONE]',
    ApiKey.SyncGroup,
    3,
    syncBody(groupId, follower, { assignments: [] }),
  )
  await t.request(
    "another member's partition [NONE]",
    ApiKey.OffsetCommit,
    8,
    commitBody(groupId, follower),
  )
}

async function timeouts(t: Session): Promise<void> {
  const short = { rebalanceTimeoutMs: 200 }
  const late = await joinAlone(t, 'late', short)
  await joinAlone(t, 'late', short)
  await t.request('after the rebalance timeout [UNKNOWN_MEMBER_ID]', ApiKey.Heartbeat, 3, late)
  const silent = await joinAlone(t, 'silent', { sessionTimeoutMs: 200 })
  await t.requestUnrecorded(
    ApiKey.DescribeGroups,
    5,
    { groups: ['silent'] },
    { until: ({ groups }) => groups[0].members.length === 0 },
  )
  await t.request('after the session timeout [UNKNOWN_MEMBER_ID]', ApiKey.Heartbeat, 3, silent)
}

/** Exceeds the quotas so far that the throttle time outlasts the test, although the responses arrive. */
async function throttling(t: Session): Promise<void> {
  const clientId = 'throttled'
  await createTopic(t, 'throttled')
  await t.requestUnrecorded(ApiKey.AlterClientQuotas, 1, {
    entries: [
      {
        entity: [{ entityType: 'client-id', entityName: clientId }],
        ops: ['producer_byte_rate', 'consumer_byte_rate'].map((key) => ({
          key,
          value: 10,
          remove: false,
        })),
      },
    ],
  })
  const options = {
    clientId,
    until: ({ throttleTimeMs }: Body) => throttleTimeMs > RESPONSE_TIMEOUT_MS,
  }
  const body = bodyFor('throttled', batchOf(['x'.repeat(1000)]))
  const { responses } = await t.requestUnrecorded(ApiKey.Produce, 11, body, {
    ...options,
    on: 'producer',
  })
  recordFacts(t, 'a throttled write [NONE]', {
    errorCode: responses[0].partitionResponses[0].errorCode,
  })
  await t.request(
    'while throttled [SILENCE]',
    ApiKey.Metadata,
    1,
    { topics: [] },
    { on: 'producer', timeoutMs: 200 },
  )
  await t.request(
    'a throttled read [NONE]',
    ApiKey.Fetch,
    12,
    fetchBody(12, { topic: 'throttled' }, [{}]),
    { ...options, on: 'consumer' },
  )
}
