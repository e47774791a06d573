import { appendFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { type RunningBroker, startBroker } from '../../../src/index.js'
import { clientOf, readAll } from '../../support/clients/kafkajs.js'
import { freePort } from '../../support/ports.js'
import { type Teardown, temporaryDirectory } from '../../support/teardown.js'
import { until } from '../../support/until.js'
import { type Program, startProgram } from './worker.js'

const WITHIN_MS = 120_000
/** A source takes up to 2000 at once, each time as one transaction. */
const LINES = 2000
const TOPIC = 'lines'
const CONNECTOR = 'file'

interface Worker extends Program {
  /** As the other workers know it. */
  readonly id: string
}

async function startWorker(t: Teardown, broker: RunningBroker): Promise<Worker> {
  const id = `127.0.0.1:${await freePort()}`
  const program = startProgram(t, 'org.apache.kafka.connect.cli.ConnectDistributed', {
    'bootstrap.servers': broker.bootstrapServers,
    'group.id': 'connect',
    listeners: `http://${id}`,
    'exactly.once.source.support': 'enabled',
    'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
    'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
    'plugin.discovery': 'service_load',
    ...Object.fromEntries(
      ['config', 'offset', 'status'].flatMap((name) => [
        [`${name}.storage.topic`, `connect-${name}`],
        [`${name}.storage.replication.factor`, 1],
      ]),
    ),
    'offset.storage.partitions': 1,
    'status.storage.partitions': 1,
    // Who takes over the work of a dead worker doesn't wait for its return.
    'scheduled.rebalance.max.delay.ms': 0,
  })
  return { ...program, id }
}

/** What the REST API of a worker says; undefined while it says nothing good. */
// biome-ignore lint/suspicious/noExplicitAny: answers of any shape
async function request(worker: Worker, path: string, config?: object): Promise<any> {
  if (worker.process.exitCode !== null) throw new Error(worker.log())
  const body = config && JSON.stringify(config)
  const headers = { 'content-type': 'application/json' }
  const init = config ? { method: 'PUT', headers, body } : {}
  const response = await fetch(`http://${worker.id}${path}`, init).catch(() => undefined)
  return response?.ok ? response.json() : undefined
}

/** The worker that runs the connector's task. */
async function runnerOf(workers: readonly Worker[]): Promise<Worker | undefined> {
  const status = await request(workers[0]!, `/connectors/${CONNECTOR}/status`)
  const [task] = status?.tasks ?? []
  if (task?.state === 'FAILED') throw new Error(task.trace)
  return task?.state === 'RUNNING' ? workers.find(({ id }) => id === task.worker_id) : undefined
}

t.test('an exactly-once source writes each line once although its worker is killed', async (t) => {
  await using broker = await startBroker({ profile: 'kafka' })
  const workers = await Promise.all([startWorker(t, broker), startWorker(t, broker)])
  const file = join(temporaryDirectory(t), 'input')
  const lines = Array.from({ length: LINES }, (_, at) => `line ${at}`)
  writeFileSync(file, `${lines.slice(0, LINES / 2).join('\n')}\n`)
  const bothJoined = async () => {
    const group = await broker.group('connect').describe()
    return group?.members.length === 2 && group.state === 'Stable'
  }
  await until(bothJoined, 'two workers', WITHIN_MS)
  const config = {
    'connector.class': 'org.apache.kafka.connect.file.FileStreamSourceConnector',
    'exactly.once.support': 'required',
    'tasks.max': '1',
    file,
    topic: TOPIC,
  }
  await until(
    () => request(workers[0]!, `/connectors/${CONNECTOR}/config`, config),
    'it',
    WITHIN_MS,
  )
  await until(() => broker.topic(TOPIC).count(), 'the first lines', WITHIN_MS)

  // Its next transaction has records, and is never ended by it.
  const fault = broker.faults.drop('EndTxn', { transactionalId: `connect-${CONNECTOR}-0` })
  appendFileSync(file, `${lines.slice(LINES / 2).join('\n')}\n`)
  await until(() => fault.hits > 0, 'a transaction to be committed', WITHIN_MS)
  const killed = await until(() => runnerOf(workers), 'the task', WITHIN_MS)
  await killed.stop('SIGKILL')
  fault.stop()
  appendFileSync(file, 'the last one\n')

  const read = await readAll(clientOf(broker.bootstrapServers), TOPIC, LINES + 1, WITHIN_MS)
  t.strictSame(
    read.map(({ message }) => `${message.value}`),
    [...lines, 'the last one'],
  )
  const left = workers.filter((worker) => worker !== killed)
  t.equal(await until(() => runnerOf(left), 'the task elsewhere', WITHIN_MS), left[0])
  await left[0]!.stop('SIGTERM')
})
