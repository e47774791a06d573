import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { createTopic } from '../../support/requests/fixtures.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import { type Script, topicName, versionsOf } from '../support/script.ts'

const PREFERRED = 0
const UNCLEAN = 1

/** ElectLeaders, DescribeQuorum and UnregisterBroker on a single-node cluster. */
export const elections: Script = {
  name: 'elections',
  async run(t) {
    for (const version of versionsOf(ApiKey.ElectLeaders)) await electLeaders(t, version)
    for (const version of versionsOf(ApiKey.DescribeQuorum)) await describeQuorum(t, version)
    for (const brokerId of [2, -1]) {
      await t.request(`broker ${brokerId} [BROKER_ID_NOT_REGISTERED]`, ApiKey.UnregisterBroker, 0, {
        brokerId,
      })
    }
  },
}

async function electLeaders(t: Session, version: number): Promise<void> {
  const topic = topicName('elect', version)
  await createTopic(t, topic, 2)
  const types = version === 0 ? [PREFERRED] : [PREFERRED, UNCLEAN]
  const elect = (label: string, electionType: number, body: object) => {
    const request = { topicPartitions: [{ topic, partitions: [0] }], timeoutMs: 10_000, ...body }
    const type = version > 0 ? { electionType } : {}
    const unordered = request.topicPartitions === null
    return t.request(label, ApiKey.ElectLeaders, version, { ...request, ...type }, { unordered })
  }
  for (const type of types) {
    await elect(`type ${type} [ELECTION_NOT_NEEDED]`, type, {})
    await elect(`type ${type}, all partitions`, type, { topicPartitions: null })
    await elect(`type ${type}, no partitions`, type, { topicPartitions: [] })
    await elect(
      `type ${type}, unknown partitions [ELECTION_NOT_NEEDED and UNKNOWN_TOPIC_OR_PARTITION]`,
      type,
      {
        topicPartitions: [
          { topic, partitions: [1, 2, -1] },
          { topic: `${topic}-no`, partitions: [0] },
          { topic: 'a b', partitions: [] },
        ],
      },
    )
    await elect(`type ${type}, duplicate partitions`, type, {
      topicPartitions: [
        { topic, partitions: [0, 0] },
        { topic, partitions: [0] },
      ],
    })
  }
  await elect('timeout 0 [REQUEST_TIMED_OUT]', PREFERRED, { timeoutMs: 0 })
  await elect('timeout -1 [REQUEST_TIMED_OUT]', PREFERRED, { timeoutMs: -1 })
  if (version === 0) return
  for (const type of [2, -1]) await elect(`type ${type} [INVALID_REQUEST]`, type, {})
  await elect('an unknown type, all partitions [INVALID_REQUEST]', 2, { topicPartitions: null })
}

/** Describes a single-voter quorum, ignoring offsets and timestamps. */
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
  await request('an empty request', [])
  await request('another topic [UNKNOWN_TOPIC_OR_PARTITION]', [
    { ...metadata, topicName: 'orders' },
  ])
  await request('another partition [UNKNOWN_TOPIC_OR_PARTITION]', [
    { ...metadata, partitions: [{ partitionIndex: 1 }] },
  ])
  await request('no partition [NONE]', [{ ...metadata, partitions: [] }])
  await request('the log twice [UNKNOWN_TOPIC_OR_PARTITION]', [metadata, metadata])
}

const PROGRESS: ReadonlySet<string> = new Set([
  'leaderEpoch',
  'highWatermark',
  'logEndOffset',
  'lastFetchTimestamp',
  'lastCaughtUpTimestamp',
])

/** Replaces positive offsets, epochs and timestamps with a placeholder. */
function withoutProgress(value: unknown): unknown {
  return JSON.parse(
    JSON.stringify(value, (name, item) => {
      if (PROGRESS.has(name)) return Number(item) > 0 ? '<progress>' : Number(item)
      if (name === 'host') return '<host>'
      return typeof item === 'bigint' ? Number(item) : item
    }),
  )
}
