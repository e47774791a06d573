// Records the tools' output against a new Apache Kafka broker per scenario:
// node test/compat/java/record.ts [SCENARIO ...]
// Like samsa, the broker is the latest release on a directory of the previous one. The tools are
// the previous release's, as in the tests.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  type ApacheKafka,
  type ApacheKafkaOptions,
  formatApacheKafka,
  installApacheKafka,
  RELEASES,
  startApacheKafka,
} from '../../support/apache-kafka/apache-kafka.ts'
import { NODES, NodeProcesses } from '../../support/node-processes.ts'
import { CLUSTER_OPTIONS, clusterScenarios } from './cluster-scenarios.ts'
import { writeGolden } from './golden.ts'
import { scenarios } from './scenarios.ts'
import { Session, type Subject } from './session.ts'

type Scenarios = Readonly<Record<string, (s: Session) => Promise<void>>>
type Start = (directory: string, started: ApacheKafka[]) => Promise<Omit<Subject, 'stop'>>

const names = process.argv.slice(2)
await record(scenarios, async (directory, started) => {
  await startLatest([{ directory, heap: '512m' }], started)
  return started[0]!
})
await record(clusterScenarios, async (directory, started) => {
  const nodes = await NodeProcesses.in(directory, { teardown: () => {} }, CLUSTER_OPTIONS)
  const optionsOf = (id: number) => ({
    directory: join(directory, `kafka-${id}`),
    port: nodes.ports.get(id)!,
    properties: nodes.properties.get(id)!,
    heap: '384m',
  })
  await startLatest(NODES.map(optionsOf), started)
  return { ...nodes.addresses, dataDirectory: directory }
})

function select(release: string): void {
  process.env.SAMSA_TEST_KAFKA = release
  installApacheKafka()
}

async function startLatest(
  nodes: readonly ApacheKafkaOptions[],
  started: ApacheKafka[],
): Promise<void> {
  select(RELEASES.previous)
  for (const node of nodes) await formatApacheKafka(node)
  select(RELEASES.latest)
  await Promise.all(nodes.map(async (node) => started.push(await startApacheKafka(node))))
  select(RELEASES.previous)
}

async function record(chosen: Scenarios, start: Start): Promise<void> {
  for (const [name, scenario] of Object.entries(chosen)) {
    if (names.length > 0 && !names.includes(name)) continue
    const directory = await mkdtemp(join(tmpdir(), 'tools-'))
    const started: ApacheKafka[] = []
    const stop = async () => {
      await Promise.all(started.map((kafka) => kafka.stop()))
    }
    try {
      const session = new Session({ ...(await start(directory, started)), stop })
      await scenario(session)
      await writeGolden(name, session.steps)
      console.log(`${name}: ${session.steps.length} uses`)
    } finally {
      await Promise.all(started.map((kafka) => kafka.stop('SIGKILL')))
      await rm(directory, { recursive: true, force: true })
    }
  }
}
