import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import {
  installApacheKafka,
  missingForApacheKafka,
  RELEASES,
  useApacheKafka,
} from '../support/apache-kafka/apache-kafka.js'
import { dumpDataDirectory } from '../support/apache-kafka/dump-log.js'
import { identityOf, readPartition } from '../support/requests/partition-log.js'
import { ciOrSoak } from '../support/soak.js'
import { Acls } from './swap/acls.js'
import { type Broker, Directory, MarkersSkippedError } from './swap/brokers.js'
import { Compaction } from './swap/compaction.js'
import { type Content, contentOf } from './swap/content.js'
import { consumerMembers, streamsMembers } from './swap/group-members.js'
import { Ledger } from './swap/ledger.js'
import {
  CODECS,
  COMPACTED,
  IDEMPOTENT,
  PLAIN,
  SEGMENTED,
  TOPICS,
  TRANSACTIONS,
} from './swap/names.js'
import { Prepared } from './swap/prepared.js'
import { Quotas } from './swap/quotas.js'
import { ScramUsers } from './swap/scram-users.js'
import { shownRecords, useCoordinators } from './swap/shown.js'
import { Transactions } from './swap/transactions.js'
import { Workload } from './swap/workload.js'

const missing = missingForApacheKafka()

/** Topics whose batches stay as they were sent, from the first to the last. */
const UNCHANGED = [PLAIN, CODECS, IDEMPOTENT]

const SEGMENTS = /^\d+\.log$/
/** What is in the directories at the end: which files, and at least how many. */
const FILES: readonly [directory: string, kind: RegExp, least: number][] = [
  ...SEGMENTED.map((directory) => [directory, SEGMENTS, 2] as [string, RegExp, number]),
  [`${IDEMPOTENT}-0`, /^\d+\.snapshot$/, 1],
  [`${TRANSACTIONS}-0`, /^\d+\.txnindex$/, 1],
  ['__cluster_metadata-0', /^\d+-\d+\.checkpoint$/, 1],
]

/** Apache Kafka's fault comes in one of five directories, and in two on a busy machine. */
const MAX_ATTEMPTS = 12

/** A broker of the row, and how it ends. */
interface Turn {
  readonly kind: Broker['kind']
  readonly ends: 'stopped' | 'killed'
}

/** What one broker after the other serves, and adds to, on the same directory. */
class Row {
  readonly #ledger = new Ledger()
  readonly #workload = new Workload(this.#ledger)
  readonly #compaction = new Compaction(this.#ledger)
  readonly #transactions = new Transactions(this.#ledger)
  readonly #prepared = new Prepared(this.#ledger)
  readonly #groups = [consumerMembers(), streamsMembers()]
  readonly #quotas = new Quotas()
  readonly #users = new ScramUsers()
  readonly #acls = new Acls()
  #content: Content | undefined

  constructor(
    private readonly t: Test,
    private readonly directory: Directory,
  ) {}

