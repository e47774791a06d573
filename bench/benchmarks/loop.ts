import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { startProbedBareServer } from '../support/baselines/start.ts'
import type { Benchmark, BenchmarkOptions } from '../support/benchmark.ts'
import { Connection } from '../support/load/connection.ts'
import { load } from '../support/load/load.ts'
import {
  configureTopic,
  createTopic,
  deleteTopic,
  fetchAll,
  isAcknowledged,
  leaderCount,
  listEndOffsets,
  offsetAt,
  produceToAll,
} from '../support/load/requests.ts'
import { type LongestPause, longestPauseOf } from '../support/longest-pause.ts'
import { RegistryBroker } from '../support/registry-broker.ts'
import type { Report } from '../support/report.ts'
import { untilCompacted } from './compaction.ts'

const SEGMENT_BYTES = 10e6
const SETTINGS = {
  'log.segment.bytes': String(SEGMENT_BYTES),
  'log.segment.delete.delay.ms': '1000',
  'log.retention.check.interval.ms': '1000',
  'log.cleaner.backoff.ms': '100',
  'group.consumer.assignment.interval.ms': '0',
  'metadata.log.max.record.bytes.between.snapshots': '500000',
}
const SETTLE_MS = 1500
const EARLIEST_TIMESTAMP = -2n

function reportPause(report: Report, name: string, { pauseMs, ownMs }: LongestPause): void {
  report.add('samsa', { [`${name}: longest pause, ms`]: pauseMs, [`${name}: own work, ms`]: ownMs })
}

/** Runs workloads one by one and reports the longest event-loop pause of each. */
class Steps {
  #broker: RegistryBroker | undefined
  private readonly directory: string
  private readonly report: Report

  constructor(directory: string, report: Report) {
    this.directory = directory
    this.report = report
  }

  get broker(): RegistryBroker {
    return this.#broker!
  }

  async start(name: string): Promise<void> {
    const settings = Object.entries(SETTINGS).flatMap(([key, value]) => [
      '--set',
      `${key}=${value}`,
    ])
    const options = ['--no-console', '--data-dir', this.directory, ...settings]
    this.#broker = await RegistryBroker.start(options, { isProbed: true })
    await this.#reportPause(name)
  }

  async run(name: string, work: (port: number) => Promise<unknown>): Promise<void> {
    await this.broker.longestPause()
    await work(this.broker.port)
    await this.#reportPause(name)
  }

  async stop(): Promise<void> {
    await this.#broker?.stop()
    this.#broker = undefined
  }

  async #reportPause(name: string): Promise<void> {
    reportPause(this.report, name, await this.broker.longestPause())
  }
}

type Part = (steps: Steps, options: BenchmarkOptions) => Promise<void>

async function recompression(steps: Steps, { seconds }: BenchmarkOptions): Promise<void> {
  const { port } = steps.broker
  await createTopic(port, 'recompressed', 4)
  await configureTopic(port, 'recompressed', 'compression.type', 'zstd')
  await steps.run('first recompression', () => load(port, 'produce', 'recompressed', 0.1))
  await steps.run('sustained recompression', () => load(port, 'produce', 'recompressed', seconds))
}

async function compaction(steps: Steps, { amount, directory }: BenchmarkOptions): Promise<void> {
  const { port } = steps.broker
  await createTopic(port, 'compacted', 1)
  await load(port, 'fill-keyed', 'compacted', amount(300e6, 2 * SEGMENT_BYTES), 100_000)
  await steps.run('a log is compacted', async () => {
    await configureTopic(port, 'compacted', 'cleanup.policy', 'compact')
    await untilCompacted(directory, 'compacted')
  })
}

async function deletion(steps: Steps, { amount }: BenchmarkOptions): Promise<void> {
  const { port } = steps.broker
  const partitions = amount(1000, 10)
  await createTopic(port, 'deleted', partitions)
  await load(port, 'each', 'deleted', partitions)
  await load(port, 'fill', 'deleted', amount(500e6, 1e6), Date.now())
  await steps.run(`a topic with ${partitions} partitions is deleted`, async () => {
    await deleteTopic(port, 'deleted')
    await pause(SETTLE_MS)
  })
}

