// @timeout 1800

// The requests that a write has in flight, and its resume after lost responses.
import { t } from '#tap'
import { ConfigResourceType } from '../../../src/metadata/config/resource.ts'
import { CLOSE_CONNECTION } from '../../../src/network/handler.ts'
import type { Exchange } from '../../../src/network/interceptor.ts'
import {
  baseSequence,
  producerId,
  setProducerId,
  updateChecksum,
} from '../../../src/protocol/records/batch.ts'
import type { ProduceResponse } from '../../../src/protocol/schema/produce.ts'
import { BROKER_IDS, CommandCluster } from './cluster.ts'
import { COMMAND_MACHINE, type CommandProcess, samsa } from './command-process.ts'
import { refuse, setQuota } from './disturbances.ts'
import { ModelTopic } from './model-topic.ts'
import { batchesIn } from './partial-writes.ts'
import { adviceOf } from './writes.ts'

const DAY_MS = 86_400_000
const values = (count: number, bytes = 0): string[] =>
  Array.from({ length: count }, (_, i) => `v${i}`.padEnd(bytes, '.'))
const textOf = (lines: readonly string[]): string => `${lines.join('\n')}\n`
const rowsOf = (lines: readonly string[], timestamp?: number): string =>
  textOf(lines.map((value) => JSON.stringify({ value, timestamp })))

async function createTopic(cluster: CommandCluster, partitions: number, name = 't') {
  const configs = { 'segment.ms': `${DAY_MS}` }
  const shape = { partitions, replicas: 1, valueBytes: 10, hasKeys: false, configs }
  const topic = new ModelTopic(cluster, name, shape)
  await topic.create()
  return topic
}

const stored = async (topic: ModelTopic): Promise<string[]> =>
  (await topic.log()).map(({ value }) => value)

/** Runs a command that writes some values to `t`. */
type Write = (...flags: string[]) => Promise<CommandProcess>

const WRITERS: Record<string, (cluster: CommandCluster, lines: string[]) => Promise<Write>> = {
  produce:
    async (cluster, lines) =>
    (...flags) =>
      samsa(cluster, ['produce', 't', ...flags], textOf(lines)),
  import:
    async (cluster, lines) =>
    (...flags) =>
      samsa(cluster, ['import', 't', '-', '--rows=records', ...flags], rowsOf(lines)),
  resend: async (cluster, lines) => {
    await createTopic(cluster, 1, 's')
    await samsa(cluster, ['produce', 's'], textOf(lines))
    return (...flags) => samsa(cluster, ['resend', 's', '--to=t', ...flags])
  },
}

/** Answers the first Produce requests, and then only appends some more. */
function loseResponses(cluster: CommandCluster, answered: number, applied: number): void {
  let count = 0
  cluster.hooks.add((api, _, proceed) => {
    if (api !== 'Produce' || ++count <= answered) return undefined
    const isApplied = count <= answered + applied
    return Promise.resolve(isApplied && proceed())
      .then(() => cluster.sleep(50))
      .then(() => CLOSE_CONNECTION)
  })
}

/** Answers the first Produce requests, and holds the others back. @returns a function that delivers each batch once */
function holdRequests(cluster: CommandCluster, answered: number): () => Promise<void> {
  let count = 0
  const held = new Map<string, () => unknown>()
  cluster.hooks.add((api, exchange, proceed) => {
    if (api !== 'Produce' || ++count <= answered) return undefined
    const partitionData = batchesIn(exchange).map(({ index, records }) => {
      return { index, records: Buffer.from(records!) }
    })
    const request = { ...(exchange.request as object), topicData: [{ name: 't', partitionData }] }
    held.set(String(baseSequence(partitionData[0]!.records, 0)), () => proceed(request))
    return cluster.sleep(50).then(() => CLOSE_CONNECTION)
  })
  return async () => {
    const requests = [...held.values()]
    held.clear()
    for (const deliver of requests) await deliver()
  }
}

/** Longer than the interval at which a broker expires producers. */
const EXPIRY_MS = 11 * 60_000

