// @tools kafka
// @weight 2
// @timeout 600

import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { ApiKey } from '../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../src/protocol/errors.ts'
import {
  type ApacheKafka,
  installApacheKafka,
  missingForApacheKafka,
  startApacheKafka,
} from '../support/apache-kafka/apache-kafka.ts'
import { dumpDataDirectory } from '../support/apache-kafka/dump-log.ts'
import { freePort } from '../support/ports.ts'
import { sameLog } from '../support/same-log.ts'
import { Samsa } from '../support/samsa-command.ts'
import { type Teardown, temporaryDirectory } from '../support/teardown.ts'
import { until } from '../support/until.ts'
import { WireClient } from '../support/wire-client.ts'

const missing = missingForApacheKafka()
const SAMSA = 1
const KAFKAS = [2, 3]
const IDS = [SAMSA, ...KAFKAS]
/** The cluster id with which Apache Kafka's directories are formatted. */
const CLUSTER_ID = 'c2Ftc2EtdGVzdC1jbHVzdA'
const METADATA_DIRECTORY = '__cluster_metadata-0'
const SNAPSHOT = /^\d+-\d+\.checkpoint$/
const UNEXPECTED_ERROR =
  /IllegalState|fatal|[Uu]nsupported|does not support|ERROR .*\b(raft|QuorumController)\b/
/** The maximum number of elections until samsa wins one. */
const MAX_ROUNDS = 6
const METADATA = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]

/** A quorum of one samsa controller and two Apache Kafka nodes. */
class MixedQuorum {
  readonly #ports = new Map<number, number>()
  readonly #running = new Map<number, { kill(): Promise<unknown>; stop(): Promise<unknown> }>()
  private readonly t: Teardown
  private readonly directory: string

