import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { CompressionType } from '../../../src/protocol/records/batch.ts'
import {
  describeConsumers,
  IMMEDIATE_ASSIGNMENT,
  LEAVE_STATIC,
  Member,
} from '../../support/requests/consumer-requests.ts'
import {
  batchOf,
  createTopic,
  prepareEveryGroup,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import type { Script } from '../support/script.ts'
import { createShareTopic, FEW_COORDINATORS, prepareShares } from '../support/share-requests.ts'

const GROUP = 32
const GROUP_CONFIGS = [
  ['consumer.session.timeout.ms', '1'],
  ['streams.num.standby.replicas', '3'],
  ['streams.num.warmup.replicas', '21'],
  ['streams.num.warmup.replicas', '3'],
  ['streams.task.offset.interval.ms', '1'],
  ['streams.rack.aware.assignment.tags', 'a, a'],
  ['streams.rack.aware.assignment.tags', 'a,,b'],
  ['streams.rack.aware.assignment.tags', 'a, b'],
  ['streams.assignor.name', 'other'],
  ['streams.assignor.name', 'sticky'],
  ['errors.deadletterqueue.topic.name', '__dead'],
  ['errors.deadletterqueue.topic.name', 'dead'],
] as const

/** Limits on records, partitions, group configs and members, and what happens when a topic or group grows. */
export const limits: Script = {
  name: 'limits',
  config: {
    ...WITHOUT_RETENTION,
    ...IMMEDIATE_ASSIGNMENT,
    ...FEW_COORDINATORS,
    'group.consumer.max.size': '2',
    'group.share.assignment.interval.ms': '0',
  },
  async run(t) {
    await prepareEveryGroup(t)
    await prepareShares(t)
    await recordSizes(t)
    await groupConfigs(t)
    await fullGroup(t)
    await addedPartitions(t)
    const topics = ['small', 'grows', 'unknown'].map((name) => ({
      name,
      count: 6000,
      assignments: null,
    }))
    await t.request(
      'too many [POLICY_VIOLATION]',
      ApiKey.CreatePartitions,
      3,
      { topics, timeoutMs: 10_000, validateOnly: true },
      { unordered: true },
    )
  },
}

async function recordSizes(t: Session): Promise<void> {
  await createTopic(t, 'small', 1, { 'max.decompressed.message.bytes': '100' })
  for (const compression of [CompressionType.NONE, CompressionType.GZIP]) {
    // A value of 91 bytes makes a record of 100. The limit applies only to compressed batches.
    for (const size of [80, 91, 92, 9000]) {
      const records = batchOf(['x'.repeat(80), 'x'.repeat(size)], { compression })
      const topicData = [{ name: 'small', partitionData: [{ index: 0, records }] }]
      const expected = compression === CompressionType.GZIP && size > 91 ? 'INVALID_RECORD' : 'NONE'
      await t.request(`${size} bytes, codec ${compression} [${expected}]`, ApiKey.Produce, 12, {
        acks: -1,
        timeoutMs: 10_000,
        topicData,
      })
    }
  }
}

async function groupConfigs(t: Session): Promise<void> {
  const resource = { resourceType: GROUP, resourceName: 'configured' }
  for (const [name, value] of GROUP_CONFIGS) {
    const resources = [{ ...resource, configs: [{ name, configOperation: 0, value }] }]
    await t.request(`${name}=${value}`, ApiKey.IncrementalAlterConfigs, 1, {
      resources,
      validateOnly: false,
    })
  }
  const body = { resources: [{ ...resource, configurationKeys: null }], includeSynonyms: true }
  await t.request('configured', ApiKey.DescribeConfigs, 4, body, {
    until: ({ results }) => results[0].configs.some(({ value }: Body) => value === 'dead'),
  })
}

async function fullGroup(t: Session): Promise<void> {
  const member = (memberId: string, instanceId: string) =>
    new Member(t, 'full', memberId, { instanceId, subscribedTopicNames: ['small'] })
  const [a, b] = [member('a', 'one'), member('b', 'two')]
  await a.join('joins')
  await b.join('joins')
  await member('c', 'three').join('exceeds the group size [GROUP_MAX_SIZE_REACHED]')
  await b.leave('pauses', LEAVE_STATIC)
  await member('b2', 'two').join('replaces a static member [NONE]')
  await a.heartbeat('requests the default assignor', { serverAssignor: 'uniform' })
  await a.heartbeat('requests another assignor', { serverAssignor: 'range' })
  await describeConsumers(t, 'full', 'full')
}

/** A share group reads new partitions of a known topic from their start. */
async function addedPartitions(t: Session): Promise<void> {
  const topicId = await createShareTopic(t, 'grows')
  const heartbeat = {
    groupId: 'growing',
    memberId: 'a',
    memberEpoch: 0,
    subscribedTopicNames: ['grows'],
  }
  const awaitAssignment = (count: number) =>
    t.requestUnrecorded(ApiKey.ShareGroupHeartbeat, 1, heartbeat, {
      until: ({ assignment }) => assignment?.topicPartitions[0]?.partitions.length === count,
    })
  await awaitAssignment(1)
  const grown = [{ name: 'grows', count: 2, assignments: null }]
  await t.requestUnrecorded(ApiKey.CreatePartitions, 3, {
    topics: grown,
    timeoutMs: 10_000,
    validateOnly: false,
  })
  await awaitAssignment(2)
  const topics = [
    { topicId, partitions: [0, 1].map((partition) => ({ partition, leaderEpoch: 0 })) },
  ]
  const { results } = await t.requestUnrecorded(ApiKey.ReadShareGroupStateSummary, 1, {
    groupId: 'growing',
    topics,
  })
  const starts = results[0].partitions.map(({ partition, startOffset }: Body) => ({
    partition,
    startOffset,
  }))
  t.record(
    'start offsets',
    { kind: 'response', body: { starts }, bytes: Buffer.alloc(0) },
    { unordered: true },
  )
}
