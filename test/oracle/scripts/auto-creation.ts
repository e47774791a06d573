import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import { type Script, topicName, versionsOf } from '../support/script.ts'

/** Automatic topic creation by Metadata requests, including internal topics. */
export const autoCreation: Script = {
  name: 'auto-creation',
  config: { 'num.partitions': '2' },
  async run(t) {
    for (const version of versionsOf(ApiKey.Metadata)) await create(t, version)
    await invalidNames(t)
    for (const name of ['__consumer_offsets', '__transaction_state', '__share_group_state']) {
      await createInternal(t, name)
    }
  },
}

const topicExists = (body: Body): boolean => body.topics[0].errorCode === 0

async function create(t: Session, version: number): Promise<void> {
  const name = topicName('auto', version)
  const allow = version >= 4 && { allowAutoTopicCreation: true }
  const body = { topics: [{ name }], ...allow }
  await t.request('a missing topic [UNKNOWN_TOPIC_OR_PARTITION]', ApiKey.Metadata, version, body, {
    deviation: 'usable-at-once',
  })
  await t.request('after its creation', ApiKey.Metadata, version, body, {
    unordered: true,
    until: topicExists,
  })
}

async function invalidNames(t: Session): Promise<void> {
  const request = (label: string, ...names: string[]) =>
    t.request(
      label,
      ApiKey.Metadata,
      13,
      { topics: names.map((name) => ({ name })), allowAutoTopicCreation: true },
      { unordered: true },
    )
  await t.requestUnrecorded(
    ApiKey.Metadata,
    13,
    { topics: [{ name: 'auto.a_b' }], allowAutoTopicCreation: true },
    { until: topicExists },
  )
  await request('a colliding topic name [UNKNOWN_TOPIC_OR_PARTITION]', 'auto_a.b')
  await request('repeated [UNKNOWN_TOPIC_OR_PARTITION]', 'auto_a.b')
  await request('the metadata log [UNKNOWN_TOPIC_OR_PARTITION]', '__cluster_metadata')
  await request('an invalid topic name [INVALID_TOPIC_EXCEPTION]', 'a b')
}

async function createInternal(t: Session, name: string): Promise<void> {
  const { topics } = await t.requestUnrecorded(
    ApiKey.Metadata,
    13,
    { topics: [{ name }], allowAutoTopicCreation: true },
    { until: topicExists },
  )
  const { isInternal, partitions } = topics[0]
  t.record(`${name}: Metadata v13`, {
    kind: 'response',
    body: { isInternal, partitions: partitions.length, replicas: partitions[0].replicaNodes },
    bytes: Buffer.alloc(0),
  })
  const resource = { resourceType: 2, resourceName: name, configurationKeys: null }
  const { results } = await t.requestUnrecorded(ApiKey.DescribeConfigs, 4, {
    resources: [resource],
  })
  const own = results[0].configs.filter((it: Body) => it.configSource === 1)
  t.record(
    `settings of ${name}: DescribeConfigs v4`,
    { kind: 'response', body: { own }, bytes: Buffer.alloc(0) },
    { unordered: true },
  )
}
