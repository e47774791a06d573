// @tools latest-kafka kafka
// @weight 2
// @timeout 900

// Runs samsa and Apache Kafka alternately on one data directory, with clean shutdowns and kills. Each broker
// must serve everything that the previous one acknowledged. The workloads are in swap/.
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import {
  installApacheKafka,
  missingForApacheKafka,
  RELEASES,
  useApacheKafka,
} from '../support/apache-kafka/apache-kafka.ts'
import { dumpDataDirectory } from '../support/apache-kafka/dump-log.ts'
import { identityOf, readPartition } from '../support/requests/partition-log.ts'
import { ciOrSoak } from '../support/soak.ts'
import { Acls } from './swap/acls.ts'
import { type Broker, Directory, MarkersSkippedError } from './swap/brokers.ts'
import { Compaction } from './swap/compaction.ts'
import { type Content, contentOf } from './swap/content.ts'
import { dumpCoordinatorRecords, useCoordinators } from './swap/coordinator-records.ts'
import { consumerMembers, streamsMembers } from './swap/group-members.ts'
import { Ledger } from './swap/ledger.ts'
import {
  CODECS,
  COMPACTED,
  IDEMPOTENT,
  PLAIN,
  SEGMENTED,
  TOPICS,
  TRANSACTIONS,
} from './swap/names.ts'
import { PreparedTransactions } from './swap/prepared.ts'
import { Quotas } from './swap/quotas.ts'
import { ScramUsers } from './swap/scram-users.ts'
import { Transactions } from './swap/transactions.ts'
import { Workload } from './swap/workload.ts'

const missing = missingForApacheKafka()

/** Topics that must contain every batch exactly as it was produced. */
const UNCHANGED = [PLAIN, CODECS, IDEMPOTENT]

const SEGMENTS = /^\d+\.log$/
/** The minimum number of files of each kind at the end of the test. */
const FILES: readonly [directory: string, kind: RegExp, minCount: number][] = [
  ...SEGMENTED.map((directory) => [directory, SEGMENTS, 2] as [string, RegExp, number]),
  [`${IDEMPOTENT}-0`, /^\d+\.snapshot$/, 1],
  [`${TRANSACTIONS}-0`, /^\d+\.txnindex$/, 1],
  ['__cluster_metadata-0', /^\d+-\d+\.checkpoint$/, 1],
]

/** {@link MarkersSkippedError} affects one run in five, and two in five on a busy machine. */
const MAX_ATTEMPTS = 12

/** One run of a broker on the shared directory, and how the broker exits. */
interface BrokerRun {
  readonly kind: Broker['kind']
  readonly exit: 'stopped' | 'killed'
}

/** Runs brokers on one directory in sequence. Each must serve the previous broker's data, and adds more. */
class SwapTest {
  readonly #ledger = new Ledger()
  readonly #workload = new Workload(this.#ledger)
  readonly #compaction = new Compaction(this.#ledger)
  readonly #transactions = new Transactions(this.#ledger)
  readonly #prepared = new PreparedTransactions(this.#ledger)
  readonly #groups = [consumerMembers(), streamsMembers()]
  readonly #quotas = new Quotas()
  readonly #users = new ScramUsers()
  readonly #acls = new Acls()
  #content: Content | undefined
  private readonly t: Test
  private readonly directory: Directory

  constructor(t: Test, directory: Directory) {
    this.t = t
    this.directory = directory
  }

