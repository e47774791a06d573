// @tools kafka-connect
// @weight 2

import { appendFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { type RunningBroker, startBroker } from '../../../src/index.ts'
import { clientOf, readAll } from '../../support/clients/kafkajs.ts'
import { freePort } from '../../support/ports.ts'
import { watchProblems } from '../../support/problems.ts'
import { type Teardown, temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { type Program, startProgram } from './worker.ts'

const TIMEOUT_MS = 120_000
/** The source connector writes up to 2000 lines per transaction. */
const LINES = 2000
const TOPIC = 'lines'
const CONNECTOR = 'file'

interface Worker extends Program {
  /** The worker id, `host:port`. */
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
    // Reassign a dead worker's tasks immediately.
    'scheduled.rebalance.max.delay.ms': 0,
  })
  return { ...program, id }
}

/** Calls a worker's REST API. Returns undefined on failure. */
// biome-ignore lint/suspicious/noExplicitAny: untyped JSON responses
async function request(worker: Worker, path: string, config?: object): Promise<any> {
  if (worker.process.exitCode !== null) throw new Error(worker.log())
  const body = config && JSON.stringify(config)
  const headers = { 'content-type': 'application/json' }
  const init = config ? { method: 'PUT', headers, body } : {}
  const response = await fetch(`http://${worker.id}${path}`, init).catch(() => undefined)
  return response?.ok ? response.json() : undefined
}

/** The worker that runs the connector's task. */
async function findTaskWorker(workers: readonly Worker[]): Promise<Worker | undefined> {
  const status = await request(workers[0]!, `/connectors/${CONNECTOR}/status`)
  const [task] = status?.tasks ?? []
  if (task?.state === 'FAILED') throw new Error(task.trace)
  return task?.state === 'RUNNING' ? workers.find(({ id }) => id === task.worker_id) : undefined
}

t.test('an exactly-once source writes each line once although its worker is killed', async (t) => {
  await using broker = await startBroker({ profile: 'kafka', controlPort: 0 })
  const stopWatching = watchProblems(broker)
  const workers = await Promise.all([startWorker(t, broker), startWorker(t, broker)])
  const file = join(temporaryDirectory(t), 'input')
  const lines = Array.from({ length: LINES }, (_, at) => `line ${at}`)
  writeFileSync(file, `${lines.slice(0, LINES / 2).join('\n')}\n`)
  const bothJoined = async () => {
    const group = await broker.group('connect').describe()
    return group?.members.length === 2 && group.state === 'Stable'
  }
  await until(bothJoined, 'two workers', TIMEOUT_MS)
  const config = {
    'connector.class': 'org.apache.kafka.connect.file.FileStreamSourceConnector',
    'exactly.once.support': 'required',
    'tasks.max': '1',
    file,
    topic: TOPIC,
  }
  await until(
    () => request(workers[0]!, `/connectors/${CONNECTOR}/config`, config),
    'the connector to be created',
    TIMEOUT_MS,
  )
  await broker.waitForMessages(TOPIC, 1, { timeoutMs: TIMEOUT_MS })

  await stopWatching()

  // Keep the next transaction open.
  const fault = broker.faults.drop('EndTxn', { transactionalId: `connect-${CONNECTOR}-0` })
  appendFileSync(file, `${lines.slice(LINES / 2).join('\n')}\n`)
  await until(() => fault.hits > 0, 'a transaction to be committed', TIMEOUT_MS)
  const killed = await until(() => findTaskWorker(workers), 'the task', TIMEOUT_MS)
  await killed.stop('SIGKILL')
  fault.stop()
  appendFileSync(file, 'the last one\n')

  const read = await readAll(clientOf(broker.bootstrapServers), TOPIC, LINES + 1, TIMEOUT_MS)
  t.strictSame(
    read.map(({ message }) => `${message.value}`),
    [...lines, 'the last one'],
  )
  const left = workers.filter((worker) => worker !== killed)
  t.equal(await until(() => findTaskWorker(left), 'the task elsewhere', TIMEOUT_MS), left[0])
  await left[0]!.stop('SIGTERM')
})