async function expireProducersEarly(cluster: CommandCluster): Promise<void> {
  const expiration = new Map([['producer.id.expiration.ms', '60000']])
  await cluster.admin.changeConfigs(ConfigResourceType.BROKER, '', expiration, [])
}

/** Makes the leader treat a request as it does after the producer's state has expired. */
function asNewProducer(exchange: Exchange): void {
  for (const { records } of batchesIn(exchange)) {
    setProducerId(records!, 0, producerId(records!, 0) + 1_000_000)
    updateChecksum(records!, 0)
  }
}

/** Denies the command's requests of an API. */
function deny(cluster: CommandCluster, denied: 'Fetch' | 'DescribeProducers'): void {
  cluster.hooks.add((api, exchange) =>
    api === denied ? refuse(exchange, 'TOPIC_AUTHORIZATION_FAILED') : undefined,
  )
}

/** Delays Produce responses in the network, and returns the highest number of requests in flight. */
function watchOverlap(cluster: CommandCluster): () => number {
  const times: number[] = []
  cluster.world.network.latencyMs = (...ends) => (ends.includes(COMMAND_MACHINE) ? 500 : 1)
  cluster.hooks.add((api) => void (api === 'Produce' && times.push(cluster.world.passedMs)))
  const overlapAt = (ms: number) => times.filter((each) => each >= ms && each < ms + 900).length
  return () => Math.max(...times.map(overlapAt))
}

