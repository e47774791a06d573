import { readFileSync } from 'node:fs'
import t from 'tap'
import { installApacheKafka, missingForApacheKafka } from '../support/apache-kafka/apache-kafka.js'
import { compileJava } from '../support/clients/java.js'
import { type Snippet, snippetsOf } from '../support/doc-snippets.js'
import { temporaryDirectory } from '../support/teardown.js'
import { Clients } from './hand-over/clients.js'
import { Machines } from './hand-over/machines.js'

const missing = missingForApacheKafka()
const PAGE = 'docs/moving-to-apache-kafka.md'
/** The nodes of the page. */
const [SAMSA, APACHE_KAFKA, LAST, LAPTOP] = [1, [2, 3, 4], 4, 5]

/** The snippets below a heading. */
function under(heading: string): readonly Snippet[] {
  const [, section] = readFileSync(PAGE, 'utf8').split(new RegExp(`^#+ ${heading}$`, 'm'))
  if (section === undefined) throw new Error(`${PAGE} has no ${heading}`)
  return snippetsOf(`${PAGE}, ${heading}`, section.split(/^#+ /m)[0]!)
}

/** What another node has in the place of the second. */
const ofNode = (node: number, snippet: Snippet): Snippet => ({
  ...snippet,
  code: snippet.code
    .replace('node.id=2', `node.id=${node}`)
    .replace(/^listeners=.*$/m, (line) => line.replaceAll('node2', `node${node}`)),
})

/** What `describe --status` says of them. */
const votersAre = (...nodes: readonly number[]) =>
  new RegExp(`^CurrentVoters: .*${nodes.map((node) => `"id": ${node},.*`).join('')}$`, 'm')

/** What `samsa transactions` says then. */
const NOTHING_UNDER_WAY = /^(?!.*(Ongoing|Prepare))/s

t.test(
  'clients keep working during the documented migration to Apache Kafka and back',
  { skip: missing && `needs ${missing}`, timeout: 1_800_000 },
  async (t) => {
    installApacheKafka()
    const classes = await compileJava(t)
    const machines = await Machines.create(t, temporaryDirectory(t), LAPTOP)
    const [, port] = machines.client(SAMSA).split(':')
    await machines.run(SAMSA, `samsa start --background --port ${port}`)
    machines.name('CLUSTER_ID', machines.identity(SAMSA, 'cluster.id'))
    const addresses = [SAMSA, ...APACHE_KAFKA, LAPTOP].map((node) => machines.client(node))
    const clients = await Clients.start(t, addresses, classes)
    const goOn = async (what: string) => {
      t.strictSame(await clients.goOn(), [], `${what}: groups go on where they were`)
    }
    await goOn('at first')

    const [transactions, stop, file, back] = under('The same data directory')
    const areOver = () => machines.untilSaid(SAMSA, transactions!.code, NOTHING_UNDER_WAY)
    await machines.follow(SAMSA, file!)
    await clients.pauseFor(areOver, () => machines.follow(SAMSA, stop!))
    await goOn('Apache Kafka has the directory')
    await clients.pauseFor(areOver, () => machines.follow(SAMSA, back!))
    await goOn('samsa has it again')

    for (const snippet of under('Open samsa to other nodes')) await machines.follow(SAMSA, snippet)
    const [properties, start, status] = under('Add Apache Kafka')
    for (const node of APACHE_KAFKA) {
      await machines.follow(node, ofNode(node, properties!))
      await machines.follow(node, start!)
    }
    await machines.untilSaid(SAMSA, status!.code, votersAre(SAMSA, ...APACHE_KAFKA))
    await goOn('Apache Kafka has joined')
    for (const snippet of under('Move the data')) await machines.follow(SAMSA, snippet)
    await goOn('Apache Kafka has the data')
    for (const snippet of under('Take samsa out')) await machines.follow(SAMSA, snippet)
    await goOn('there is only Apache Kafka')

    const [laptop, join, remove, removeLast] = under('Back to samsa')
    await machines.follow(LAPTOP, laptop!)
    await machines.follow(LAPTOP, join!)
    const statusThere = status!.code.replace('node1', 'node5')
    await machines.untilSaid(LAPTOP, statusThere, votersAre(...APACHE_KAFKA, LAPTOP))
    await goOn('samsa has the data')
    for (const node of APACHE_KAFKA.filter((each) => each !== LAST)) {
      await machines.run(node, remove!.code.replace('remove 2', `remove ${node}`))
    }
    await machines.follow(LAST, removeLast!)
    t.match(await machines.run(LAPTOP, statusThere), /^CurrentVoters: +\[\{"id": 5,[^{]*$/m)
    await goOn('there is only samsa')

    const committed = async (topic: string): Promise<number[]> => {
      const printed = await machines.run(LAPTOP, `samsa records ${topic} --json --max 1000000`)
      const { records } = JSON.parse(printed) as { records: readonly { value: string }[] }
      return records.map(({ value }) => Number(value))
    }
    for (const { topic, found, expected } of await clients.finish(committed)) {
      t.strictSame(found, expected, `${topic}: nothing is lost, and nothing is there twice`)
    }
    t.strictSame(clients.unusualErrors, [], 'errors that applications see')
  },
)
