// @tools sandbox jdk kafka confluent-kafka
// @timeout 1800

// Runs the commands of the migration guide, from samsa to Apache Kafka and back, while clients keep working.
import { readFileSync } from 'node:fs'
import { t } from '#tap'
import { installApacheKafka, missingForApacheKafka } from '../support/apache-kafka/apache-kafka.ts'
import { compileJava } from '../support/clients/java.ts'
import { type Snippet, snippetsOf } from '../support/doc-snippets.ts'
import { temporaryDirectory } from '../support/teardown.ts'
import { Clients } from './hand-over/clients.ts'
import { Machines } from './hand-over/machines.ts'

const missing = missingForApacheKafka()
const PAGE = 'docs/guides/operations/moving-to-apache-kafka.md'
/** The node ids that the page uses. */
const [SAMSA, APACHE_KAFKA, LAST, LAPTOP] = [1, [2, 3, 4], 4, 5]

/** Returns the snippets below a heading. */
function snippetsUnder(heading: string): readonly Snippet[] {
  const [, section] = readFileSync(PAGE, 'utf8').split(new RegExp(`^#+ ${heading}$`, 'm'))
  if (section === undefined) throw new Error(`${PAGE} has no ${heading}`)
  return snippetsOf(`${PAGE}, ${heading}`, section.split(/^#+ /m)[0]!)
}

/** Adapts the snippet for node 2 to another node. */
const forNode = (node: number, snippet: Snippet): Snippet => ({
  ...snippet,
  code: snippet.code
    .replace('node.id=2', `node.id=${node}`)
    .replace(/^listeners=.*$/m, (line) => line.replaceAll('node2', `node${node}`)),
})

/** Matches the output of `describe --status` for these voters. */
const votersAre = (...nodes: readonly number[]) =>
  new RegExp(`^CurrentVoters: .*${nodes.map((node) => `"id": ${node},.*`).join('')}$`, 'm')

/** Matches the output of `samsa transactions` when no transaction is in progress. */
const NO_OPEN_TRANSACTIONS = /^(?!.*(Ongoing|Prepare))/s

t.test(
  'clients keep working during the documented migration to Apache Kafka and back',
  { skip: missing && `needs ${missing}`, timeout: 1_800_000 },
  async (t) => {
    installApacheKafka()
    const classes = await compileJava(t)
    const machines = new Machines(temporaryDirectory(t), LAPTOP)
    // This runs after the clients have disconnected. The sandbox ends all other processes.
    t.teardown(() => machines.run(LAPTOP, 'samsa stop || true'))
    await machines.run(SAMSA, 'samsa start --background --profile kafka')
    machines.name('CLUSTER_ID', machines.metaProperty(SAMSA, 'cluster.id'))
    const addresses = [SAMSA, ...APACHE_KAFKA, LAPTOP].map((node) => `node${node}:9092`)
    const clients = await Clients.start(t, addresses, classes)
    const checkProgress = async (stage: string) => {
      t.strictSame(
        await clients.checkProgress(),
        [],
        `${stage}: groups resume at their committed offsets`,
      )
    }
    await checkProgress('before the migration')

    const [transactions, stop, file, back] = snippetsUnder('The same data directory')
    const awaitTransactions = () =>
      machines.awaitOutput(SAMSA, transactions!.code, NO_OPEN_TRANSACTIONS)
    await machines.applySnippet(SAMSA, file!)
    await clients.pauseFor(awaitTransactions, () => machines.applySnippet(SAMSA, stop!))
    await checkProgress('Apache Kafka runs on the directory')
    await clients.pauseFor(awaitTransactions, () => machines.applySnippet(SAMSA, back!))
    await checkProgress('samsa runs on the directory again')

    for (const snippet of snippetsUnder('Open samsa to other nodes'))
      await machines.applySnippet(SAMSA, snippet)
    const [properties, start, status] = snippetsUnder('Add Apache Kafka')
    for (const node of APACHE_KAFKA) {
      await machines.applySnippet(node, forNode(node, properties!))
      await machines.applySnippet(node, start!)
    }
    await machines.awaitOutput(SAMSA, status!.code, votersAre(SAMSA, ...APACHE_KAFKA))
    await checkProgress('Apache Kafka has joined')
    for (const snippet of snippetsUnder('Move the data'))
      await machines.applySnippet(SAMSA, snippet)
    await checkProgress('Apache Kafka has the data')
    for (const snippet of snippetsUnder('Take samsa out'))
      await machines.applySnippet(SAMSA, snippet)
    await checkProgress('only Apache Kafka remains')

    const [laptop, join, remove, removeLast] = snippetsUnder('Back to samsa')
    await machines.applySnippet(LAPTOP, laptop!)
    await machines.applySnippet(LAPTOP, join!)
    const statusThere = status!.code.replace('node1', 'node5')
    await machines.awaitOutput(LAPTOP, statusThere, votersAre(...APACHE_KAFKA, LAPTOP))
    await checkProgress('samsa has the data')
    for (const node of APACHE_KAFKA.filter((each) => each !== LAST)) {
      await machines.run(node, remove!.code.replace('remove 2', `remove ${node}`))
    }
    await machines.applySnippet(LAST, removeLast!)
    t.match(await machines.run(LAPTOP, statusThere), /^CurrentVoters: +\[\{"id": 5,[^{]*$/m)
    await checkProgress('only samsa remains')

    const committed = async (topic: string): Promise<number[]> => {
      const printed = await machines.run(
        LAPTOP,
        `samsa records ${topic} --bootstrap node5:9092 --json`,
      )
      const { records } = JSON.parse(printed) as { records: readonly { value: string }[] }
      return records.map(({ value }) => Number(value))
    }
    for (const { topic, found, expected } of await clients.finish(committed)) {
      t.strictSame(found, expected, `${topic}: no record is lost or duplicated`)
    }
    t.strictSame(clients.unexpectedErrors, [], 'applications see no unexpected errors')
  },
)
