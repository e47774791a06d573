import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { uuidHashCode } from '../../../src/protocol/java/uuid.ts'
import { heartbeatBody, LEAVE } from '../../support/requests/consumer-requests.ts'
import { awaitTopic, createTopic } from '../../support/requests/fixtures.ts'
import type { Session } from '../../support/requests/session.ts'

const MAX_TRIES = 5_000
/** The size of the hash tables that hold a script's topics. Smaller tables are also powers of two. */
const TABLE_SIZE = 16

/**
 * Creates topics whose random ids are in the given order, both numerically and in Java's hash tables, because
 * assignments depend on that order. Assigns each id its placeholder.
 */
export async function createTopicsInOrder(
  t: Session,
  sizes: Readonly<Record<string, number>>,
): Promise<void> {
  const names = Object.keys(sizes)
  for (const [at, name] of names.entries()) {
    const fits = (id: string) => bucketOf(id) === at && bandOf(id, names.length) === at
    t.registerId(await createFitting(t, name, fits))
    await grow(t, name, sizes[name]!)
  }
  await awaitCoordinators(t, names.at(-1)!, sizes[names.at(-1)!]!)
}

/** Creates a topic for consumer groups to subscribe to, assigns its placeholder and returns its id. */
export async function createGroupTopic(
  t: Session,
  name: string,
  numPartitions: number,
): Promise<string> {
  const topicId = await createTopic(t, name, numPartitions)
  t.registerId(topicId)
  await awaitCoordinators(t, name, numPartitions)
  return topicId
}

/** Groups that cover every partition of the offsets topic. */
const PROBES = Array.from({ length: 100 }, (_, index) => `probe-${index + 100}`)

/** Waits until every coordinator shard knows a topic and all earlier ones. Shards update independently. */
async function awaitCoordinators(t: Session, name: string, size: number): Promise<void> {
  for (const groupId of PROBES) {
    const body = heartbeatBody(groupId, 'probe', { subscribedTopicNames: [name] })
    await t.requestUnrecorded(ApiKey.ConsumerGroupHeartbeat, 0, body, {
      until: ({ assignment }) => assignment?.topicPartitions[0]?.partitions.length === size,
    })
    const left = heartbeatBody(groupId, 'probe', { memberEpoch: LEAVE })
    await t.requestUnrecorded(ApiKey.ConsumerGroupHeartbeat, 0, left)
  }
  await t.requestUnrecorded(ApiKey.DeleteGroups, 2, { groupsNames: PROBES })
}

/** Recreates a topic until its id satisfies `fits`, and returns that id. */
async function createFitting(
  t: Session,
  name: string,
  fits: (id: string) => boolean,
): Promise<string> {
  const topic = { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
  for (let tries = 0; tries < MAX_TRIES; tries++) {
    const body = { topics: [topic], timeoutMs: 10_000, validateOnly: false }
    const { topics } = await t.requestUnrecorded(ApiKey.CreateTopics, 7, body)
    const { topicId } = topics[0]
    if (fits(topicId)) return topicId
    const deleted = { topics: [{ name: null, topicId }], timeoutMs: 10_000 }
    await t.requestUnrecorded(ApiKey.DeleteTopics, 6, deleted)
  }
  throw new Error(`${name}: no suitable topic id in ${MAX_TRIES} attempts`)
}

async function grow(t: Session, name: string, count: number): Promise<void> {
  await t.requestUnrecorded(ApiKey.CreatePartitions, 3, {
    topics: [{ name, count, assignments: null }],
    timeoutMs: 10_000,
    validateOnly: false,
  })
  await awaitTopic(t, name, count)
}

/** Returns the hash table bucket of an id. */
function bucketOf(id: string): number {
  const hash = uuidHashCode(id)
  return (hash ^ (hash >>> 16)) & (TABLE_SIZE - 1)
}

/** Returns which of `bands` equal numeric ranges contains an id. */
function bandOf(id: string, bands: number): number {
  const high = Buffer.from(id, 'base64url').readInt32BE(0)
  return Math.floor(((high + 2 ** 31) * bands) / 2 ** 32)
}
