// Records the transient states of a new Apache Kafka cluster: node test/compat/strict/record.ts NODES [PROGRAM]
// With a program's name, such as 'java careful-round-trip', it replaces only that program's results.
// It needs a JDK, Maven, Go, and a Python with confluent-kafka (SAMSA_TEST_PYTHON).
import { writeFileSync } from 'node:fs'
import { availableParallelism, loadavg } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  apacheKafkaHome,
  apacheKafkaRelease,
  installApacheKafka,
  launchApacheKafka,
  reachable,
} from '../../support/apache-kafka/apache-kafka.ts'
import { freePorts } from '../../support/ports.ts'
import { type Teardown, temporaryDirectory } from '../../support/teardown.ts'
import { Prober, probeFirstUse, probeStartup } from './probes.ts'
import { type Program, startPrograms } from './programs.ts'
import { type Recording, readRecording, recordingFile, type Tally } from './recording.ts'

const ROUNDS = 10
const CAREFUL_ROUNDS = 3
/** Lets the brokers finish a deletion, which would otherwise delay the next change. */
const QUIET_MS = 1000

async function startKafka(t: Teardown, nodes: number): Promise<string> {
  const ports = await freePorts(2 * nodes)
  const voters = ports.slice(nodes).map((port, id) => `${id}@127.0.0.1:${port}`)
  const brokers = []
  for (let id = 0; id < nodes; id++) {
    const broker = await launchApacheKafka({
      directory: temporaryDirectory(t),
      port: ports[id]!,
      controllerPort: ports[nodes + id]!,
      heap: '512m',
      properties: {
        'node.id': id,
        'controller.quorum.voters': voters.join(),
        'default.replication.factor': nodes,
        'offsets.topic.replication.factor': nodes,
        'transaction.state.log.replication.factor': nodes,
      },
    })
    t.teardown(() => broker.stop('SIGKILL'))
    brokers.push(broker)
  }
  await Promise.all(brokers.map(reachable))
  return brokers.map((each) => each.bootstrapServers).join()
}

function tally(tallies: Record<string, Tally>, name: string, results: readonly string[]): void {
  tallies[name] ??= { runs: 0, counts: {} }
  tallies[name].runs++
  const { counts } = tallies[name]
  for (const result of results) counts[result] = (counts[result] ?? 0) + 1
  console.log(`${name}: ${results}`)
}

async function record(t: Teardown, nodes: number, only?: string): Promise<Recording> {
  const clients = await startPrograms(t)
  const servers = await startKafka(t, nodes)
  const probes: Recording['probes'] = {}
  const durationsMs: Recording['durationsMs'] = {}
  const programs: Recording['programs'] = {}
  const prober = new Prober(servers, (probe, { states, durationMs }) => {
    tally(probes, probe, states)
    if (states.length > 0)
      durationsMs[probe] = [...(durationsMs[probe] ?? []), Math.round(durationMs)]
  })
  t.teardown(() => prober.close())
  // Without the internal topics, the coordinators start again as in a new cluster.
  const removeCoordinators = async () => {
    for (const name of ['__consumer_offsets', '__transaction_state']) await prober.deleteTopic(name)
    await sleep(QUIET_MS)
  }
  let runs = 0
  const runEach = async (selected: readonly Program[]) => {
    for (const { name, run } of selected)
      tally(programs, name, [await run(servers, `first-use-${runs++}`)])
  }
  await prober.settle(prober.metadata(null), undefined, ({ brokers }) => brokers.length === nodes)
  if (only !== undefined) {
    const program = clients.flat().find(({ name }) => name === only)
    if (program === undefined) throw new Error(`Unknown program ${only}`)
    for (let round = 0; round < (program.isCareful ? CAREFUL_ROUNDS : ROUNDS); round++) {
      await runEach([program])
      await removeCoordinators()
    }
    const previous = readRecording(nodes)
    return { ...previous, programs: { ...previous.programs, ...programs } }
  }
  await probeStartup(prober)
  for (let round = 0; round < ROUNDS; round++) {
    await probeFirstUse(prober, round)
    await removeCoordinators()
    // Only the first program that uses a coordinator finds it unavailable.
    await runEach(clients.flat().filter(({ isCareful }) => !isCareful))
    await removeCoordinators()
    if (round >= CAREFUL_ROUNDS) continue
    await Promise.all(clients.map((client) => runEach(client.filter(({ isCareful }) => isCareful))))
    await removeCoordinators()
  }
  const [cores, load] = [availableParallelism(), Math.round(loadavg()[0]!)]
  return { release: apacheKafkaRelease(), cores, load, probes, durationsMs, programs }
}

const nodes = Number(process.argv[2] ?? 1)
const cleanups: (() => unknown)[] = []
installApacheKafka()
process.env.KAFKA_HOME = apacheKafkaHome()
try {
  const recording = await record(
    { teardown: (cleanup) => void cleanups.unshift(cleanup) },
    nodes,
    process.argv[3],
  )
  writeFileSync(recordingFile(nodes), `${JSON.stringify(recording, null, 2)}\n`)
} finally {
  for (const cleanup of cleanups) await cleanup()
}
