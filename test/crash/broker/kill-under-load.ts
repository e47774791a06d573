import type { Test } from '#tap'
import { seededRandom } from '../../../src/env/random.ts'
import { Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import {
  BrokerGoneError,
  Committer,
  ConfigUpdater,
  PARTITIONS,
  prepare,
  RetryingClient,
  readCommitted,
  readPartition,
  readRetentionMs,
  readTopics,
  TopicCreator,
  Writer,
} from '../../support/workload/workload.ts'

/** The maximum number of batches that are acknowledged before a kill. */
const MAX_BATCHES = 400
const MAX_BATCH_RECORDS = 20

export type Tap = Pick<Test, 'strictSame' | 'ok' | 'equal' | 'teardown'>

class Scenario {
  readonly writers = Array.from({ length: PARTITIONS }, (_, partition) => new Writer(partition))
  readonly committer = new Committer()
  readonly creator = new TopicCreator()
  readonly configUpdater = new ConfigUpdater()

  /** Runs all clients concurrently, and kills the broker after `batches` acknowledged batches. */
  async runUntilKilled(
    samsa: Samsa,
    port: number,
    batches: number,
    randomInt: (bound: number) => number,
  ) {
    let left = batches
    const written = () => {
      if (--left === 0) void samsa.kill('SIGKILL')
    }
    const tasks = [
      ...this.writers.map((writer) => async (connection: RetryingClient) => {
        await writer.write(connection, 1 + randomInt(MAX_BATCH_RECORDS))
        written()
      }),
      (connection: RetryingClient) => this.committer.commit(connection),
      (connection: RetryingClient) => this.creator.create(connection),
      (connection: RetryingClient) => this.configUpdater.alter(connection),
    ]
    await Promise.all(tasks.map((work) => repeatUntilBrokerGone(port, work)))
    await samsa.ended()
  }

  /** Checks that acknowledged writes survived, once and in order. Unacknowledged ones are optional. */
  async check(t: Tap, port: number, when: string): Promise<void> {
    const connection = new RetryingClient(port)
    await checkWritten(t, connection, this.writers, when)
    const { acknowledged, sent } = this.committer
    const committed = await readCommitted(connection)
    t.ok(
      committed >= acknowledged && committed <= sent,
      `${when}: offset ${committed} of ${acknowledged} to ${sent}`,
    )
    const set = await readRetentionMs(connection)
    t.ok(
      set >= this.configUpdater.acknowledged && set <= this.configUpdater.sent,
      `${when}: retention.ms ${set} of ${this.configUpdater.acknowledged} to ${this.configUpdater.sent}`,
    )
    const topics = new Set(await readTopics(connection))
    const missing = Array.from({ length: this.creator.acknowledged }, (_, i) => `topic-${i}`)
    t.strictSame(
      missing.filter((topic) => !topics.has(topic)),
      [],
      `${when}: ${this.creator.acknowledged} topics`,
    )
    connection.close()
  }
}

/** Checks that acknowledged records survived, once and in order. Unacknowledged ones are optional. */
export async function checkWritten(
  t: Tap,
  connection: RetryingClient,
  writers: readonly Writer[],
  when: string,
): Promise<void> {
  for (const [partition, { acknowledged, sent }] of writers.entries()) {
    const values = await readPartition(connection, partition)
    t.strictSame(
      values,
      values.map((_, i) => `${i}`),
      `${when}: partition ${partition} has each record once, in order`,
    )
    const { length } = values
    t.ok(
      length === acknowledged || length === sent,
      `${when}: ${length} of ${acknowledged} to ${sent} records`,
    )
  }
}

/** Repeats `work` until the broker is gone. */
export async function repeatUntilBrokerGone(
  port: number,
  work: (connection: RetryingClient) => Promise<void>,
): Promise<void> {
  const connection = new RetryingClient(port)
  try {
    for (;;) await work(connection)
  } catch (error) {
    if (!(error instanceof BrokerGoneError)) throw error
  } finally {
    connection.close()
  }
}

async function startSamsa(t: Tap, directory: string): Promise<{ samsa: Samsa; port: number }> {
  const samsa = new Samsa(t, directory, ['--port', '0', '--data-dir', 'data'])
  const { port } = await samsa.ready()
  return { samsa, port }
}

/**
 * Kills the broker `kills` times while producers, a group and an admin client are active. `seed` determines
 * the number of acknowledged batches before each kill. Checks that all acknowledged writes survive each
 * restart and a final clean shutdown.
 */
export async function killUnderLoad(t: Tap, seed: number, kills: number): Promise<void> {
  const randomInt = seededRandom(seed).int
  const directory = temporaryDirectory(t)
  const scenario = new Scenario()
  for (let kill = 1; kill <= kills; kill++) {
    const { samsa, port } = await startSamsa(t, directory)
    if (kill === 1) await prepare(new RetryingClient(port))
    else await scenario.check(t, port, `after kill ${kill - 1}`)
    await scenario.runUntilKilled(samsa, port, 1 + randomInt(MAX_BATCHES), randomInt)
  }
  const { samsa, port } = await startSamsa(t, directory)
  await scenario.check(t, port, `after kill ${kills}`)
  t.equal(await samsa.kill('SIGTERM'), 143, 'a clean shutdown')
  const last = await startSamsa(t, directory)
  await scenario.check(t, last.port, 'after a clean shutdown')
  await last.samsa.kill('SIGTERM')
}