async function manySegments(steps: Steps, { amount, directory }: BenchmarkOptions): Promise<void> {
  const segments = amount(1000, 10)
  const works: Readonly<Record<string, (port: number, topic: string) => Promise<void>>> = {
    'are searched by timestamp': async (port, topic) => {
      await offsetAt(port, topic, BigInt(Date.now()))
    },
    expire: async (port, topic) => {
      await configureTopic(port, topic, 'retention.ms', '1')
      while ((await offsetAt(port, topic, EARLIEST_TIMESTAMP)) < segments) await pause(100)
    },
    'are compacted': async (port, topic) => {
      await configureTopic(port, topic, 'cleanup.policy', 'compact')
      await untilCompacted(directory, topic)
    },
    'are deleted with their topic': deleteTopic,
  }
  const topicOf = (name: string): string => name.replaceAll(' ', '-')
  for (const topic of Object.keys(works).map(topicOf)) {
    await createTopic(steps.broker.port, topic, 1, 1, undefined, { 'segment.ms': '1' })
    await load(steps.broker.port, 'fill-segments', topic, segments)
  }
  // Restart, so that the indexes must be loaded too.
  await steps.stop()
  await steps.start(`start with ${Object.keys(works).length * segments} segments`)
  for (const [name, work] of Object.entries(works)) {
    await steps.run(`${segments} segments ${name}`, async (port) => {
      await work(port, topicOf(name))
      await pause(amount(2 * SETTLE_MS, 0))
    })
  }
}

async function manyPartitions(steps: Steps, { amount }: BenchmarkOptions): Promise<void> {
  const partitions = amount(1000, 10)
  const topics = Array.from({ length: 10 }, (_, index) => `many-${index}`)
  await steps.run(`${10 * partitions} partitions are created`, async (port) => {
    for (const topic of topics) await createTopic(port, topic, partitions)
  })
  await steps.run('Metadata for each topic', async (port) => {
    for (const topic of topics) await leaderCount(port, topic)
  })
  await steps.run('Metadata for all topics', (port) => leaderCount(port))
  await steps.run('ListOffsets for half of the partitions', (port) =>
    listEndOffsets(port, topics.slice(0, 5), partitions),
  )
  await steps.run('Fetch for the other half', (port) => fetchAll(port, topics.slice(5), partitions))
  await steps.run(`first Produce to ${partitions} partitions`, (port) =>
    produceToAll(port, topics[0]!, partitions),
  )
  await steps.run('one more topic is created and deleted', async (port) => {
    await createTopic(port, 'one-more', 1)
    await isAcknowledged(port, 'one-more')
    await deleteTopic(port, 'one-more')
  })
  await steps.stop()
  await steps.start('start from a snapshot with all partitions')
}

async function largeGroup(steps: Steps, { amount, seconds }: BenchmarkOptions): Promise<void> {
  const { port, pid } = steps.broker
  const members = amount(1000, 10)
  // The first group also pays for compiling the coordinator and growing the kernel's descriptor table.
  for (const which of ['first', 'second']) {
    await createTopic(port, which, members)
    await steps.run(`a ${which} group of ${members} members forms`, () =>
      load(port, 'large-consumer', which, pid, members, members, seconds),
    )
  }
}

/** The baseline: the pause that V8 and the kernel cause in any server that accepts this many connections. */
async function floor(_: Steps, { amount, directory, report }: BenchmarkOptions): Promise<void> {
  const bare = await startProbedBareServer(join(directory, 'bare'))
  const clients = amount(1000, 10)
  const connections: Connection[] = []
  try {
    await longestPauseOf(bare.process)
    while (connections.length < clients) connections.push(await Connection.open(bare.port))
    await pause(amount(SETTLE_MS, 0))
    reportPause(
      report,
      `a ${bare.name} accepts ${clients} connections`,
      await longestPauseOf(bare.process),
    )
  } finally {
    for (const connection of connections) connection.close()
    await bare.stop()
  }
}

const PARTS: Readonly<Record<string, Part>> = {
  recompression,
  compaction,
  deletion,
  segments: manySegments,
  partitions: manyPartitions,
  group: largeGroup,
  floor,
}

/** Measures event-loop pauses during bulk operations. The bound is 50 ms. */
export const loop: Benchmark = async (options) => {
  for (let round = 0; round < options.rounds; round++) {
    const directory = join(options.directory, String(round))
    const steps = new Steps(directory, options.report)
    try {
      await steps.start('start with an empty directory')
      for (const [name, part] of Object.entries(PARTS)) {
        if ((options.only ?? name) === name) await part(steps, { ...options, directory })
      }
    } finally {
      await steps.stop()
      rmSync(directory, { recursive: true, force: true })
    }
  }
}
