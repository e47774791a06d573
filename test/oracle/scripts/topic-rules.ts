import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { awaitTopic, createTopic } from '../../support/requests/fixtures.ts'
import type { Session } from '../../support/requests/session.ts'
import { type Script, versionsOf } from '../support/script.ts'

const TOPIC = 2
const BROKER = 4
const [SET, DELETE, APPEND, SUBTRACT] = [0, 1, 2, 3]
const EXISTING = 'shop-existing'

/** Topic rules in samsa, and equivalent policy classes in Apache Kafka. */
export const topicRules: Script = {
  name: 'topic-rules',
  config: { 'samsa.topic.rules': 'test/oracle/scripts/topic-rules.yaml' },
  async run(t) {
    await createTopic(t, EXISTING, 1)
    for (const validateOnly of [true, false]) {
      await createTopics(t, validateOnly)
      await alterConfigs(t, validateOnly)
    }
    const metadata = { topics: [{ name: 'automatic' }], allowAutoTopicCreation: true }
    await t.request(
      'automatic creation [UNKNOWN_TOPIC_OR_PARTITION]',
      ApiKey.Metadata,
      12,
      metadata,
    )
    await t.request('no policy applies [NONE]', ApiKey.CreatePartitions, 3, {
      topics: [{ name: EXISTING, count: 3, assignments: null }],
      timeoutMs: 10_000,
      validateOnly: false,
    })
    await awaitTopic(t, EXISTING, 3)
    await t.request('the topics', ApiKey.Metadata, 1, { topics: null }, { unordered: true })
  },
}

/** A required replication factor that one broker cannot provide. */
export const replicationRule: Script = {
  name: 'replication-rule',
  config: { 'samsa.topic.rules': 'confluent-cloud' },
  async run(t) {
    const topics = [
      topic('one'),
      topic('two', { replicationFactor: 2 }),
      topic('three', { replicationFactor: 3 }),
      topic('assigned', assigned(1)),
    ]
    for (const version of versionsOf(ApiKey.CreateTopics)) {
      const body = { topics, timeoutMs: 10_000, validateOnly: false }
      await t.request(
        'replication factors [INVALID_REPLICATION_FACTOR and POLICY_VIOLATION]',
        ApiKey.CreateTopics,
        version,
        body,
      )
    }
  },
}

function topic(name: string, fields: object = {}): object {
  return { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [], ...fields }
}

function assigned(length: number): object {
  const assignments = Array.from({ length }, (_, partitionIndex) => ({
    partitionIndex,
    brokerIds: [1],
  }))
  return { numPartitions: -1, replicationFactor: -1, assignments }
}

async function createTopics(t: Session, validateOnly: boolean): Promise<void> {
  const config = (name: string, value: string) => ({ configs: [{ name, value }] })
  const topics = [
    topic('shop-at-the-limits', { numPartitions: 2, ...config('segment.ms', '1000') }),
    topic('shop-defaults', { numPartitions: -1, replicationFactor: -1 }),
    topic('workshop-orders'),
    topic('shop-wide', { numPartitions: 3 }),
    topic('shop-assigned', assigned(3)),
    topic('shop-short', config('segment.ms', '999')),
    topic('shop-compact', config('cleanup.policy', 'delete,compact')),
    topic('shop-gzip', config('compression.type', 'gzip')),
    // Each of these has another error besides the violation.
    topic(EXISTING, { numPartitions: 3 }),
    topic('illegal name'),
    topic('no-partitions', { numPartitions: 0 }),
    topic('replicated', { replicationFactor: 2 }),
    topic('unknown-config', config('no.such', '1')),
    topic('shop-invalid', config('segment.ms', '0')),
  ]
  const body = { topics, timeoutMs: 10_000, validateOnly }
  await t.request(`validateOnly=${validateOnly}`, ApiKey.CreateTopics, 4, body)
}

async function alterConfigs(t: Session, validateOnly: boolean): Promise<void> {
  const cases = [
    [TOPIC, EXISTING, SET, 'segment.ms', '999'],
    [TOPIC, EXISTING, SET, 'segment.ms', '1000'],
    [TOPIC, EXISTING, SET, 'segment.ms', '0'],
    [TOPIC, EXISTING, SET, 'compression.type', 'producer'],
    [TOPIC, EXISTING, DELETE, 'compression.type', null],
    [TOPIC, EXISTING, APPEND, 'cleanup.policy', 'compact'],
    [TOPIC, EXISTING, SUBTRACT, 'cleanup.policy', 'compact'],
    [TOPIC, 'shop-missing', SET, 'segment.ms', '999'],
    [BROKER, '1', SET, 'compression.type', 'gzip'],
  ] as const
  for (const [resourceType, resourceName, configOperation, name, value] of cases) {
    const label = `${resourceName} ${name}=${value}, operation ${configOperation}, validateOnly=${validateOnly}`
    const resources = [{ resourceType, resourceName, configs: [{ name, configOperation, value }] }]
    const body = { resources, validateOnly }
    await t.request(label, ApiKey.IncrementalAlterConfigs, 1, body)
    if (configOperation === SET) await t.request(label, ApiKey.AlterConfigs, 2, body)
  }
}
