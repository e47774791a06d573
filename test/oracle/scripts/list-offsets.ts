import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { CompressionType } from '../../../src/protocol/records/index.ts'
import { fetchBody } from '../../support/requests/fetch-requests.ts'
import {
  batchOf,
  createTopic,
  produceTo,
  RECORD_TIMESTAMP_MS,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.ts'
import type { Session } from '../../support/requests/session.ts'
import { type Script, topicName, versionsOf } from '../support/script.ts'

/** ListOffsets, OffsetForLeaderEpoch, DeleteRecords and DescribeLogDirs. */
export const listOffsets: Script = {
  name: 'list-offsets',
  config: WITHOUT_RETENTION,
  async run(t) {
    for (const version of versionsOf(ApiKey.ListOffsets)) await listOffsetsOf(t, version)
    for (const version of versionsOf(ApiKey.OffsetForLeaderEpoch)) await epochs(t, version)
    for (const version of versionsOf(ApiKey.DeleteRecords)) await deleteRecords(t, version)
    for (const version of versionsOf(ApiKey.DescribeLogDirs)) await logDirs(t, version)
    await unorderedTimestamps(t)
  },
}

async function listOffsetsOf(t: Session, version: number): Promise<void> {
  const name = topicName('list', version)
  await createTopic(t, name, 2)
  for (let i = 0; i < 3; i++) {
    await produceTo(
      t,
      name,
      batchOf([], {
        records: [0, 1].map((j) => ({ timestamp: RECORD_TIMESTAMP_MS + 10 * i + j })),
      }),
    )
  }
  const request = (
    label: string,
    timestamp: bigint,
    partitionIndex = 0,
    topic = name,
    more: object = {},
  ) =>
    t.request(label, ApiKey.ListOffsets, version, {
      replicaId: -1,
      topics: [{ name: topic, partitions: [{ partitionIndex, timestamp, ...more }] }],
    })
  for (let special = -1n; special >= -7n; special--) {
    await request(`timestamp ${special}`, special)
    await request(`timestamp ${special} of an empty log`, special, 1)
  }
  for (const delta of [-1, 0, 1, 2, 10, 11, 20, 21, 22]) {
    await request(`timestamp + ${delta}`, BigInt(RECORD_TIMESTAMP_MS + delta))
  }
  await request('the largest int64 timestamp', 2n ** 63n - 1n)
  await request('the smallest int64 timestamp [UNSUPPORTED_VERSION]', -(2n ** 63n))
  for (const replicaId of [-2, 0, 5]) {
    for (const timestamp of [-1n, -2n, BigInt(RECORD_TIMESTAMP_MS)]) {
      await t.request(`replica ${replicaId} at ${timestamp}`, ApiKey.ListOffsets, version, {
        replicaId,
        topics: [{ name, partitions: [{ partitionIndex: 0, timestamp }] }],
      })
    }
  }
  await request('an unknown partition [UNKNOWN_TOPIC_OR_PARTITION]', -1n, 9)
  await request('an unknown topic [UNKNOWN_TOPIC_OR_PARTITION]', -1n, 0, `${name}-no`)
  if (version >= 2) {
    await t.request('read committed, without transactions', ApiKey.ListOffsets, version, {
      replicaId: -1,
      isolationLevel: 1,
      topics: [{ name, partitions: [{ partitionIndex: 0, timestamp: -1n }] }],
    })
    await t.request('an invalid isolation level [ANY_ERROR]', ApiKey.ListOffsets, version, {
      replicaId: -1,
      isolationLevel: 2,
      topics: [
        { name, partitions: [{ partitionIndex: 0, timestamp: -1n }] },
        { name: `${name}-no`, partitions: [{ partitionIndex: 1, timestamp: -1n }] },
      ],
    })
  }
  if (version >= 4) {
    await request('the current epoch', -1n, 0, name, { currentLeaderEpoch: 0 })
    await request('a future epoch [UNKNOWN_LEADER_EPOCH]', -1n, 0, name, { currentLeaderEpoch: 3 })
    await request('a negative epoch [FENCED_LEADER_EPOCH]', -1n, 0, name, {
      currentLeaderEpoch: -7,
    })
  }
  await t.request('a duplicate entry [INVALID_REQUEST]', ApiKey.ListOffsets, version, {
    replicaId: -1,
    topics: [
      {
        name,
        partitions: [
          { partitionIndex: 0, timestamp: -1n },
          { partitionIndex: 0, timestamp: -2n },
        ],
      },
    ],
  })
}

async function epochs(t: Session, version: number): Promise<void> {
  const name = topicName('epochs', version)
  await createTopic(t, name, 2)
  await produceTo(t, name, batchOf(['one', 'two']))
  const request = (label: string, leaderEpoch: number, more: object = {}, topic = name) =>
    t.request(label, ApiKey.OffsetForLeaderEpoch, version, {
      ...(version >= 3 && { replicaId: -1 }),
      topics: [
        { topic, partitions: [{ partition: 0, currentLeaderEpoch: -1, leaderEpoch, ...more }] },
      ],
    })
  for (const epoch of [0, 1, 5, -1]) await request(`epoch ${epoch}`, epoch)
  await request('an empty log', 0, { partition: 1 })
  await request('an unknown partition [UNKNOWN_TOPIC_OR_PARTITION]', 0, { partition: 9 })
  await request('an unknown topic [UNKNOWN_TOPIC_OR_PARTITION]', 0, {}, `${name}-no`)
  await request('the right current epoch', 0, { currentLeaderEpoch: 0 })
  await request('a future current epoch [UNKNOWN_LEADER_EPOCH]', 0, { currentLeaderEpoch: 4 })
  await request('a negative current epoch [FENCED_LEADER_EPOCH]', 0, { currentLeaderEpoch: -7 })
  await request('a negative epoch', -7)
}

async function deleteRecords(t: Session, version: number): Promise<void> {
  const name = topicName('truncated', version)
  await createTopic(t, name, 1)
  await produceTo(t, name, batchOf(['one', 'two', 'three']))
  await produceTo(t, name, batchOf(['four']))
  const request = (label: string, offset: number, topic = name, partitionIndex = 0) =>
    t.request(label, ApiKey.DeleteRecords, version, {
      topics: [{ name: topic, partitions: [{ partitionIndex, offset }] }],
      timeoutMs: 10_000,
    })
  await request('up to 2', 2)
  await request('again', 2)
  await request('a lower offset', 1)
  await request('past the end [OFFSET_OUT_OF_RANGE]', 9)
  await request('negative [OFFSET_OUT_OF_RANGE]', -5)
  await request('very large [OFFSET_OUT_OF_RANGE]', Number.MAX_SAFE_INTEGER)
  await request('an unknown partition [UNKNOWN_TOPIC_OR_PARTITION]', 1, name, 7)
  await request('an unknown topic [UNKNOWN_TOPIC_OR_PARTITION]', 1, `${name}-no`)
  const fetch = (label: string, fetchOffset: number) =>
    t.request(label, ApiKey.Fetch, 12, fetchBody(12, { topic: name }, [{ fetchOffset }]))
  await fetch('already deleted [OFFSET_OUT_OF_RANGE]', 0)
  await fetch('remaining records', 2)
  await t.request('the earliest', ApiKey.ListOffsets, 7, {
    replicaId: -1,
    topics: [{ name, partitions: [{ partitionIndex: 0, timestamp: -2n }] }],
  })
  await request('all', -1)
  await request('all remaining records', -1)
  await fetch('at the end', 4)
  const list = (label: string, timestamp: bigint) =>
    t.request(label, ApiKey.ListOffsets, 7, {
      replicaId: -1,
      topics: [{ name, partitions: [{ partitionIndex: 0, timestamp }] }],
    })
  await list('max timestamp after deleting all records', -3n)
  await list('the timestamp of a deleted record', BigInt(RECORD_TIMESTAMP_MS))
  for (const policy of ['compact', 'compact,delete']) {
    const other = `${name}-${policy.replace(',', '-')}`
    await createTopic(t, other, 1, { 'cleanup.policy': policy })
    await request(`a topic with policy ${policy}`, 0, other)
  }
  await t.request('no topics', ApiKey.DeleteRecords, version, { topics: [], timeoutMs: 10_000 })
}

async function logDirs(t: Session, version: number): Promise<void> {
  const name = topicName('dirs', version)
  await createTopic(t, name, 2)
  await produceTo(t, name, batchOf(['one', 'two', 'three']))
  const request = (label: string, topics: object[]) =>
    t.request(label, ApiKey.DescribeLogDirs, version, { topics }, { unordered: true })
  await request('one topic', [{ topic: name, partitions: [0] }])
  await request('an unknown topic', [{ topic: `${name}-no`, partitions: [0] }])
  await request('an empty request', [])
  await request('no partitions', [{ topic: name, partitions: [] }])
  await request('an unknown partition', [{ topic: name, partitions: [1, 7] }])
  await request('a topic twice', [
    { topic: name, partitions: [0] },
    { topic: name, partitions: [1] },
  ])
  await t.request('all', ApiKey.DescribeLogDirs, version, { topics: null }, { unordered: true })
}

/** Timestamp lookups in logs whose timestamps are out of order. */
async function unorderedTimestamps(t: Session): Promise<void> {
  const request = async (name: string, label: string, timestamp: bigint) =>
    t.request(`${label} of ${name}`, ApiKey.ListOffsets, 11, {
      replicaId: -1,
      topics: [{ name, partitions: [{ partitionIndex: 0, timestamp }] }],
    })
  const batches = (compression: CompressionType) =>
    [
      [5, 9, 2],
      [9, 1],
      [7, 3],
      [-1, -1],
    ].map((offsets) =>
      batchOf([], {
        compression,
        records: offsets.map((offset) => ({
          value: Buffer.from('x'),
          timestamp: offset < 0 ? -1 : RECORD_TIMESTAMP_MS + offset,
        })),
      }),
    )
  const topics: [string, CompressionType, Record<string, string>][] = [
    ['unsorted', CompressionType.NONE, {}],
    ['compressed', CompressionType.GZIP, {}],
    ['recompressed', CompressionType.NONE, { 'compression.type': 'gzip' }],
  ]
  for (const [name, compression, configs] of topics) {
    await createTopic(t, name, 1, configs)
    for (const batch of batches(compression)) await produceTo(t, name, batch)
    await request(name, 'max timestamp', -3n)
    for (let delta = 0; delta <= 10; delta++)
      await request(name, `+ ${delta}`, BigInt(RECORD_TIMESTAMP_MS + delta))
    await request(name, 'timestamp 0', 0n)
  }
  await createTopic(t, 'timeless')
  await produceTo(t, 'timeless', batches(CompressionType.NONE)[3]!)
  await request('timeless', 'max timestamp', -3n)
  await request('timeless', 'timestamp 0', 0n)
}
