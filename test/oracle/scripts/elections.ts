import { ApiKey } from '../../../src/protocol/api-keys.js'
import { createTopic } from '../../support/requests/fixtures.js'
import type { Body, Session } from '../../support/requests/session.js'
import { type Script, topicName, versionsOf } from '../script.js'

const PREFERRED = 0
const UNCLEAN = 1

/** The only node of its cluster is asked for other leaders, for its quorum, and to forget brokers. */
export const elections: Script = {
  name: 'elections',
  async run(t) {
    for (const version of versionsOf(ApiKey.ElectLeaders)) await electLeaders(t, version)
    for (const version of versionsOf(ApiKey.DescribeQuorum)) await describeQuorum(t, version)
    for (const brokerId of [2, -1]) {
      await t.request(`broker ${brokerId}`, ApiKey.UnregisterBroker, 0, { brokerId })
    }
  },
}

async function electLeaders(t: Session, version: number): Promise<void> {
  const topic = topicName('elect', version)
  await createTopic(t, topic, 2)
  const types = version === 0 ? [PREFERRED] : [PREFERRED, UNCLEAN]
  const elect = (label: string, electionType: number, body: object) => {
    const asked = { topicPartitions: [{ topic, partitions: [0] }], timeoutMs: 10_000, ...body }
    const type = version > 0 ? { electionType } : {}
    const unordered = asked.topicPartitions === null
    return t.request(label, ApiKey.ElectLeaders, version, { ...asked, ...type }, { unordered })
  }
  for (const type of types) {
    await elect(`type ${type}`, type, {})
    await elect(`type ${type}, everywhere`, type, { topicPartitions: null })
    await elect(`type ${type}, nowhere`, type, { topicPartitions: [] })
    await elect(`type ${type}, what is not there`, type, {
      topicPartitions: [
        { topic, partitions: [1, 2, -1] },
        { topic: `${topic}-no`, partitions: [0] },
        { topic: 'a b', partitions: [] },
      ],
    })
    await elect(`type ${type}, twice the same`, type, {
      topicPartitions: [
        { topic, partitions: [0, 0] },
        { topic, partitions: [0] },
      ],
    })
  }
  await elect('within 0 ms', PREFERRED, { timeoutMs: 0 })
  await elect('within -1 ms', PREFERRED, { timeoutMs: -1 })
  if (version === 0) return
  for (const type of [2, -1]) await elect(`type ${type}`, type, {})
  await elect('an unknown type, everywhere', 2, { topicPartitions: null })
}

/** The quorum of a single voter is described, without how much has been written. */
async function describeQuorum(t: Session, version: number): Promise<void> {
  const request = async (label: string, topics: object[]) => {
    const body = await t.requestUnrecorded(ApiKey.DescribeQuorum, version, { topics })
    t.record(`${label}: DescribeQuorum v${version}`, {
      kind: 'response',
      body: withoutProgress(body) as Body,
      bytes: Buffer.alloc(0),
    })
  }
  const metadata = { topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }
  await request('the metadata log', [metadata])
  await request('nothing', [])
  await request('another topic', [{ ...metadata, topicName: 'orders' }])
  await request('another partition', [{ ...metadata, partitions: [{ partitionIndex: 1 }] }])
  await request('no partition', [{ ...metadata, partitions: [] }])
  await request('the log twice', [metadata, metadata])
}

const PROGRESS: ReadonlySet<string> = new Set([
  'leaderEpoch',
  'highWatermark',
  'logEndOffset',
  'lastFetchTimestamp',
  'lastCaughtUpTimestamp',
])

/** What has been written, and when, only shows as having happened. */
function withoutProgress(value: unknown): unknown {
  return JSON.parse(
    JSON.stringify(value, (name, item) => {
      if (PROGRESS.has(name)) return Number(item) > 0 ? '<progress>' : Number(item)
      if (name === 'host') return '<host>'
      return typeof item === 'bigint' ? Number(item) : item
    }),
  )
}