  async take({ kind, ends }: Turn): Promise<void> {
    const { t, directory } = this
    const broker = await directory.start(kind, (c) => this.#prepared.hasEnded(c))
    if (kind === 'Apache Kafka' && process.platform === 'linux') {
      t.match(await directory.refusal(), /is in use by Apache Kafka \(process \d+\)/)
    }
    await this.#compare(`${kind} finds what was there`)
    await this.#write(broker, ends)
    this.#content = await directory.talk(contentOf)
    if (ends === 'killed') {
      const kill = () => broker.stop('killed')
      await directory.talk((c) => this.#prepared.leave(c, directory.data, kill))
    } else await broker.stop(ends)
  }

  async #compare(what: string): Promise<void> {
    if (this.#content === undefined) return
    const content = await this.directory.talk(contentOf)
    for (const part of ['cluster', 'groups', 'configs', 'logs'] as const) {
      this.t.strictSame(content[part], this.#content[part], `${what}: ${part}`)
    }
    await this.#check(what)
  }

  async #write({ kind }: Broker, ends: Turn['ends']): Promise<void> {
    const complaints: string[] = []
    const complain = (what: string) => complaints.push(what)
    await this.directory.talk(async (c) => {
      if (this.#content === undefined) await this.#workload.prepare(c)
      await this.#workload.round(c, complain, ends === 'stopped')
      await this.#compaction.write(c)
      await this.#transactions.writePlain(c)
      await this.#quotas.round(c, complain)
      await this.#users.round(c, complain)
      await this.#acls.round(c, complain)
      for (const group of this.#groups) await group.round(c, complain)
      await this.#transactions.round(c)
      await this.#prepared.round(c)
      await this.#compaction.waitUntilCompacted(c)
    })
    this.t.strictSame(complaints, [], `${kind} goes on`)
    await this.#check(`what ${kind} wrote`)
  }

  /** Holds what is read to what was acknowledged. */
  async #check(what: string): Promise<void> {
    const complaints: string[] = []
    const complain = (what: string) => complaints.push(what)
    await this.directory.talk(async (c) => {
      for (const topic of UNCHANGED) {
        for (let partition = 0; partition < TOPICS[topic]!.partitions; partition++) {
          const { batches } = await readPartition(c, topic, partition)
          const written = this.#ledger.writtenTo(topic, partition)
          this.t.strictSame(batches.map(identityOf), written, `${what}: ${topic}-${partition}`)
        }
      }
      await this.#compaction.check(c, complain)
      await this.#transactions.check(c, complain)
      await this.#prepared.check(c, complain)
    })
    this.t.strictSame(complaints, [], `${what}: compacted, and in transactions`)
  }
}

/** Files of every kind are there, and `dump-log` finds nothing wrong in what a stopped samsa left. */
async function checkFiles(t: Test, data: string): Promise<void> {
  for (const [directory, kind, least] of FILES) {
    const files = readdirSync(join(data, directory)).filter((name) => kind.test(name))
    t.ok(files.length >= least, `${directory}: ${files}`)
  }
  const { problems, records } = await dumpDataDirectory(data, { compacted: [COMPACTED] })
  t.strictSame(problems, [], 'dump-log')
  t.ok(records > 1000)
}

const swaps: Readonly<Record<string, { standalone: boolean; turns: readonly Turn[] }>> = {
  'voters in the configuration': {
    standalone: false,
    turns: [
      { kind: 'samsa', ends: 'stopped' },
      { kind: 'Apache Kafka', ends: 'stopped' },
      { kind: 'samsa', ends: 'killed' },
      { kind: 'Apache Kafka', ends: 'killed' },
      { kind: 'samsa', ends: 'stopped' },
    ],
  },
  'voters in the log': {
    standalone: true,
    turns: [
      { kind: 'Apache Kafka', ends: 'killed' },
      { kind: 'samsa', ends: 'killed' },
      { kind: 'Apache Kafka', ends: 'stopped' },
      { kind: 'samsa', ends: 'stopped' },
    ],
  },
}

async function takeTurns(t: Test, standalone: boolean, turns: readonly Turn[]): Promise<void> {
  const directory = await Directory.create(t, standalone)
  const row = new Row(t, directory)
  for (const turn of turns) await row.take(turn)
  await checkFiles(t, directory.data)
  await row.take({ kind: 'Apache Kafka', ends: 'stopped' })
}

/**
 * The previous release must read what samsa formats. The latest one formats its directory with its own
 * feature levels, which samsa must read.
 */
const CASES = [
  ['voters in the configuration', RELEASES.previous],
  ['voters in the log', RELEASES.latest],
  ['voters in the configuration', RELEASES.latest],
  ['voters in the log', RELEASES.previous],
] as const

for (const [name, release] of CASES.slice(0, ciOrSoak(2, CASES.length))) {
  const { standalone, turns } = swaps[name]!
  t.test(
    `samsa and Apache Kafka ${release} alternate on one directory, ${name}`,
    {
      skip: missing && `needs ${missing}`,
    },
    async (t) => {
      useApacheKafka(t, release)
      for (let attempts = 1; ; attempts++) {
        try {
          return await takeTurns(t, standalone, turns)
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
    const shown: Record<string, Record<string, string[]>>[] = []
    for (const kind of ['samsa', 'Apache Kafka'] as const) {
      const directory = await Directory.create(t, false)
      const broker = await directory.start(kind)
      const complaints: string[] = []
      await directory.talk((c) => useCoordinators(c, (what) => complaints.push(what)))
      t.strictSame(complaints, [], kind)
      await broker.stop('stopped')
      const { data } = directory
      shown.push({
        groups: await shownRecords(data, '__consumer_offsets', '--offsets-decoder'),
        transactions: await shownRecords(data, '__transaction_state', '--transaction-log-decoder'),
      })
    }
    const [ours, theirs] = shown
    t.ok(Object.keys(theirs!.groups!).length > 8 && Object.keys(theirs!.transactions!).length > 8)
    t.strictSame(ours, theirs)
  },
)
