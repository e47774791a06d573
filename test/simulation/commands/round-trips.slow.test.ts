// @timeout 1800

// Cases with many partitions that the generated runs do not include.
import { t } from '#tap'
import { DEFAULT_MAX_IN_FLIGHT } from '../../../src/client/socket-transport.ts'
import { PooledResponse } from '../../../src/network/handler.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import type { FetchRequest, FetchResponse } from '../../../src/protocol/schema/fetch.ts'
import {
  MIN_STEP_OFFSETS,
  READ_AHEAD_RANGES,
} from '../../../src/tools/cluster-client/consumer/read-ahead.ts'
import { CommandCluster } from './cluster.ts'
import { CommandProcess, samsa } from './command-process.ts'
import { refuse } from './disturbances.ts'
import { idOf, ModelTopic } from './model-topic.ts'
import { PARTITION_COMMANDS, simulateRoundTrips, withLatency } from './round-trips.ts'

/** Three brokers then have more partitions each than a connection allows requests. */
const MANY = 3 * DEFAULT_MAX_IN_FLIGHT + 3

/** Creates the topic `t`. Each partition has a batch with the time 1000, and one with the time 2000. */
async function createTopic(cluster: CommandCluster, partitions: number, valueBytes = 10) {
  const topic = new ModelTopic(cluster, 't', {
    partitions,
    replicas: 1,
    valueBytes,
    hasKeys: false,
  })
  await topic.create()
  for (const partition of topic.indexes) {
    for (const timeMs of [1000, 2000]) await topic.append(partition, 1, 'plain', () => timeMs)
  }
  return topic
}

/** Replaces fields of the partitions in every Fetch response. */
function changeFetched(cluster: CommandCluster, fieldsOf: (partition: number) => object): void {
  cluster.hooks.add((api, _, proceed) => {
    if (api !== 'Fetch') return undefined
    return Promise.resolve(proceed()).then((result) => {
      const response = (result instanceof PooledResponse ? result.message : result) as FetchResponse
      for (const each of response.responses[0]!.partitions)
        Object.assign(each, fieldsOf(each.partitionIndex))
      return result
    })
  })
}

const idsOf = (topic: ModelTopic): string => topic.written.map(({ value }) => idOf(value)).join()
const PREVIEW = 'groups reset g --topic t --to @1500 --dry-run --json'
const previewed = ({ stdout }: CommandProcess): Set<string> =>
  new Set(
    JSON.parse(stdout).offsets.map(
      ({ offset, timestampMs }: never) => `${offset} at ${timestampMs}`,
    ),
  )

t.test('every command', (t) =>
  t.resolves(
    CommandCluster.run(1, (cluster) => simulateRoundTrips(cluster, 60, PARTITION_COMMANDS)),
  ),
)

t.test('more partitions than any limit', (t) =>
  CommandCluster.run(1, async (cluster) => {
    t.ok(MANY > READ_AHEAD_RANGES + 1)
    const topic = await createTopic(cluster, MANY)
    const read = await withLatency(cluster, 'consume t --exit')
    t.equal(read.process.lines.map(idOf).join(), idsOf(topic))
    t.ok(read.roundTrips < 20, `${read.roundTrips} round trips`)

    // Every partition looks up its leader again.
    let failures = 3
    cluster.hooks.add((api, exchange) =>
      api === 'Fetch' && failures-- > 0 ? refuse(exchange, 'NOT_LEADER_OR_FOLLOWER') : undefined,
    )
    const preview = await withLatency(cluster, PREVIEW)
    t.strictSame(previewed(preview.process), new Set(['1 at 2000']))
    t.ok(preview.roundTrips < 20, `${preview.roundTrips} round trips`)

    const purge = await withLatency(cluster, 'topics purge t')
    t.strictSame([purge.process.stderr, await topic.log()], ['', []])
    t.ok(purge.roundTrips < 20, `${purge.roundTrips} round trips`)
  }),
)

t.test('batches that exceed the size of a first fetch', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const topic = await createTopic(cluster, 45, 100_000)
    const { process, roundTrips } = await withLatency(cluster, PREVIEW)
    t.strictSame(previewed(process), new Set(['1 at 2000']))
    t.ok(roundTrips < 15, `${roundTrips} round trips`)
    t.equal((await samsa(cluster, ['consume', 't', '-e'])).lines.map(idOf).join(), idsOf(topic))
  }),
)

t.test('partitions without records in their responses wait together', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster, 12)
    changeFetched(cluster, (partition) => (partition > 1 ? { records: Buffer.alloc(0) } : {}))
    const startMs = cluster.world.passedMs
    const process = await samsa(cluster, PREVIEW.split(' '))
    t.match(process, { exitCode: 1, stdout: '', stderr: /offset 1 of t-2 .* returns no records/ })
    t.ok(cluster.world.passedMs - startMs < 6000)
  }),
)

t.test('a read that stops early fetches few other partitions', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const topic = new ModelTopic(cluster, 't', {
      partitions: 40,
      replicas: 1,
      valueBytes: 10,
      hasKeys: false,
    })
    await topic.create()
    const perPartition = MIN_STEP_OFFSETS / 5
    for (const partition of topic.indexes) await topic.append(partition, perPartition)
    const fetched = new Set<number>()
    cluster.hooks.add((api, { request }) => {
      if (api !== 'Fetch') return
      for (const { partition } of (request as FetchRequest).topics[0]!.partitions)
        fetched.add(partition)
    })
    const fetchedFor = async (partitions: number): Promise<number> => {
      fetched.clear()
      const count = `${partitions * perPartition - 1}`
      await samsa(cluster, ['consume', 't', '-e', '-n', count])
      return fetched.size
    }
    t.equal(await fetchedFor(1), 1)
    t.equal(await fetchedFor(2), 1 + 5)
    t.equal(await fetchedFor(7), 6 + 4 * 6)
  }),
)

/** Fails the fetches of the last of three partitions. */
const failLastPartition = (cluster: CommandCluster, errorCode: number, isFailing: () => boolean) =>
  changeFetched(cluster, (partition) => (partition === 2 && isFailing() ? { errorCode } : {}))

t.test('an outage that ends before the read reaches its partition causes no failure', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const topic = await createTopic(cluster, 3)
    let writes = 0
    // The output of the second partition stalls.
    const sink = { delayMs: () => (++writes === 3 ? 60_000 : 0) }
    const endMs = cluster.world.passedMs + 30_000
    failLastPartition(cluster, ErrorCode.KAFKA_STORAGE_ERROR, () => cluster.world.passedMs < endMs)
    const process = new CommandProcess(cluster, ['consume', 't', '-e'], sink)
    await process.exited
    t.strictSame([process.stderr, process.lines.map(idOf).join()], ['', idsOf(topic)])
  }),
)

t.test('a fatal error of an early fetch ends the read at that partition', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster, 3)
    let failures = 1
    failLastPartition(cluster, ErrorCode.TOPIC_AUTHORIZATION_FAILED, () => failures-- > 0)
    const { lines, stderr } = await samsa(cluster, ['consume', 't', '-e'])
    t.equal(lines.length, 4)
    t.match(stderr, /t-2 at offset 0: TOPIC_AUTHORIZATION_FAILED/)
  }),
)
