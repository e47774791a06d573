// @timeout 1800

// Cases of times that the generated runs do not include.

import { t } from '#tap'
import { PooledResponse } from '../../../src/network/handler.ts'
import type { FetchResponse } from '../../../src/protocol/schema/fetch.ts'
import type {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from '../../../src/protocol/schema/list-offsets.ts'
import { MAX_EMPTY_RESPONSES } from '../../../src/tools/cluster-client/consumer/partition-scan.ts'
import { CommandCluster } from './cluster.ts'
import { samsa } from './command-process.ts'
import { refuse } from './disturbances.ts'
import { idOf, ModelTopic } from './model-topic.ts'

const SHAPE = { partitions: 1, replicas: 1, valueBytes: 10, hasKeys: false }
const run = (cluster: CommandCluster, line: string) => samsa(cluster, line.split(' '))
const idsIn = async (topic: ModelTopic) =>
  (await topic.log()).map(({ value }) => idOf(value)).join()

/** Creates the topic `t` with three transactions of two records. @returns the time of `r4` too */
async function createTopic(cluster: CommandCluster) {
  const topic = new ModelTopic(cluster, 't', SHAPE)
  await topic.create()
  for (let i = 0; i < 3; i++) await topic.append(0, 2, 'committed')
  await cluster.sleep(500)
  return { topic, time: `@${topic.written[4]!.timestamp}` }
}

t.test('a lookup that finds nothing does not make a trim delete newer records', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const { topic, time } = await createTopic(cluster)
    // Apache Kafka responds so if the matches of the first candidate segment have been deleted.
    cluster.hooks.add((api, { request }, proceed) => {
      if (api !== 'ListOffsets') return undefined
      if ((request as ListOffsetsRequest).topics[0]!.partitions[0]!.timestamp < 0n) return undefined
      return Promise.resolve(proceed()).then((response) => {
        const [partition] = (response as ListOffsetsResponse).topics[0]!.partitions
        Object.assign(partition!, { offset: -1, timestamp: -1n })
        return response
      })
    })
    t.equal((await run(cluster, `topics trim t --before ${time}`)).stderr, '')
    t.equal(await idsIn(topic), 'r4,r5')
  }),
)

t.test('a time after all records needs no fetch', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster)
    cluster.hooks.add((api) => void (api === 'Fetch' && t.fail('a fetch')))
    const { exitCode, stdout } = await run(cluster, 'consume t -e --from 2100-01-01')
    t.strictSame([exitCode, stdout], [0, ''])
  }),
)

for (const error of ['TOPIC_AUTHORIZATION_FAILED', 'KAFKA_STORAGE_ERROR'] as const) {
  t.test(`with ${error} for fetches, a trim keeps too much, and a preview has no time`, (t) =>
    CommandCluster.run(1, async (cluster) => {
      const { topic, time } = await createTopic(cluster)
      cluster.hooks.add((api, exchange) => (api === 'Fetch' ? refuse(exchange, error) : undefined))
      const trim = await run(cluster, `topics trim t --before ${time}`)
      t.equal(trim.exitCode, 0)
      t.match(trim.stderr, new RegExp(`warning: offset 2 of t-0 may be before .*${error}`))
      t.equal(await idsIn(topic), 'r2,r3,r4,r5')
      const preview = await run(cluster, 'groups reset g --topic t --to earliest --dry-run')
      t.match(preview, { exitCode: 0, stdout: /0 +2 +-/, stderr: /has an unknown timestamp/ })
    }),
  )
}

t.test('an open transaction causes a warning only if it hides a record of the range', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const { topic, time } = await createTopic(cluster)
    await topic.append(0, 1, 'open')
    t.equal((await run(cluster, `consume t --until ${time}`)).stderr, '')
    t.match((await run(cluster, 'consume t --until now')).stderr, /a transaction is open/)
  }),
)

