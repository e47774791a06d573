import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { placeReplicas } from '../../../src/controller/topics/replica-placement.ts'
import { type Random, systemRandom } from '../../../src/env/random.ts'
import { KafkaError } from '../../../src/protocol/errors.ts'
import { Cluster } from './cluster.ts'

/** See `test/golden/GoldenPlacements.java`. */
interface GoldenPlacement {
  readonly brokers: readonly { id: number; rack: string | null; fenced: boolean }[]
  readonly chance: number
  readonly partitions: number
  readonly factor: number
  readonly answer: readonly (readonly number[])[] | string
}

function place({ brokers, chance, partitions, factor }: GoldenPlacement) {
  const cluster = new Cluster()
  for (const { id, rack, fenced } of brokers) {
    if (fenced) cluster.register(id, { rack })
    else cluster.start(id, { rack })
  }
  const random: Random = { ...systemRandom, int: (bound) => chance % bound }
  try {
    return placeReplicas(cluster.state, partitions, factor, random)
  } catch (error) {
    if (error instanceof KafkaError) return error.message
    throw error
  }
}

t.test('replica placement matches Apache Kafka', async (t) => {
  const text = readFileSync(join(process.cwd(), 'test/golden/placements.jsonl'), 'utf8')
  for (const [index, line] of text.trimEnd().split('\n').entries()) {
    const golden: GoldenPlacement = JSON.parse(line)
    t.strictSame(place(golden), golden.answer, `line ${index + 1}`)
  }
})

t.test('a stopped broker still receives replicas', async (t) => {
  const cluster = new Cluster()
  for (const id of [1, 2, 3]) cluster.start(id)
  cluster.create('led', 3, 1)
  cluster.heartbeat(3, { wantShutDown: true })
  t.match(cluster.state.brokers.get(3), { fenced: false, inControlledShutdown: true })
  t.match(cluster.create('orders', 1, 3), { errorMessage: /only 2 broker\(s\) are registered/ })
  for (const id of [1, 2]) cluster.heartbeat(id)
  t.match(cluster.heartbeat(3, { wantShutDown: true }).response, { shouldShutDown: true })
  t.match(cluster.create('orders', 1, 3), { errorCode: 0 })
  const { replicas, isr } = cluster.partition('orders')
  t.strictSame([replicas.length, [...isr].sort()], [3, [1, 2]])
})
