import { ApiKey, type ApiName, apiName } from '../../src/protocol/api-keys.ts'
import { errorsIn } from '../../src/tools/cluster-client/response-errors.ts'
import { fetchBody } from './requests/fetch-requests.ts'
import type { Body } from './requests/session.ts'
import { until } from './until.ts'
import { WireClient } from './wire-client.ts'

const TOPIC = 2
const BROKER = 4
const DEFAULT_CONFIG = 5
/** The values that are tried for every topic config. */
const VALUES = [
  '',
  '-3',
  '-2',
  '-1',
  '0',
  '1',
  '13',
  '14',
  '1048576',
  'false',
  '2.8',
  '3.0-IV1',
  '0.10.2',
  '9.9',
]

export type ReleaseView = Record<
  'apis' | 'features' | 'created' | 'topic' | 'broker' | 'accepted' | 'updates' | 'zstdFetches',
  Record<string, string>
>

type Send = (api: ApiName, version: number, body: object) => Promise<Body>

/** Broker settings that Apache Kafka 4.0 removed. */
const REMOVED =
  /^inter\.broker\.protocol|^log\.message\.(format|downconversion|timestamp\.difference)/

/** Describes whether each removed setting is read-only, and the error codes of the four operations on it. */
async function updatesOf(send: Send, settings: Body[]): Promise<Record<string, string>> {
  const updates: Record<string, string> = {}
  for (const { name, value, readOnly } of settings.filter(({ name }) => REMOVED.test(name))) {
    const codes: number[] = []
    for (const configOperation of [0, 1, 2, 3]) {
      const configs = [{ name, value, configOperation }]
      const resources = [{ resourceType: BROKER, resourceName: '1', configs }]
      const body = { resources, validateOnly: true }
      codes.push((await send('IncrementalAlterConfigs', 1, body)).responses[0].errorCode)
    }
    updates[name] = `${readOnly ? 'read-only' : 'dynamic'}, errors ${codes.join(' ')}`
  }
  return updates
}

/** Describes the responses to old Fetch versions for an empty topic with `compression.type=zstd`. */
async function zstdFetchesOf(send: Send): Promise<Record<string, string>> {
  const configs = [{ name: 'compression.type', value: 'zstd' }]
  const topic = { name: 'zstd', numPartitions: 1, replicationFactor: 1, assignments: [], configs }
  await send('CreateTopics', 5, { topics: [topic], timeoutMs: 60_000 })
  const fetch = async (version: number, fetchOffset: number): Promise<Body> => {
    const body = fetchBody(version, { topic: 'zstd' }, [{ fetchOffset }])
    return (await send('Fetch', version, body)).responses[0].partitions[0]
  }
  await until(async () => (await fetch(10, 0)).errorCode === 0)
  const fetches: Record<string, string> = {}
  for (const version of [3, 4, 9, 10]) {
    for (const offset of [0, 1]) {
      const { errorCode, highWatermark, abortedTransactions } = await fetch(version, offset)
      fetches[`v${version} at offset ${offset}`] =
        `error ${errorCode}, high watermark ${highWatermark}, aborted ${JSON.stringify(abortedTransactions)}`
    }
  }
  return fetches
}

/** Describes the API versions, feature levels, config defaults and config limits of a new broker with the id 1. */
export async function releaseView(bootstrapServers: string): Promise<ReleaseView> {
  const client = WireClient.to(bootstrapServers)
  const send = async (api: ApiName, version: number, body: object): Promise<Body> =>
    ((await client.send(ApiKey[api], version, body)) as Body).body
  const create = async (configLists: object[][], validateOnly: boolean): Promise<Body[]> => {
    const topics = configLists.map((configs, i) => ({
      name: `${validateOnly ? 'tried' : 'topic'}-${i}`,
      numPartitions: 1,
      replicationFactor: 1,
      assignments: [],
      configs,
    }))
    const response = await send('CreateTopics', 5, { topics, validateOnly, timeoutMs: 60_000 })
    return topics.map(({ name }) => response.topics.find((each: Body) => each.name === name))
  }
  const describe = async (resourceType: number, resourceName: string): Promise<Body[]> => {
    const resources = [{ resourceType, resourceName, configurationKeys: null }]
    return (await send('DescribeConfigs', 2, { resources })).results[0].configs
  }
  const byName = (entries: Body[], text: (entry: Body) => unknown): Record<string, string> =>
    Object.fromEntries(
      entries.map((each) => [each.name ?? apiName(each.apiKey), `${text(each)}`]).sort(),
    )
  const withSource = ({ value, configSource }: Body): string => `${value} (source ${configSource})`
  try {
    const [created] = await create([[]], false)
    await until(async () => (await describe(TOPIC, 'topic-0')).length > 0)
    const topic = byName(await describe(TOPIC, 'topic-0'), withSource)
    const accepted: Record<string, string> = {}
    for (const name of Object.keys(topic)) {
      const results = await create(
        VALUES.map((value) => [{ name, value }]),
        true,
      )
      accepted[name] = VALUES.filter((_, i) => errorsIn(results[i]).length === 0)
        .map((value) => value || 'empty')
        .join(' ')
    }
    const versions = await send('ApiVersions', 3, {
      clientSoftwareName: 'a',
      clientSoftwareVersion: '1',
    })
    const defaults = (await describe(BROKER, '1')).filter(
      (each) => each.configSource === DEFAULT_CONFIG,
    )
    return {
      apis: byName(versions.apiKeys, (each) => `${each.minVersion}-${each.maxVersion}`),
      features: byName(versions.finalizedFeatures, (each) => each.maxVersionLevel),
      created: byName(created!.configs, withSource),
      topic,
      broker: byName(defaults, (each) => each.value),
      accepted,
      updates: await updatesOf(send, defaults),
      zstdFetches: await zstdFetchesOf(send),
    }
  } finally {
    client.close()
  }
}