for (const [name, prepare] of Object.entries(WRITERS)) {
  t.test(`${name} has one request per leader, and five rounds in flight`, (t) =>
    CommandCluster.run(1, async (cluster) => {
      const write = await prepare(cluster, values(9000))
      const topic = await createTopic(cluster, 60)
      const sizes: number[] = []
      cluster.hooks.add(
        (api, each) => void (api === 'Produce' && sizes.push(batchesIn(each).length)),
      )
      await write()
      t.strictSame(sizes, [20, 20, 20])
      topic.shape.partitions = 1
      await topic.recreate()
      const overlap = watchOverlap(cluster)
      await write()
      t.equal(overlap(), 5)
      t.strictSame(await stored(topic), values(9000))
    }),
  )

  t.test(`${name} sends no batch behind a first one that is rejected`, (t) =>
    CommandCluster.run(1, async (cluster) => {
      const write = await prepare(cluster, values(3000))
      const topic = await createTopic(cluster, 1)
      let count = 0
      cluster.hooks.add((api, exchange) =>
        api === 'Produce' && ++count === 1 ? refuse(exchange, 'POLICY_VIOLATION') : undefined,
      )
      t.match(await write(), { exitCode: 1, stderr: /POLICY_VIOLATION/ })
      t.strictSame([count, await stored(topic)], [1, []])
    }),
  )

  t.test(`${name} asks the leader about lost responses`, (t) =>
    CommandCluster.run(1, async (cluster) => {
      const write = await prepare(cluster, values(8000))
      const topic = await createTopic(cluster, 1)
      for (const [answered, applied] of [
        [0, 0],
        [0, 1],
        [1, 0],
        [1, 3],
        [2, 99],
      ] as const) {
        await topic.recreate()
        loseResponses(cluster, answered, applied)
        const failed = await write()
        t.match(failed.stderr, /The records for t-0 from .* may also have been written/)
        cluster.hooks.clear()
        t.match(await write(`--resume=${adviceOf(failed)}`), { exitCode: 0 })
        t.strictSame(await stored(topic), values(8000), `${answered} answered, ${applied} applied`)
      }
    }),
  )

  t.test(`${name} duplicates no request of the first attempt that arrives late`, (t) =>
    CommandCluster.run(1, async (cluster) => {
      const write = await prepare(cluster, values(4500))
      const topic = await createTopic(cluster, 1)
      for (const answered of [0, 1]) {
        for (const arrival of ['before the lookup', 0, 1, 2, 'after the end'] as const) {
          await topic.recreate()
          const deliver = holdRequests(cluster, answered)
          let result = await write()
          cluster.hooks.clear()
          if (arrival === 'before the lookup') await deliver()
          let count = 0
          cluster.hooks.add((api, _, proceed) =>
            api === 'Produce' && count++ === arrival ? deliver().then(() => proceed()) : undefined,
          )
          result = await write(`--resume=${adviceOf(result)}`)
          if (arrival === 0) {
            t.match(result, { exitCode: 1, stderr: /t-0: a delayed request of the earlier/ })
            result = await write(`--resume=${adviceOf(result)}`)
          }
          t.equal(result.exitCode, 0)
          cluster.hooks.clear()
          await deliver()
          t.strictSame(await stored(topic), values(4500), `${answered} answered, ${arrival}`)
        }
      }
    }),
  )

  t.test(`${name} keeps a late request in the token of a further failure`, (t) =>
    CommandCluster.run(1, async (cluster) => {
      const write = await prepare(cluster, values(2500))
      const topic = await createTopic(cluster, 1)
      for (const applied of [0, 1]) {
        await topic.recreate()
        const deliver = holdRequests(cluster, 1)
        const resume = `--resume=${adviceOf(await write())}`
        cluster.hooks.clear()
        loseResponses(cluster, 0, applied)
        const again = `--resume=${adviceOf(await write(resume))}`
        cluster.hooks.clear()
        await deliver()
        t.match(await write(again), { exitCode: 0 })
        if (applied === 1)
          t.match(await write(resume), { exitCode: 1, stderr: /later attempt has used this token/ })
        t.strictSame(await stored(topic), values(2500))
      }
    }),
  )

  t.test(`${name} finds its batches in the log if its producer has expired`, (t) =>
    CommandCluster.run(1, async (cluster) => {
      const write = await prepare(cluster, values(2500))
      const topic = await createTopic(cluster, 1)
      await expireProducersEarly(cluster)
      for (const [answered, applied] of [
        [0, 1],
        [1, 0],
        [1, 1],
      ] as const) {
        await topic.recreate()
        loseResponses(cluster, answered, applied)
        const failed = await write()
        cluster.hooks.clear()
        await cluster.sleep(EXPIRY_MS)
        t.match(await write(`--resume=${adviceOf(failed)}`), { exitCode: 0 })
        t.strictSame(await stored(topic), values(2500))
      }
    }),
  )

  t.test(`${name} repeats rows only on request if the leader cannot tell`, (t) =>
    CommandCluster.run(1, async (cluster) => {
      const write = await prepare(cluster, values(2500))
      const topic = await createTopic(cluster, 1)
      loseResponses(cluster, 1, 1)
      const failed = await write()
      cluster.hooks.clear()
      const before = await stored(topic)
      deny(cluster, 'DescribeProducers')
      const refused = await write(`--resume=${adviceOf(failed)}`)
      t.match(refused, { exitCode: 1, stderr: /cannot find out .* t-0 from .*Read permission/ })
      t.strictSame(await stored(topic), before)
      t.match(await write(`--resume=${adviceOf(refused)}`), { exitCode: 0 })
      const acknowledged = name === 'produce' ? 900 : 1000
      t.strictSame(await stored(topic), [...before, ...values(2500).slice(acknowledged)])
    }),
  )
}

t.test('late batches of single rows are not duplicated', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const lines = values(8, 150_000)
    const write = await WRITERS.import!(cluster, lines)
    const topic = await createTopic(cluster, 1)
    for (const arrival of [0, 1, 2, 6]) {
      await topic.recreate()
      const deliver = holdRequests(cluster, 1)
      const failed = await write()
      cluster.hooks.clear()
      let count = 0
      cluster.hooks.add((api, _, proceed) =>
        api === 'Produce' && count++ === arrival ? deliver().then(() => proceed()) : undefined,
      )
      t.match(await write(`--resume=${adviceOf(failed)}`), { exitCode: 0 })
      cluster.hooks.clear()
      t.strictSame(await stored(topic), lines, `arrival before request ${arrival}`)
    }
  }),
)