for (const option of ['', ' --by-position']) {
  t.test(`a resumed resend${option} keeps the range of its relative times`, (t) =>
    CommandCluster.run(1, async (cluster) => {
      await createTopic(cluster)
      const target = new ModelTopic(cluster, 'target', {
        ...SHAPE,
        configs: { 'max.message.bytes': '110' },
      })
      await target.create()
      let accepted = 0
      cluster.hooks.add((api, exchange) =>
        api === 'Produce' && accepted++ >= 1 ? refuse(exchange, 'POLICY_VIOLATION') : undefined,
      )
      const line = `resend t --to target --from 5m --until now${option}`
      const [, token] = /--resume '?([^\s']+)/.exec((await run(cluster, line)).stderr)!
      cluster.hooks.clear()
      await cluster.sleep(300_000)
      if (option === '') {
        const changed = await run(cluster, `${line} --by-position --resume ${token}`)
        t.match(changed, { exitCode: 2, stderr: /belongs to a resend without --by-position/ })
      }
      t.equal((await run(cluster, `${line} --resume ${token}`)).exitCode, 0)
      t.equal(await idsIn(target), 'r0,r1,r2,r3,r4,r5')
    }),
  )
}

/** Creates the topic `t` with one batch for each list of times. */
async function createEvents(cluster: CommandCluster, batches: number[][]): Promise<void> {
  const topic = new ModelTopic(cluster, 't', SHAPE)
  await topic.create()
  for (const times of batches) await topic.append(0, times.length, 'plain', () => times.shift()!)
}

t.test('a time range warns about its late records, also if it is read in steps', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createEvents(cluster, [[5], [10, 6], [7, 8, 9], [11], [20], [4]])
    const warning =
      'samsa: warning: the time range omits 4 records of t-0 that arrived within it, with a timestamp before 1970-01-01T00:00:00.010Z. To include such late records, add --by-position\n'
    const range = '--from @10 --until @20'
    for (const line of ['consume t', 'export t', 'consume t --last 3', 'consume t,']) {
      t.equal((await run(cluster, `${line} ${range}`)).stderr, warning, line)
    }
    const { lines, stderr } = await run(cluster, `consume t ${range} --by-position`)
    t.strictSame([lines.map(idOf).join(), stderr], ['r1,r2,r3,r4,r5,r6', ''])
  }),
)

t.test('--by-position warns if an open transaction has the record of its end', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const { topic } = await createTopic(cluster)
    await topic.append(0, 2, 'open')
    const until = (index: number) =>
      run(cluster, `consume t --by-position --until @${topic.written[index]!.timestamp}`)
    t.equal((await until(5)).stderr, '')
    t.match((await until(6)).stderr, /^samsa: warning: no committed record of t-0 is at or .*\n$/)
    t.match((await until(7)).stderr, /^samsa: warning: .* where a transaction is open\n$/)
  }),
)

/** Changes the records of the next Fetch responses. */
function changeFetches(
  cluster: CommandCluster,
  count: number,
  change: (records: Buffer) => Buffer,
) {
  let remaining = count
  cluster.hooks.add((api, _, proceed) => {
    if (api !== 'Fetch' || remaining-- <= 0) return undefined
    return Promise.resolve(proceed()).then((result) => {
      const response = result instanceof PooledResponse ? result.message : result
      const partition = (response as FetchResponse).responses[0]!.partitions[0]!
      Object.assign(partition, { records: change(Buffer.concat([partition.records ?? []].flat())) })
      return result
    })
  })
}

t.test('a search repeats empty fetches up to its limit, and then keeps the records', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const { topic, time } = await createTopic(cluster)
    changeFetches(cluster, MAX_EMPTY_RESPONSES, () => Buffer.alloc(0))
    const trim = () => run(cluster, `topics trim t --before ${time}`)
    t.match((await trim()).stderr, /may be before .* the leader returns no records at offset 2/)
    t.equal(await idsIn(topic), 'r2,r3,r4,r5')
    changeFetches(cluster, MAX_EMPTY_RESPONSES - 1, () => Buffer.alloc(0))
    t.equal((await trim()).stderr, '')
    t.equal(await idsIn(topic), 'r4,r5')
  }),
)

t.test('a search that starts within a corrupt batch stops at its own start', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster)
    await run(cluster, 'topics trim t --before 4')
    changeFetches(cluster, Number.POSITIVE_INFINITY, (records) => {
      // The byte belongs to the first record.
      records[70]! ^= 1
      return records
    })
    const { stderr } = await run(cluster, 'groups reset g --topic t --to @0 --dry-run')
    t.match(stderr, /offset 4 of t-0 may be before the first record .* does not match its CRC/)
  }),
)
