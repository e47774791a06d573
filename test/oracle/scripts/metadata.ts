import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { createTopic, NO_TOPIC_ID } from '../../support/requests/fixtures.ts'
import type { Body, RequestOptions, Session } from '../../support/requests/session.ts'
import { type Script, topicName, versionsOf } from '../support/script.ts'

/** Discovery requests: DescribeCluster, Metadata, DescribeTopicPartitions and FindCoordinator. */
export const metadata: Script = {
  name: 'metadata',
  async run(t) {
    for (const version of versionsOf(ApiKey.DescribeCluster)) await describeCluster(t, version)
    for (const version of versionsOf(ApiKey.Metadata)) await topicMetadata(t, version)
    await describeTopicPartitions(t)
    for (const version of versionsOf(ApiKey.FindCoordinator)) await findCoordinator(t, version)
  },
}

async function describeCluster(t: Session, version: number): Promise<void> {
  const request = (label: string, body: object) =>
    t.request(label, ApiKey.DescribeCluster, version, body)
  await request('brokers', { includeClusterAuthorizedOperations: false })
  await request('authorized operations', { includeClusterAuthorizedOperations: true })
  if (version >= 1) {
    await request('controllers [MISMATCHED_ENDPOINT_TYPE]', {
      includeClusterAuthorizedOperations: false,
      endpointType: 2,
    })
    await request('an unknown endpoint type [UNSUPPORTED_ENDPOINT_TYPE]', {
      includeClusterAuthorizedOperations: false,
      endpointType: 9,
    })
  }
  if (version >= 2) {
    await request('fenced brokers', {
      includeClusterAuthorizedOperations: false,
      includeFencedBrokers: true,
    })
  }
}

async function topicMetadata(t: Session, version: number): Promise<void> {
  const name = topicName('meta', version)
  const topicId = await createTopic(t, name, 3)
  const request = (label: string, body: object) =>
    t.request(
      label,
      ApiKey.Metadata,
      version,
      version >= 4 ? { allowAutoTopicCreation: false, ...body } : body,
      { unordered: true },
    )
  await request('a topic', { topics: [{ name }] })
  await request('a duplicate entry', { topics: [{ name }, { name }] })
  if (version >= 1) await request('no topics', { topics: [] })
  if ([0, 1, 13].includes(version)) {
    await request('all topics', { topics: version === 0 ? [] : null })
  }
  for (const bad of ['', 'a b', '..', 'x'.repeat(250)]) {
    await request(`name ${bad.slice(0, 9)} [INVALID_TOPIC_EXCEPTION]`, {
      topics: [{ name: bad }],
      ...(version >= 4 && { allowAutoTopicCreation: true }),
    })
  }
  if (version >= 4) {
    await request('an unknown topic without auto-creation [UNKNOWN_TOPIC_OR_PARTITION]', {
      topics: [{ name: `${name}-no` }],
    })
  }
  if (version >= 8) {
    await request('authorized operations of topics', {
      topics: [{ name }],
      includeTopicAuthorizedOperations: true,
    })
  }
  if (version >= 8 && version <= 10) {
    await request('authorized operations of the cluster', {
      topics: [],
      includeClusterAuthorizedOperations: true,
    })
  }
  if (version < 10) return
  await request('by id', { topics: [{ topicId, name: null }] })
  await request('by id and name', { topics: [{ topicId, name }] })
  await request('an unknown id [INVALID_REQUEST, v12+ UNKNOWN_TOPIC_ID]', {
    topics: [{ topicId: NO_TOPIC_ID, name: null }],
    allowAutoTopicCreation: false,
  })
  await request('neither id nor name [ANY_ERROR]', { topics: [{ name: null }] })
  await request('an unknown id and a name [INVALID_REQUEST, v12+ UNKNOWN_TOPIC_ID]', {
    topics: [{ topicId: NO_TOPIC_ID, name: null }, { name }, { topicId: NO_TOPIC_ID, name: null }],
    includeTopicAuthorizedOperations: true,
  })
  await request(
    'authorized operations of unknown topics [UNKNOWN_TOPIC_OR_PARTITION and INVALID_TOPIC_EXCEPTION]',
    {
      topics: [{ name: 'a b' }, { name: `${name}-no` }],
      includeTopicAuthorizedOperations: true,
    },
  )
}

async function describeTopicPartitions(t: Session): Promise<void> {
  await createTopic(t, 'described-a', 3)
  await createTopic(t, 'described-b', 2)
  const request = (label: string, body: object) =>
    t.request(label, ApiKey.DescribeTopicPartitions, 0, body)
  const topics = [{ name: 'described-b' }, { name: 'described-a' }]
  await request('two topics', { topics, cursor: null })
  await request('a limit of 2', { topics, responsePartitionLimit: 2, cursor: null })
  await request('from a cursor', {
    topics,
    responsePartitionLimit: 2,
    cursor: { topicName: 'described-a', partitionIndex: 2 },
  })
  await request('a cursor past the end', {
    topics,
    cursor: { topicName: 'described-b', partitionIndex: 9 },
  })
  await request('a cursor before the first topic [INVALID_REQUEST]', {
    topics,
    cursor: { topicName: 'a', partitionIndex: 0 },
  })
  await request('a negative cursor [INVALID_REQUEST]', {
    topics,
    cursor: { topicName: 'described-a', partitionIndex: -1 },
  })
  await request('all topics, from a cursor', {
    topics: [],
    responsePartitionLimit: 2,
    cursor: { topicName: 'described', partitionIndex: 7 },
  })
  for (const responsePartitionLimit of [0, -1, 3, 5]) {
    await request(`a limit of ${responsePartitionLimit}`, {
      topics,
      responsePartitionLimit,
      cursor: null,
    })
  }
  await request('a topic twice', { topics: [...topics, ...topics], cursor: null })
  await request('an unknown topic [UNKNOWN_TOPIC_OR_PARTITION]', {
    topics: [{ name: 'described-no' }],
    cursor: null,
  })
  await request('an unknown topic past the limit', {
    topics: [...topics, { name: 'described-no' }],
    responsePartitionLimit: 5,
    cursor: null,
  })
  await request('a bad name [INVALID_TOPIC_EXCEPTION]', { topics: [{ name: 'a b' }], cursor: null })
}

async function findCoordinator(t: Session, version: number): Promise<void> {
  const request = (label: string, body: object, options: RequestOptions = {}) =>
    t.request(label, ApiKey.FindCoordinator, version, body, options)
  const keys = (...names: string[]) =>
    version >= 4 ? { coordinatorKeys: names } : { key: names[0] }
  const isFound = (body: Body): boolean =>
    version >= 4 ? body.coordinators[0].errorCode === 0 : body.errorCode === 0
  await request('a group', { ...keys('group-a'), keyType: 0 }, { until: isFound })
  await request('an empty group id', { ...keys(''), keyType: 0 })
  if (version >= 1) {
    const deviation = 'clearer-errors'
    await request(
      'an unknown key type [INVALID_REQUEST]',
      { ...keys('k'), keyType: 9 },
      { deviation },
    )
  }
  if (version >= 4) {
    await request('two groups', { ...keys('group-a', 'group-b'), keyType: 0 })
    await request('no keys', { coordinatorKeys: [], keyType: 0 })
  }
}