t.test('the retry of old records adds no duplicate after their producer has expired', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const topic = await createTopic(cluster, 1)
    const rows = rowsOf(values(2500), Math.floor(cluster.world.clock.now()) - 2 * DAY_MS)
    /** Loses one response. @param expires whether the leader then forgets the producer */
    const write = async (
      lost: number,
      expires: boolean,
      mayRead = true,
    ): Promise<CommandProcess> => {
      await topic.recreate()
      let count = 0
      cluster.hooks.clear()
      if (!mayRead) deny(cluster, 'Fetch')
      cluster.hooks.add((api, exchange, proceed) => {
        if (api !== 'Produce') return undefined
        if (count++ === lost) return Promise.resolve(proceed()).then(() => CLOSE_CONNECTION)
        if (expires && count > lost) asNewProducer(exchange)
        return undefined
      })
      return samsa(cluster, ['import', 't', '-', '--rows=records'], rows)
    }
    for (const lost of [0, 1, 2]) {
      t.match(await write(lost, true), { exitCode: 0, stdout: /imported 2500/ })
      t.strictSame(await stored(topic), values(2500))
    }
    t.match(await write(1, false, false), { exitCode: 0, stdout: /imported 2500/ })
    for (const lost of [1, 2])
      t.match(await write(lost, true, false), {
        exitCode: 1,
        stderr: /t-0 may have .* line \d001 .* twice/,
      })
  }),
)

t.test('a late copy of old records is reported if their producer has expired', (t) =>
  CommandCluster.run(1, async (cluster) => {
    cluster.settings = { 'producer.id.expiration.check.interval.ms': 1000 }
    for (const id of BROKER_IDS) {
      await cluster.stop(id)
      await cluster.startNode(id)
    }
    const topic = await createTopic(cluster, 1)
    const rows = rowsOf(values(3500), Math.floor(cluster.world.clock.now()) - 2 * DAY_MS)
    const write = (...flags: string[]) =>
      samsa(cluster, ['import', 't', '-', '--rows=records', ...flags], rows)
    for (const arrival of [0, 1, 2, 'never']) {
      await topic.recreate()
      const deliver = holdRequests(cluster, 1)
      const failed = await write()
      cluster.hooks.clear()
      let count = 0
      cluster.hooks.add((api, _, proceed) =>
        api === 'Produce' && count++ === arrival
          ? cluster
              .sleep(2000)
              .then(deliver)
              .then(() => cluster.sleep(2000))
              .then(() => proceed())
          : undefined,
      )
      const resumed = await write(`--resume=${adviceOf(failed)}`)
      cluster.hooks.clear()
      const start = { 0: 1000, 1: 1001, 2: 2001 }[arrival as 0]
      const report = new RegExp(`t-0 has duplicates at the offsets ${start} to ${start + 999}`)
      t.match(resumed, start === undefined ? { exitCode: 0 } : { exitCode: 1, stderr: report })
      if (start !== undefined) t.match(resumed.stderr, /3500 of 3500 records were written/)
      t.equal((await stored(topic)).length, start === undefined ? 3500 : 4500)
    }
  }),
)

t.test('if every response has arrived, a resume asks only whether its token has been used', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const write = await WRITERS.produce!(cluster, values(8000))
    const topic = await createTopic(cluster, 1)
    const apis: string[] = []
    let count = 0
    cluster.hooks.add((api, exchange) => {
      apis.push(api)
      return api === 'Produce' && ++count === 3 ? refuse(exchange, 'POLICY_VIOLATION') : undefined
    })
    const token = adviceOf(await write())!
    t.match(token, /^p\d+::1800\+[\w-]{6}:[0-9a-f]+$/)
    t.notOk(apis.includes('DescribeProducers'))
    await write(`--resume=${token}`)
    t.strictSame(await stored(topic), values(8000))
    t.equal(apis.filter((api) => api === 'DescribeProducers').length, 1)
  }),
)

