import { ApiKey } from '../../../src/protocol/api-keys.js'
import type { Body, Session } from '../../support/requests/session.js'
import { type Script, topicName, versionsOf } from '../script.js'

/** Topics that are asked for before anybody created them, brokers' own among them. */
export const autoCreation: Script = {
  name: 'auto-creation',
  config: { 'num.partitions': '2' },
  async run(t) {
    for (const version of versionsOf(ApiKey.Metadata)) await create(t, version)
    await refuse(t)
    for (const name of ['__consumer_offsets', '__transaction_state', '__share_group_state']) {
      await createInternal(t, name)
    }
  },
}

const isThere = (body: Body): boolean => body.topics[0].errorCode === 0

async function create(t: Session, version: number): Promise<void> {
  const name = topicName('auto', version)
  const allow = version >= 4 && { allowAutoTopicCreation: true }
  const body = { topics: [{ name }], ...allow }
  await t.request('one that nobody created', ApiKey.Metadata, version, body, {
    deviation: 'usable-at-once',
  })
  await t.request('it a moment later', ApiKey.Metadata, version, body, {
    unordered: true,
    until: isThere,
  })
}

async function refuse(t: Session): Promise<void> {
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
    { until: isThere },
  )
  await request('one that collides with another', 'auto_a.b')
  await request('it again', 'auto_a.b')
  await request('the metadata log', '__cluster_metadata')
  await request('a bad name and an unknown one, not to be created', 'a b')
}

async function createInternal(t: Session, name: string): Promise<void> {
  const { topics } = await t.requestUnrecorded(
    ApiKey.Metadata,
    13,
    { topics: [{ name }], allowAutoTopicCreation: true },
    { until: isThere },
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
