import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { createTopic } from '../../support/requests/fixtures.ts'
import type { Session } from '../../support/requests/session.ts'
import { type Script, versionsOf } from '../support/script.ts'

/** A broker with topic auto-creation and deletion disabled, and a small DescribeTopicPartitions page size. */
export const restricted: Script = {
  name: 'restricted',
  config: {
    'auto.create.topics.enable': 'false',
    'delete.topic.enable': 'false',
    'max.request.partition.size.limit': '2',
  },
  async run(t) {
    const topics = [{ name: 'restricted' }]
    for (const version of versionsOf(ApiKey.Metadata)) {
      const allow = version >= 4 && { allowAutoTopicCreation: true }
      await t.request('an unknown topic [UNKNOWN_TOPIC_OR_PARTITION]', ApiKey.Metadata, version, {
        topics,
        ...allow,
      })
    }
    await createTopic(t, 'restricted', 3)
    for (const version of versionsOf(ApiKey.DeleteTopics)) {
      const names = version >= 6 ? { topics } : { topicNames: ['restricted', 'restricted-no'] }
      await t.request(
        'deleted [INVALID_REQUEST, v3+ TOPIC_DELETION_DISABLED]',
        ApiKey.DeleteTopics,
        version,
        { ...names, timeoutMs: 10_000 },
      )
    }
    await t.request('a page', ApiKey.DescribeTopicPartitions, 0, { topics, cursor: null })
  },
}

/** A single broker whose default replication factor is 3. */
export const tooFewBrokers: Script = {
  name: 'too-few-brokers',
  config: { 'default.replication.factor': '3', 'num.partitions': '4', 'min.insync.replicas': '2' },
  async run(t) {
    const topics = [{ name: 'impossible' }]
    for (const version of versionsOf(ApiKey.Metadata)) {
      const allow = version >= 4 && { allowAutoTopicCreation: true }
      await t.request(
        'a topic for three brokers [UNKNOWN_TOPIC_OR_PARTITION]',
        ApiKey.Metadata,
        version,
        { topics, ...allow },
      )
    }
    await create(t, 'as the broker would', -1, -1)
    await create(t, 'with one replica', -1, 1)
    await create(t, 'with one partition', 1, -1)
    await t.request(
      'all settings',
      ApiKey.DescribeConfigs,
      4,
      {
        resources: [
          { resourceType: 2, resourceName: 'with-one-replica', configurationKeys: null },
          { resourceType: 4, resourceName: '', configurationKeys: null },
        ],
        includeSynonyms: true,
      },
      { unordered: true },
    )
  },
}

function create(t: Session, label: string, numPartitions: number, replicationFactor: number) {
  const name = label.replaceAll(' ', '-')
  const topic = { name, numPartitions, replicationFactor, assignments: [], configs: [] }
  const body = { topics: [topic], timeoutMs: 10_000, validateOnly: false }
  return t.request(label, ApiKey.CreateTopics, 7, body)
}
