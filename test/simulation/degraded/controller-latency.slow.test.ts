// A broker whose controller is slow or distant keeps working.
import { type Test, t } from '#tap'
import { MAX_BACKGROUND_CREATIONS } from '../../../src/broker/cluster/auto-topic-creation.ts'
import { SocketTransport } from '../../../src/client/socket-transport.ts'
import { QuorumChannel } from '../../../src/controller/quorum-channel.ts'
import { QuorumController } from '../../../src/controller/quorum-controller.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from '../../../src/protocol/schema/create-topics.ts'
import { MetadataRequest, MetadataResponse } from '../../../src/protocol/schema/metadata.ts'
import { CommandCluster } from '../commands/cluster.ts'

const CONTROLLER = 'node-9'

/** Opens a connection of its own to broker 1. */
function clientOf(cluster: CommandCluster): SocketTransport {
  const { network, clock } = cluster.world
  const options = {
    network: network.machine('clients'),
    clock,
    random: cluster.fork(),
    clientId: 'client',
    requestTimeoutMs: 120_000,
  }
  return new SocketTransport(options, { host: 'node-1', port: 9092 })
}

async function createTopic(cluster: CommandCluster, name: string): Promise<number> {
  const topics = [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }]
  const request = { topics, timeoutMs: 60_000, validateOnly: false }
  const response = await clientOf(cluster).send(
    CreateTopicsRequest,
    CreateTopicsResponse,
    7,
    request,
  )
  return response.topics[0]!.errorCode
}

/** Delays the controller's responses to CreateTopics, and counts those requests. */
function delayCreations(t: Test, cluster: CommandCluster, delayMs: (number: number) => number) {
  const { prototype } = QuorumController
  const { request } = prototype
  const seen = { count: 0 }
  prototype.request = async function (this: QuorumController, ...args) {
    const ms = args[0] === 'CreateTopics' ? delayMs(++seen.count) : 0
    const response = await request.apply(this, args)
    if (ms > 0) await cluster.sleep(ms)
    return response
  } as typeof request
  t.teardown(() => {
    prototype.request = request
  })
  return seen
}

const namesOf = (count: number): string[] => Array.from({ length: count }, (_, i) => `t${i}`)

/** Returns a function that ends the watch, and returns the lowest number of unfenced brokers. */
function watchBrokers(cluster: CommandCluster): () => Promise<number> {
  let isWatching = true
  const watch = async (): Promise<number> => {
    let fewest = Number.POSITIVE_INFINITY
    for (; isWatching; await cluster.sleep(100)) {
      const request = { topics: [] }
      const { brokers } = await cluster.operator
        .broker(2)
        .send(MetadataRequest, MetadataResponse, 12, request)
      fewest = Math.min(fewest, brokers.length)
    }
    return fewest
  }
  const result = watch()
  return () => {
    isWatching = false
    return result
  }
}

for (const count of [80, 150]) {
  t.test(`${count} concurrent creations with a slow controller succeed, and fence no broker`, (t) =>
    CommandCluster.run(1, async (cluster) => {
      const seen = delayCreations(t, cluster, () => 80)
      const endWatch = watchBrokers(cluster)
      const codes = await Promise.all(namesOf(count).map((name) => createTopic(cluster, name)))
      t.strictSame(new Set(codes), new Set([ErrorCode.NONE]))
      t.equal(seen.count, count)
      t.equal(await endWatch(), 3)
    }),
  )
}

t.test('a request that times out does not repeat those that wait behind it', (t) =>
  CommandCluster.run(1, async (cluster) => {
    // The first request is applied, but its response is late.
    const seen = delayCreations(t, cluster, (number) => (number === 1 ? 20_000 : 0))
    const endWatch = watchBrokers(cluster)
    const codes = await Promise.all(namesOf(10).map((name) => createTopic(cluster, name)))
    await cluster.sleep(30_000)
    t.equal(codes.filter((code) => code !== ErrorCode.NONE).length, 1)
    t.equal(seen.count, 11)
    t.equal(await endWatch(), 3)
  }),
)

