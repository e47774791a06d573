// Runs a command on two topics whose partitions all have the same batches, and compares its durations.

import { assertInvariant } from '../../support/broken-invariant.ts'
import type { CommandCluster, RequestHook } from './cluster.ts'
import { type CommandProcess, samsa } from './command-process.ts'
import { ModelTopic, type Outcome } from './model-topic.ts'

const CONSTANT = 'sequential round trips do not grow with the number of partitions'
/** The delay of each request. A broker processes one request of a connection at a time, so pipelining hides nothing. */
const LATENCY_MS = 200
/** A request can just miss the one that it would have shared. */
const SPARE_ROUND_TRIPS = 4
/** Two for each broker. */
const FEW_PARTITIONS = 6

/** In these, TOPIC is a topic, and EARLY and LATE are times. */
export const PARTITION_COMMANDS = [
  'consume TOPIC --exit',
  'consume TOPIC --exit --from EARLY',
  'consume TOPIC, --exit --from EARLY',
  'consume TOPIC --last 1000',
  'records TOPIC',
  'records TOPIC --from EARLY --until LATE',
  'export TOPIC',
  'export TOPIC --until LATE',
  'export TOPIC --from EARLY --until LATE --by-position',
  'resend TOPIC --to TOPIC --from EARLY --dry-run',
  'groups reset g --topic TOPIC --to EARLY',
  'groups reset g --topic TOPIC --to earliest --dry-run',
  'topics trim TOPIC --before EARLY',
  'topics purge TOPIC',
]

interface Batch {
  readonly outcome: Outcome
  readonly times: readonly number[]
}

/** Runs a command with latency, and measures its duration in round trips. */
export async function withLatency(
  cluster: CommandCluster,
  line: string,
): Promise<{ process: CommandProcess; roundTrips: number }> {
  const delay: RequestHook = (_api, _exchange, proceed) =>
    cluster.sleep(LATENCY_MS).then(() => proceed())
  cluster.hooks.add(delay)
  const startMs = cluster.world.passedMs
  const process = await samsa(cluster, line.split(' '))
  cluster.hooks.delete(delay)
  return { process, roundTrips: Math.floor((cluster.world.passedMs - startMs) / LATENCY_MS) }
}

async function roundTripsOf(cluster: CommandCluster, line: string): Promise<number> {
  const { process, roundTrips } = await withLatency(cluster, line)
  assertInvariant(CONSTANT, process.exitCode === 0, () => process.stderr)
  return roundTrips
}

async function createTopic(
  cluster: CommandCluster,
  partitions: number,
  batches: readonly Batch[],
): Promise<ModelTopic> {
  const shape = { partitions, replicas: 1, valueBytes: 20, hasKeys: false }
  const topic = new ModelTopic(cluster, `p${partitions}`, shape)
  await topic.create()
  for (const partition of topic.indexes) {
    for (const { outcome, times } of batches) {
      const rest = [...times]
      await topic.append(partition, times.length, outcome, () => rest.shift()!)
    }
  }
  return topic
}

export async function simulateRoundTrips(
  cluster: CommandCluster,
  manyPartitions = 30,
  commands = Array.from({ length: 3 }, () => cluster.pick(PARTITION_COMMANDS)),
): Promise<string[]> {
  const randomTime = (): number => 1000 * (1 + cluster.random.int(10))
  const batches = Array.from({ length: 1 + cluster.random.int(3) }, () => ({
    outcome: cluster.pick<Outcome>(['plain', 'plain', 'committed', 'aborted']),
    times: [randomTime(), randomTime()],
  }))
  cluster.note(`batches: ${JSON.stringify(batches)}`)
  const few = await createTopic(cluster, FEW_PARTITIONS, batches)
  const many = await createTopic(cluster, manyPartitions, batches)
  const offsets = [{ topic: few.name, partition: 0, offset: 0n }]
  await cluster.persist(() => cluster.admin.commitOffsets('g', offsets))
  await cluster.sleep(3000)
  for (const command of commands) {
    const times = [randomTime(), randomTime()]
    const line = command
      .replace('EARLY', `@${Math.min(...times)}`)
      .replace('LATE', `@${Math.max(...times)}`)
    const expected = await roundTripsOf(cluster, line.replaceAll('TOPIC', few.name))
    const actual = await roundTripsOf(cluster, line.replaceAll('TOPIC', many.name))
    assertInvariant(CONSTANT, actual <= expected + SPARE_ROUND_TRIPS, () => {
      return `${line} takes ${expected} with ${FEW_PARTITIONS} partitions, and ${actual} with ${manyPartitions}`
    })
  }
  return commands
}
