// Usage: node growth-host.js DIRECTORY AXIS SIZE ROW...
//
// Runs a broker with one dataset, and prints a line of JSON with the cost of each row.

import { mkdirSync, writeFileSync } from 'node:fs'
import { request } from 'node:http'
import { join, resolve } from 'node:path'
import { text } from 'node:stream/consumers'
import { pathToFileURL } from 'node:url'
import type * as Samsa from '../../../src/index.ts'
import { InitProducerIdRequest } from '../../../src/protocol/schema/init-producer-id.ts'
import { MetadataRequest } from '../../../src/protocol/schema/metadata.ts'
import { mapInBatches } from '../../../src/util/map-in-batches.ts'
import { DIST, terminate } from '../../support/brokers.ts'
import { call, METADATA_VERSION } from '../../support/load/requests.ts'
import { peakBytes, resetPeak, residentBytes } from '../../support/process-stats.ts'
import type { Axis, Case, Fixture } from './case.ts'
import { CASES, rowName } from './cases.ts'
import { Commands, type Usage } from './commands.ts'
import { datasetOf } from './dataset.ts'

export interface Cost {
  readonly name: string
  readonly commandMs: number
  /** Includes the caller of the test API or of a route. */
  readonly brokerMs: number
  /** The command's peak memory, plus the rise of the broker's. */
  readonly peakMb: number
}

const JOURNAL_ENTRIES = 20
const WAIT = { timeoutMs: 60_000 }
const NO_COMMAND: Usage = { cpuMs: 0, peakMb: 0 }

const [directory, axis, size, ...rows] = process.argv.slice(2) as [
  string,
  Axis,
  string,
  ...string[],
]
const { startBroker }: typeof Samsa = await import(pathToFileURL(resolve(DIST, 'index.js')).href)
const dataset = datasetOf(axis, Number(size))
mkdirSync(directory)
for (const [name, contents] of Object.entries(dataset.files)) {
  writeFileSync(join(directory, name), contents)
}
writeFileSync(join(directory, '00000000000000000000.log'), dataset.segment)
const broker = await startBroker({
  controlPort: 0,
  schemaRegistry: true,
  config: {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  },
  seed: dataset.seed,
})
const port = Number(broker.bootstrapServers.split(':')[1])
const commands = new Commands(broker, directory)
let command = NO_COMMAND
const fixture: Fixture = {
  ...dataset,
  broker,
  startBroker,
  send,
  fillJournal,
  read: (file) => dataset.files[file]!,
  samsa: async (args, stdinFile) => {
    command = await commands.run(args, stdinFile)
  },
}

function send(line: string, body?: unknown): Promise<string> {
  const [method, path] = line.split(' ')
  const headers = {
    authorization: `Bearer ${broker.controlToken}`,
    'content-type': 'application/json',
  }
  return new Promise((resolve, reject) => {
    request(`${broker.controlUrl}${path}`, { method, headers, agent: false }, async (response) => {
      const received = await text(response)
      if (response.statusCode! < 300) resolve(received)
      else reject(new Error(`Status ${response.statusCode}: ${received}`))
    })
      .on('error', reject)
      .end(JSON.stringify(body))
  })
}

async function fillJournal(): Promise<void> {
  broker.journal.clear()
  for (let i = 0; i < JOURNAL_ENTRIES; i++) {
    await call(port, MetadataRequest, METADATA_VERSION, { topics: null })
  }
}

/** Adds the data that a seed cannot describe. */
async function addAclsAndTransactions(): Promise<void> {
  await broker.acls.add(
    ...dataset.topics.map((topic) => ({ user: 'a', allow: 'read', topic }) as const),
  )
  await mapInBatches(dataset.groups, (transactionalId) =>
    call(port, InitProducerIdRequest, 1, { transactionalId, transactionTimeoutMs: 60_000 }),
  )
}

async function measure(each: Case): Promise<void> {
  const name = rowName(each, axis)
  try {
    await each.prepare?.(fixture)
    command = NO_COMMAND
    resetPeak(process.pid)
    const bytesBefore = residentBytes(process.pid)
    const cpuBefore = process.cpuUsage()
    await each.run(fixture)
    const { user, system } = process.cpuUsage(cpuBefore)
    const riseMb = Math.max(0, peakBytes(process.pid) - bytesBefore) / 2 ** 20
    const brokerMs = (user + system) / 1000
    const cost: Cost = { name, commandMs: command.cpuMs, brokerMs, peakMb: command.peakMb + riseMb }
    console.log(JSON.stringify(cost))
  } catch (error) {
    console.error(`${name} failed at size ${size}: ${(error as Error).message}`)
    process.exitCode = 1
  }
}

async function measureWithMember(cases: readonly Case[]): Promise<void> {
  if (cases.length === 0) return
  const member = commands.start('consume events topic-* --group live --from earliest'.split(' '))
  for (const each of cases) {
    await broker.waitForAssignment('live', WAIT)
    await broker.waitForProcessed('live', WAIT)
    await measure(each)
  }
  await terminate(member)
}

const cases = CASES.filter((each) => rows.includes(rowName(each, axis)))
await addAclsAndTransactions()
// Loads the console, and fills the compile cache of the commands.
await send('GET /console/api/about')
await commands.run(['topics'])
const seeded = await broker.snapshot()
for (const each of cases.filter((c) => !c.needsMember && !c.changesData)) await measure(each)
await measureWithMember(cases.filter((c) => c.needsMember))
for (const each of cases.filter((c) => c.changesData)) {
  await measure(each)
  await broker.restore(seeded)
}
await broker.close()