t.test('the requests for an unreachable controller time out together', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster, 'first')
    cluster.world.network.cut(CONTROLLER, 'node-1')
    const startMs = cluster.world.passedMs
    const codes = await Promise.all(namesOf(40).map((name) => createTopic(cluster, name)))
    t.strictSame(new Set(codes), new Set([ErrorCode.REQUEST_TIMED_OUT]))
    t.ok(cluster.world.passedMs - startMs < 75_000)
  }),
)

/** Requests a topic with automatic creation, and disconnects. */
async function autoCreate(cluster: CommandCluster, name: string) {
  const client = clientOf(cluster)
  const startMs = cluster.world.passedMs
  const request = { topics: [{ name }], allowAutoTopicCreation: true }
  const { topics } = await client.send(MetadataRequest, MetadataResponse, 12, request)
  client.close()
  return { errorCode: topics[0]!.errorCode, ms: cluster.world.passedMs - startMs }
}

async function topicCount(cluster: CommandCluster): Promise<number> {
  const request = { topics: null }
  const { topics } = await clientOf(cluster).send(MetadataRequest, MetadataResponse, 12, request)
  return topics.length
}

t.test('Metadata waits for an automatic creation only briefly', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const seen = delayCreations(t, cluster, (number) => (number === 1 ? 1_000 : 4_000))
    t.equal((await autoCreate(cluster, 'quick')).errorCode, ErrorCode.NONE)
    const [, queued] = await Promise.all([
      autoCreate(cluster, 'slow'),
      cluster.sleep(100).then(() => autoCreate(cluster, 'queued')),
    ])
    t.equal(queued.errorCode, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    t.ok(queued.ms < 2_200)
    t.ok((await autoCreate(cluster, 'queued')).ms < 200, 'a repeated request does not wait again')
    await cluster.sleep(10_000)
    t.equal(await topicCount(cluster), 3)
    t.equal(seen.count, 3)
  }),
)

t.test(
  'without a controller, Metadata does not wait, and a limited number of creations continue',
  (t) =>
    CommandCluster.run(1, async (cluster) => {
      await cluster.stop(9)
      for (const name of namesOf(3)) {
        const { errorCode, ms } = await autoCreate(cluster, name)
        t.equal(errorCode, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
        t.ok(ms < 200)
      }
      const seen = delayCreations(t, cluster, () => 0)
      await Promise.all(namesOf(MAX_BACKGROUND_CREATIONS).map((name) => autoCreate(cluster, name)))
      await autoCreate(cluster, 'excess')
      await cluster.startNode(9)
      await cluster.sleep(30_000)
      t.equal(seen.count, MAX_BACKGROUND_CREATIONS)
    }),
)

t.test('an automatic creation ends with its broker', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const { prototype } = QuorumChannel
    const { request } = prototype
    let afterClose = 0
    prototype.request = function (this: QuorumChannel, ...args) {
      if (this.isClosed && args[0] === 'CreateTopics') afterClose++
      return request.apply(this, args)
    } as typeof request
    t.teardown(() => {
      prototype.request = request
    })
    await cluster.stop(9)
    await autoCreate(cluster, 'pending')
    await cluster.stop(1)
    await cluster.sleep(1_000)
    t.equal(afterClose, 0)
  }),
)

t.test('a starting broker lists itself in its first response', (t) =>
  CommandCluster.run(1, async (cluster) => {
    // The response to a heartbeat can overtake the metadata log.
    cluster.world.network.latencyMs = (...ends) =>
      ends.includes(CONTROLLER) ? 1 + cluster.random.int(100) : 1
    for (let start = 0; start < 10; start++) {
      await cluster.stop(1)
      await cluster.startNode(1)
      const { brokers } = await clientOf(cluster).send(MetadataRequest, MetadataResponse, 12, {
        topics: [],
      })
      t.ok(
        brokers.some(({ nodeId }) => nodeId === 1),
        `start ${start}`,
      )
    }
  }),
)