  constructor(t: Teardown, directory: string) {
    this.t = t
    this.directory = directory
    t.teardown(() => Promise.all([...this.#running.values()].map((node) => node.kill())))
  }

  get dataDirectories(): string[] {
    return IDS.map((id) => this.directoryOf(id))
  }

  directoryOf(id: number): string {
    return join(this.directory, String(id), 'data')
  }

  /** Returns the errors in an Apache Kafka node's log that killing other nodes does not explain. */
  errorsOf(id: number): string[] {
    const log = readFileSync(join(this.directory, String(id), 'server.log'), 'utf8')
    return log.split('\n').filter((line) => UNEXPECTED_ERROR.test(line))
  }

  async choosePorts(): Promise<void> {
    for (const id of IDS) this.#ports.set(id, await freePort())
  }

  async start(id: number): Promise<void> {
    if (id === SAMSA) await this.#startSamsa()
    else await this.#startKafka(id)
  }

  async kill(id: number): Promise<void> {
    const node = this.#running.get(id)!
    this.#running.delete(id)
    await node.kill()
  }

  async stop(): Promise<void> {
    // The last node has no quorum for a controlled shutdown, so kill it.
    for (const [id, node] of this.#running) {
      this.#running.delete(id)
      await (this.#running.size > 0 ? node.stop() : node.kill())
    }
  }

  /** Waits for a node that reports itself as leader with all running nodes caught up, and returns its id. */
  leader(isWanted: (id: number) => boolean = () => true): Promise<number> {
    return until(async () => {
      for (const id of this.#running.keys()) {
        if (isWanted(id) && (await this.#leads(id))) return id
      }
      return undefined
    }, 'a leader')
  }

  async #leads(id: number): Promise<boolean> {
    const client = new WireClient('127.0.0.1', this.#ports.get(id)!)
    try {
      const response = await client.send(ApiKey.DescribeQuorum, 2, { topics: METADATA })
      if (response.kind !== 'response') return false
      const [topic] = response.body.topics as { partitions: QuorumPartition[] }[]
      const { errorCode, highWatermark, currentVoters } = topic!.partitions[0]!
      if (errorCode !== ErrorCode.NONE) return false
      const following = currentVoters.filter(({ logEndOffset }) => logEndOffset >= highWatermark)
      return highWatermark > 0 && following.length >= this.#running.size
    } finally {
      client.close()
    }
  }

  get #voters(): string {
    return IDS.map((id) => `${id}@127.0.0.1:${this.#ports.get(id)}`).join()
  }

  async #startSamsa(): Promise<void> {
    const directory = join(this.directory, String(SAMSA))
    mkdirSync(directory, { recursive: true })
    const lines = [
      'process.roles=controller',
      `node.id=${SAMSA}`,
      `controller.quorum.voters=${this.#voters}`,
      `listeners=CONTROLLER://127.0.0.1:${this.#ports.get(SAMSA)}`,
      'controller.listener.names=CONTROLLER',
      `log.dirs=${join(directory, 'data')}`,
    ]
    writeFileSync(join(directory, 'server.properties'), lines.join('\n'))
    const args = ['start', '--config', 'server.properties', '--cluster-id', CLUSTER_ID]
    const samsa = new Samsa(this.t, directory, args)
    await samsa.ready()
    this.#running.set(SAMSA, {
      kill: () => samsa.kill('SIGKILL'),
      stop: () => samsa.kill('SIGTERM'),
    })
  }

  async #startKafka(id: number): Promise<void> {
    const kafka: ApacheKafka = await startApacheKafka({
      directory: join(this.directory, String(id)),
      controllerPort: this.#ports.get(id)!,
      heap: '400m',
      properties: {
        'node.id': id,
        'controller.quorum.voters': this.#voters,
        // Favour samsa: Kafka times out first and loses its pre-vote, and then grants samsa's.
        'controller.quorum.fetch.timeout.ms': 1000,
        'metadata.log.max.snapshot.interval.ms': 5000,
      },
    })
    this.#running.set(id, { kill: () => kafka.stop('SIGKILL'), stop: () => kafka.stop() })
  }
}

const snapshotsIn = (dataDirectory: string): string[] =>
  readdirSync(join(dataDirectory, METADATA_DIRECTORY)).filter((name) => SNAPSHOT.test(name))

interface QuorumPartition {
  readonly errorCode: number
  readonly highWatermark: number
  readonly currentVoters: readonly { readonly logEndOffset: number }[]
}

t.test(
  'samsa and Apache Kafka elect, follow and replace each other',
  {
    skip: missing && `needs ${missing}`,
  },
  async (t) => {
    installApacheKafka()
    const quorum = new MixedQuorum(t, temporaryDirectory(t))
    await quorum.choosePorts()
    await Promise.all(IDS.map((id) => quorum.start(id)))

    const isKafka = (id: number): boolean => KAFKAS.includes(id)
    // Kill the leader until samsa wins an election.
    let leader = await quorum.leader()
    for (let round = 0; isKafka(leader) && round < MAX_ROUNDS; round++) {
      await quorum.kill(leader)
      await quorum.leader()
      await quorum.start(leader)
      leader = await quorum.leader()
    }
    t.equal(leader, SAMSA, 'samsa leads after Apache Kafka')
    t.ok(await sameLog(quorum.dataDirectories))

    await quorum.kill(SAMSA)
    const successor = await quorum.leader()
    t.ok(isKafka(successor), 'Apache Kafka leads after samsa')
    await quorum.start(SAMSA)
    await quorum.leader(isKafka)
    t.ok(await sameLog([...quorum.dataDirectories].reverse()))

    const haveSnapshots = () => KAFKAS.every((id) => snapshotsIn(quorum.directoryOf(id)).length > 0)
    await until(haveSnapshots, 'a snapshot on both Apache Kafka nodes')
    await quorum.kill(SAMSA)
    rmSync(quorum.directoryOf(SAMSA), { recursive: true })
    await quorum.start(SAMSA)
    const snapshotSource = await quorum.leader(isKafka)
    // The leader may still report samsa's old log end offset, so wait for the file.
    const fetched = await until(
      () => snapshotsIn(quorum.directoryOf(SAMSA))[0],
      'samsa to fetch a snapshot after losing its disk',
    )
    const [own, theirs] = [SAMSA, snapshotSource].map((id) =>
      readFileSync(join(quorum.directoryOf(id), METADATA_DIRECTORY, fetched)),
    )
    t.ok(own!.equals(theirs!))

    await quorum.stop()
    for (const id of KAFKAS) t.strictSame(quorum.errorsOf(id), [])
    for (const directory of quorum.dataDirectories) {
      t.strictSame((await dumpDataDirectory(directory)).problems, [])
    }
  },
)