  async runBroker({ kind, exit }: BrokerRun): Promise<void> {
    const { t, directory } = this
    const broker = await directory.start(kind, (session) => this.#prepared.awaitCompletion(session))
    if (kind === 'Apache Kafka' && process.platform === 'linux') {
      t.match(await directory.startConflictingSamsa(), /is in use by Apache Kafka \(process \d+\)/)
    }
    await this.#compare(`${kind} serves the previous broker's data`)
    await this.#write(broker, exit)
    this.#content = await directory.withSession(contentOf)
    if (exit === 'killed') {
      const kill = () => broker.stop('killed')
      await directory.withSession((session) =>
        this.#prepared.prepareAndKill(session, directory.data, kill),
      )
    } else await broker.stop(exit)
  }

  async #compare(label: string): Promise<void> {
    if (this.#content === undefined) return
    const content = await this.directory.withSession(contentOf)
    for (const part of ['cluster', 'groups', 'configs', 'logs'] as const) {
      this.t.strictSame(content[part], this.#content[part], `${label}: ${part}`)
    }
    await this.#check(label)
  }

  async #write({ kind }: Broker, exit: BrokerRun['exit']): Promise<void> {
    const problems: string[] = []
    const reportProblem = (problem: string) => problems.push(problem)
    await this.directory.withSession(async (session) => {
      if (this.#content === undefined) await this.#workload.prepare(session)
      await this.#workload.round(session, reportProblem, exit === 'stopped')
      await this.#compaction.write(session)
      await this.#transactions.writePlain(session)
      await this.#quotas.round(session, reportProblem)
      await this.#users.round(session, reportProblem)
      await this.#acls.round(session, reportProblem)
      for (const group of this.#groups) await group.round(session, reportProblem)
      await this.#transactions.round(session)
      await this.#prepared.round(session)
      await this.#compaction.waitUntilCompacted(session)
    })
    this.t.strictSame(problems, [], `${kind} continues the workload`)
    await this.#check(`data written by ${kind}`)
  }

  /** Checks that the fetched data equals the acknowledged writes. */
  async #check(label: string): Promise<void> {
    const problems: string[] = []
    const reportProblem = (problem: string) => problems.push(problem)
    await this.directory.withSession(async (session) => {
      for (const topic of UNCHANGED) {
        for (let partition = 0; partition < TOPICS[topic]!.partitions; partition++) {
          const { batches } = await readPartition(session, topic, partition)
          const written = this.#ledger.writtenTo(topic, partition)
          this.t.strictSame(batches.map(identityOf), written, `${label}: ${topic}-${partition}`)
        }
      }
      await this.#compaction.check(session, reportProblem)
      await this.#transactions.check(session, reportProblem)
      await this.#prepared.check(session, reportProblem)
    })
    this.t.strictSame(problems, [], `${label}: compaction and transactions`)
  }
}

/** Checks that every kind of file exists, and that `dump-log` finds no problem after samsa has stopped. */
async function checkFiles(t: Test, data: string): Promise<void> {
  for (const [directory, kind, minCount] of FILES) {
    const files = readdirSync(join(data, directory)).filter((name) => kind.test(name))
    t.ok(files.length >= minCount, `${directory}: ${files}`)
  }
  const { problems, records } = await dumpDataDirectory(data, { compacted: [COMPACTED] })
  t.strictSame(problems, [], 'dump-log')
  t.ok(records > 1000)
}

const swaps: Readonly<Record<string, { standalone: boolean; runs: readonly BrokerRun[] }>> = {
  'static quorum': {
    standalone: false,
    runs: [
      { kind: 'samsa', exit: 'stopped' },
      { kind: 'Apache Kafka', exit: 'stopped' },
      { kind: 'samsa', exit: 'killed' },
      { kind: 'Apache Kafka', exit: 'killed' },
      { kind: 'samsa', exit: 'stopped' },
    ],
  },
  'dynamic quorum': {
    standalone: true,
    runs: [
      { kind: 'Apache Kafka', exit: 'killed' },
      { kind: 'samsa', exit: 'killed' },
      { kind: 'Apache Kafka', exit: 'stopped' },
      { kind: 'samsa', exit: 'stopped' },
    ],
  },
}

async function runSwaps(t: Test, standalone: boolean, runs: readonly BrokerRun[]): Promise<void> {
  const directory = await Directory.create(t, standalone)
  const swapTest = new SwapTest(t, directory)
  for (const run of runs) await swapTest.runBroker(run)
  await checkFiles(t, directory.data)
  await swapTest.runBroker({ kind: 'Apache Kafka', exit: 'stopped' })
}

/**
 * The previous release must read what samsa formats. The latest one formats its directory with its own
 * feature levels, which samsa must read.
 */
const CASES = [
  ['static quorum', RELEASES.previous],
  ['dynamic quorum', RELEASES.latest],
  ['static quorum', RELEASES.latest],
  ['dynamic quorum', RELEASES.previous],
] as const

for (const [name, release] of CASES.slice(0, ciOrSoak(2, CASES.length))) {
  const { standalone, runs } = swaps[name]!
  t.test(
    `samsa and Apache Kafka ${release} alternate on one directory, ${name}`,
    {
      skip: missing && `needs ${missing}`,
    },
    async (t) => {
      useApacheKafka(t, release)
      for (let attempts = 1; ; attempts++) {
        try {
          return await runSwaps(t, standalone, runs)
        } catch (error) {
          if (!(error instanceof MarkersSkippedError) || attempts === MAX_ATTEMPTS) throw error
          t.comment(error.message)
        }
      }
    },
  )
}

t.test(
  "both brokers' coordinators write the same records according to dump-log",
  { skip: missing && `needs ${missing}` },
  async (t) => {
    installApacheKafka()
    const dumped: Record<string, Record<string, string[]>>[] = []
    for (const kind of ['samsa', 'Apache Kafka'] as const) {
      const directory = await Directory.create(t, false)
      const broker = await directory.start(kind)
      const problems: string[] = []
      await directory.withSession((session) =>
        useCoordinators(session, (problem) => problems.push(problem)),
      )
      t.strictSame(problems, [], kind)
      await broker.stop('stopped')
      const { data } = directory
      dumped.push({
        groups: await dumpCoordinatorRecords(data, '__consumer_offsets', '--offsets-decoder'),
        transactions: await dumpCoordinatorRecords(
          data,
          '__transaction_state',
          '--transaction-log-decoder',
        ),
      })
    }
    const [ours, theirs] = dumped
    t.ok(Object.keys(theirs!.groups!).length > 8 && Object.keys(theirs!.transactions!).length > 8)
    t.strictSame(ours, theirs)
  },
)