t.test("a resume without the Read permission, or with a follower's answer, does not guess", (t) =>
  CommandCluster.run(1, async (cluster) => {
    const write = await WRITERS.import!(cluster, values(2500))
    const topic = await createTopic(cluster, 1)
    loseResponses(cluster, 1, 1)
    const resume = `--resume=${adviceOf(await write())}`
    for (const [failing, error, message] of [
      ['DescribeProducers', 'TOPIC_AUTHORIZATION_FAILED', /cannot find out .* Read permission/],
      ['ListOffsets', 'NOT_LEADER_OR_FOLLOWER', /NOT_LEADER_OR_FOLLOWER/],
    ] as const) {
      cluster.hooks.clear()
      cluster.hooks.add((api, exchange) => (api === failing ? refuse(exchange, error) : undefined))
      t.match(await write(resume), { exitCode: 1, stderr: message })
    }
    t.strictSame(await stored(topic), values(2000))
  }),
)

t.test('old records have one batch in flight, because their producer can expire', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster, 1)
    const overlap = watchOverlap(cluster)
    const rows = rowsOf(values(4000), Math.floor(cluster.world.clock.now()) - 2 * DAY_MS)
    t.match(await samsa(cluster, ['import', 't', '-', '--rows=records'], rows), {
      exitCode: 0,
      stdout: /imported 4000/,
    })
    t.equal(overlap(), 1)
  }),
)

t.test('a batch behind a rejected one is reported, and gives no token', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster, 1)
    let count = 0
    cluster.hooks.add((api, exchange) => {
      if (api !== 'Produce' || ++count === 1) return undefined
      const response = refuse(exchange, 'NOT_ENOUGH_REPLICAS') as ProduceResponse
      // A leader without the producer's state accepts any sequence number.
      if (count === 3)
        Object.assign(response.responses[0]!.partitionResponses[0]!, { errorCode: 0 })
      return response
    })
    const { stderr } = await samsa(cluster, ['import', 't', '-'], rowsOf(values(3000)))
    t.match(stderr, /accepted the batch that starts with line 2001, but lacks .* line 1001/)
    t.notMatch(stderr, /--resume/)
  }),
)

t.test('no request of a write times out under a quota', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const topic = await createTopic(cluster, 1)
    await setQuota(cluster, 20_000)
    let count = 0
    cluster.hooks.add((api) => void (api === 'Produce' && count++))
    const lines = values(12, 200_000)
    t.match(await samsa(cluster, ['produce', 't'], textOf(lines)), { exitCode: 0 })
    t.strictSame([count, (await stored(topic)).length], [12, 12])
  }),
)

t.test('a write adapts to a cluster that closes the connection for a large request', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const topic = await createTopic(cluster, 60)
    let refusals = 0
    cluster.hooks.add((_, { frame }) => {
      if (frame.length <= 1_000_000) return undefined
      refusals++
      return CLOSE_CONNECTION
    })
    const { exitCode } = await samsa(cluster, ['produce', 't'], textOf(values(240, 100_000)))
    t.strictSame([exitCode, (await stored(topic)).length], [0, 240])
    t.ok(refusals > 0 && refusals <= 12, `${refusals} refusals`)
  }),
)

t.test('a write is retried while its leader or the metadata lacks the partition', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const topic = await createTopic(cluster, 2)
    let failures = 0
    cluster.hooks.add((api, exchange) => {
      if (api === 'Produce' && failures < 6) {
        failures++
        return refuse(exchange, 'UNKNOWN_TOPIC_OR_PARTITION')
      }
      if (api !== 'Metadata' || failures !== 3) return undefined
      failures++
      return refuse(exchange, 'LEADER_NOT_AVAILABLE')
    })
    t.match(await samsa(cluster, ['produce', 't', 'a', '--partition=1']), { exitCode: 0 })
    t.strictSame(
      (await topic.log()).map(({ partition }) => partition),
      [1],
    )
    const { stderr } = await samsa(cluster, ['produce', 't', 'a', '--partition=2'])
    t.match(stderr, /t has no partition 2/)
  }),
)
