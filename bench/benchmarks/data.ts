import { createReadStream, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { MessagePage } from '../../src/tools/console/topics/message-page.ts'
import { spawnTool } from '../../test/support/apache-kafka/apache-kafka.ts'
import { freePort } from '../../test/support/ports.ts'
import type { Benchmark } from '../support/benchmark.ts'
import { type Build, type Contender, starterOf } from '../support/brokers.ts'
import { createTopic, deleteTopic } from '../support/load/requests.ts'
import { firstPartitions, trackEndOffsets } from '../support/load/verify.ts'
import type { Figures } from '../support/report.ts'
import { outputOf, requireLines, run, time } from '../support/shell.ts'
import { CLONE_ROW, measureClone } from './data/clone.ts'
import { KCAT_READ_OPTIONS, KcatTasks } from './data/kcat.ts'
import { measureRelayed } from './data/relayed.ts'
import { measureSchemaTasks, prepareSchemaTopics } from './data/schemas.ts'

const EVENTS = 1_000_000
const TOPIC = 'events'
const WANTED_ID = 777
const TYPES = { id: 'long', customer: 'string', status: 'string', total: 'double', at: 'string' }

const eventOf = (id: number) => ({
  id,
  customer: `customer-${id % 9973}`,
  status: id % 3 === 0 ? 'open' : 'paid',
  total: (id % 50_000) / 100,
  at: new Date(1_768_471_200_000 + id * 1000).toISOString(),
})

interface Files {
  readonly count: number
  readonly path: (name: string) => string
}

interface Setup extends Files {
  readonly build: Build
  readonly port: number
  readonly consolePort: number
  readonly tasks: KcatTasks
}

type Task = 'json' | 'csv' | 'avro' | 'export' | 'filter' | 'search'

const figuresOf = (seconds: Readonly<Record<Task, number>>): Figures => ({
  'import JSON Lines (kafka-console-producer), s': seconds.json,
  'import CSV (the same), s': seconds.csv,
  'import with an Avro schema (the same), s': seconds.avro,
  'export (kcat -J), s': seconds.export,
  'records --filter (kcat and grep), s': seconds.filter,
  'console search (the same), s': seconds.search,
})

/** Times the data commands and their peers as whole processes. Each build uses its own broker. */
export const dataCommands: Benchmark = async (options) => {
  const { directory, amount, rounds, report, builds, tunedKafka } = options
  const files = { count: amount(EVENTS, 1000), path: (name: string) => join(directory, name) }
  writeFiles(files)
  const brokers: Contender[] = []
  const setups: Setup[] = []
  try {
    for (const build of builds) {
      const consolePort = await freePort()
      const start = starterOf(build, '--console-port', String(consolePort))
      const broker = await start(files.path(build.name))
      brokers.push(broker)
      const tasks = await KcatTasks.prepare(build, broker.port, files)
      const setup = { ...files, build, port: broker.port, consolePort, tasks }
      await runSamsa(setup, 'schemas', 'register', 'event', files.path('event.avsc'))
      await runSamsa(setup, 'import', TOPIC, files.path('events.jsonl'))
      await prepareSchemaTopics(tasks)
      setups.push(setup)
    }
    for (let round = 0; round < rounds; round++) {
      for (const setup of setups) report.add(setup.build.name, await measureSamsa(setup))
      if (tunedKafka !== undefined) report.add('peer', await measurePeers(setups[0]!))
    }
  } finally {
    for (const broker of brokers) await broker.stop()
  }
}

function runSamsa({ build, port }: Setup, ...args: string[]): Promise<string> {
  const all = [...args, '--bootstrap', `127.0.0.1:${port}`]
  if (build.dist === undefined) return run(build.command, ...all)
  return run(process.execPath, build.command, ...all)
}

async function measureSamsa(setup: Setup): Promise<Figures> {
  const { path, count, consolePort } = setup
  const imported = (file: string, ...options: string[]) =>
    timeWrite(setup, (topic) => runSamsa(setup, 'import', topic, path(file), ...options))
  const seconds = {
    json: await imported('events.jsonl'),
    csv: await imported('events.csv'),
    avro: await imported('events.jsonl', '--value-subject', 'event'),
    export: await time(() => runSamsa(setup, 'export', TOPIC, path('export.jsonl'))),
    filter: await timeMatch(() =>
      runSamsa(setup, 'records', TOPIC, '--filter', `id=${WANTED_ID}`, '-f', '%s\\n'),
    ),
    search: await timeMatch(() => searchInConsole(consolePort)),
  }
  requireLines(readFileSync(path('export.jsonl'), 'utf8'), count)
  const clone = await measureClone(
    { ...setup, samsa: (...args) => runSamsa(setup, ...args) },
    TOPIC,
  )
  return {
    ...(await setup.tasks.measure('samsa')),
    ...(await measureRelayed(setup.build, setup, 'samsa')),
    ...figuresOf(seconds),
    ...(await measureSchemaTasks(setup.tasks, 'samsa')),
    ...clone,
  }
}

function writeFiles({ count, path }: Files): void {
  const events = Array.from({ length: count }, (_, id) => eventOf(id))
  const fields = Object.entries(TYPES).map(([name, type]) => ({ name, type }))
  writeFileSync(path('events.jsonl'), events.map((each) => JSON.stringify(each)).join('\n'))
  writeFileSync(
    path('keyed.txt'),
    events.map((each) => `${each.customer}|${JSON.stringify(each)}`).join('\n'),
  )
  writeFileSync(path('events.csv'), [Object.keys(TYPES), ...events.map(Object.values)].join('\n'))
  writeFileSync(path('event.avsc'), JSON.stringify({ type: 'record', name: 'Event', fields }))
}

async function measurePeers(setup: Setup): Promise<Figures> {
  const { port, path, count } = setup
  const produce = await timeWrite(setup, (topic) => {
    const child = spawnTool(
      'console-producer',
      ['--bootstrap-server', `127.0.0.1:${port}`, '--topic', topic],
      [],
    )
    createReadStream(path('events.jsonl')).pipe(child.stdin)
    return outputOf(child)
  })
  const kcat = `kcat -C -b 127.0.0.1:${port} -t ${TOPIC} -c ${count} ${KCAT_READ_OPTIONS}`
  const exported = await time(() => run('sh', '-c', `${kcat} -J > "$0"`, path('kcat.jsonl')))
  requireLines(readFileSync(path('kcat.jsonl'), 'utf8'), count)
  const filter = await timeMatch(() => run('sh', '-c', `${kcat} | grep -F '"id":${WANTED_ID},'`))
  const figures = figuresOf({
    json: produce,
    csv: produce,
    avro: produce,
    export: exported,
    filter,
    search: filter,
  })
  return {
    ...(await setup.tasks.measure('kcat')),
    ...(await measureRelayed(setup.build, setup, 'kcat')),
    ...figures,
    ...(await measureSchemaTasks(setup.tasks, 'peer')),
    [CLONE_ROW]: exported,
  }
}

/** Requests pages from the newest record to the oldest, as the console does. Returns a line per match. */
async function searchInConsole(port: number): Promise<string> {
  const conditions = [{ place: 'json', name: 'id', operator: 'is', text: String(WANTED_ID) }]
  let lines = ''
  for (let at: object = { edge: 'newest' }; ;) {
    const response = await fetch(`http://127.0.0.1:${port}/console/api/topics/${TOPIC}/messages`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ at, direction: 'before', conditions }),
    })
    if (!response.ok) throw new Error(`The search failed: ${await response.text()}`)
    const { rows, before } = (await response.json()) as MessagePage
    for (const { offset } of rows) lines += `${offset}\n`
    if (before[0] === 0) return lines
    at = { offsets: before }
  }
}

const timeMatch = (find: () => Promise<string>) => time(async () => requireLines(await find(), 1))

async function timeWrite(
  { port, count }: Setup,
  write: (topic: string) => Promise<unknown>,
): Promise<number> {
  const topic = 'written'
  await createTopic(port, topic, 1)
  const verifyStored = await trackEndOffsets(firstPartitions(port, topic, 1))
  const seconds = await time(() => write(topic))
  await verifyStored(count)
  await deleteTopic(port, topic)
  return seconds
}
