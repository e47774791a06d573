import type { RunningBroker } from '../../../src/index.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { WireClient } from '../../support/wire-client.ts'

/** The config source of topic-level overrides. */
const DYNAMIC_TOPIC_CONFIG = 1

/** The topics that `make.ts` fills. */
export const TOPICS = ['compacted', 'mixed', 'orders', 'prepared', 'transactions'] as const

/** Returns the persistent content of a broker as JSON values. */
export async function contentOf(broker: RunningBroker): Promise<unknown> {
  const groups = (await broker.groups()).toSorted()
  const client = WireClient.to(broker.bootstrapServers)
  try {
    const content = {
      clusterId: broker.clusterId,
      topics: await Promise.all(TOPICS.map((name) => topicOf(broker, name))),
      configs: await configsOf(client),
      groups: await Promise.all(groups.map((groupId) => groupOf(broker, groupId))),
    }
    return JSON.parse(JSON.stringify(content))
  } finally {
    client.close()
  }
}

async function topicOf(broker: RunningBroker, name: string): Promise<unknown> {
  const topic = broker.topic(name)
  const committed = await topic.records()
  const all = await topic.records({ isolation: 'read_uncommitted' })
  return {
    name,
    ends: topic.partitions().map((partition) => [partition.logStartOffset, partition.logEndOffset]),
    committed: committed.length,
    records: all.map((record) => {
      const { partition, offset, timestampMs, key, value, headers, producerId } = record
      return [partition, offset, timestampMs, key, value, headers, producerId]
    }),
  }
}

async function configsOf(client: WireClient): Promise<unknown> {
  const resources = TOPICS.map((resourceName) => {
    return { resourceType: 2, resourceName, configurationKeys: null }
  })
  const response = await client.send(ApiKey.DescribeConfigs, 4, { resources })
  if (response.kind !== 'response') throw new Error(`no response: ${response.kind}`)
  type Config = { name: string; value: string; configSource: number }
  return (response.body.results as { configs: Config[] }[]).map(({ configs }) =>
    configs
      .filter(({ configSource }) => configSource === DYNAMIC_TOPIC_CONFIG)
      .map(({ name, value }) => `${name}=${value}`)
      .toSorted(),
  )
}

async function groupOf(broker: RunningBroker, groupId: string): Promise<unknown> {
  const group = broker.group(groupId)
  const { type } = await group.describe()
  const offsets = await group.offsets()
  return {
    groupId,
    type,
    offsets: offsets.map(({ topic, partition, offset, metadata }) => {
      return [topic, partition, offset, metadata]
    }),
  }
}
