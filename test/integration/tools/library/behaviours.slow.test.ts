// Runs kits/behaviours.json, which the Node API and all kits must satisfy.

import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { t } from '#tap'
import { type Logger, silentLogger } from '../../../../src/env/logger.ts'
import {
  type ApiName,
  type FaultSpec,
  type Seed,
  startCluster,
  type TestScope,
} from '../../../../src/index.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { containing } from '../../../support/assert-match.ts'
import { temporaryDirectory } from '../../../support/teardown.ts'
import { WireClient } from '../../../support/wire-client.ts'

interface Step {
  readonly do: readonly [operation: string, ...args: never[]]
  readonly equals?: unknown
  /** A part of the expected error message. */
  readonly fails?: string
  /** A part of the expected warning. Other steps must cause none. */
  readonly warns?: string
}

interface Behaviour {
  readonly name: string
  /** The options of a single broker that replaces the shared cluster. */
  readonly ownBroker?: { readonly failOnWarnings: boolean }
  readonly steps: readonly Step[]
}

const WAIT = { timeoutMs: 200 }
const table: readonly Behaviour[] = JSON.parse(readFileSync('kits/behaviours.json', 'utf8'))
const directory = temporaryDirectory(t)
const warnings: string[] = []
const logger: Logger = {
  ...silentLogger,
  warn(fields, message) {
    if ('usage' in fields) warnings.push(message)
  },
}
const shared = await startCluster({
  logger,
  controlPort: 0,
  config: { 'default.replication.factor': '1', 'broker.session.timeout.ms': '9000' },
})
t.teardown(() => shared.close())
let cluster = shared
let scope: TestScope

const records = (topic: string, options?: object) => cluster.topic(topic).records(options)
const hex = (bytes: Buffer | null) => bytes?.toString('hex') ?? null

const operations: Readonly<Record<string, (...args: never[]) => unknown>> = {
  async nextTest() {
    await scope.end()
    scope = await cluster.beginTest()
  },
  endTest: () => scope.end(),
  async sendHex(request: string) {
    const [host, port] = cluster.brokers[0]!.address.split(':')
    const socket = connect(Number(port), host)
    socket.write(request, 'hex')
    await once(socket, 'data').finally(() => socket.destroy())
  },
  reset: () => cluster.reset(),
  seed: (seed: Seed) => cluster.seed(seed),
  writeFile: (name: string, content: string) => writeFileSync(join(directory, name), content),
  seedFile(name: string, content: string) {
    writeFileSync(join(directory, name), content)
    return cluster.seed(join(directory, name))
  },
  produce: (topic: string, record: object, schemas: object) =>
    cluster.topic(topic, schemas).produce(record),
  produceMany: (topic: string, count: number) =>
    cluster.topic(topic).produce(...Array(count).fill('a')),
  produceHex: (topic: string, value: string) =>
    cluster.topic(topic).produce({ value: Buffer.from(value, 'hex') }),
  async sendListGroups(count: number) {
    const client = WireClient.to(cluster.brokers[0]!.address)
    try {
      for (let i = 0; i < count; i++) {
        const { kind } = await client.send(ApiKey.ListGroups, 0, {})
        if (kind !== 'response') throw new Error(`ListGroups: ${kind}`)
      }
    } finally {
      client.close()
    }
  },
  recordCount: async (topic: string, options?: object) => (await records(topic, options)).length,
  shareRecordCount: async (group: string, options?: object) =>
    (await cluster.shareGroup(group).records(options)).length,
  requestCount: (api: ApiName, options?: object) =>
    cluster.journal.entries({ api, ...options }).length,
  lag: (group: string) => cluster.group(group).lag(),
  hexRecords: async (topic: string) =>
    (await records(topic)).map(({ keyBytes, valueBytes, headers }) => [
      hex(keyBytes),
      hex(valueBytes),
      ...headers.flatMap(({ name, value, valueBase64 }) => [
        name,
        value && hex(valueBase64 ? Buffer.from(valueBase64, 'base64') : Buffer.from(value)),
      ]),
    ]),
  async firstMetadata(topic: string) {
    const [record] = await cluster.waitForMessages(topic)
    const { timestampMs, timestampType, producerId, producerEpoch, isTransactional } = record!
    return [timestampMs, timestampType, producerId, producerEpoch, isTransactional]
  },
  async firstDelivery(group: string) {
    const [record] = await cluster.shareGroup(group).records()
    return [record!.state, record!.deliveryCount, hex(record!.valueBytes)]
  },
  hexValues: async (topic: string) =>
    (await records(topic)).map(({ valueBytes }) => valueBytes?.toString('hex')),
  decodedValues: async (topic: string) =>
    (await records(topic)).map(({ decodedValue }) => decodedValue ?? null),
  waitForMessages: async (topic: string, n: number, options?: object) =>
    (await cluster.waitForMessages(topic, n, { ...WAIT, ...options })).length,
  waitForProcessed: (group: string, topic?: string) => cluster.waitForProcessed(group, topic, WAIT),
  waitForIdle: (group?: string) =>
    cluster.waitForIdle({ ...WAIT, ...(group && { groups: [group] }) }),
  waitForCommit: (group: string, topic: string, offset: number, options?: object) =>
    cluster.waitForCommit(group, { ...WAIT, topic, offset, ...options }),
  waitForGroup: (group: string, members: number, options?: object) =>
    cluster.waitForGroup(group, { ...WAIT, members, ...options }),
  waitForIdleWithoutGroups: () => cluster.waitForIdle({ ...WAIT, groups: [] }),
  waitForAssignment: (group: string, options: object) => cluster.waitForAssignment(group, options),
  waitForShareRecords: async (group: string, n: number, state: 'available', options: object) =>
    (await cluster.waitForShareRecords(group, n, { ...WAIT, state, ...options })).length,
  fault: (kind: string, spec: object) => cluster.faults.add({ kind, ...spec } as FaultSpec).ready,
  redeliver: (group: string, selected: object) => cluster.faults.redeliver(group, selected),
  expireLocks: (group: string, options?: object) => cluster.faults.expireLocks(group, options),
  reportHas: async (text: string) => (await cluster.report()).includes(text),
  async post(path: string, body: object | null) {
    const init = {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: body && JSON.stringify(body),
    }
    const response = await fetch(cluster.controlUrl + path, init)
    const text = await response.text()
    if (!response.ok) throw new Error(text)
  },
}

for (const { name, ownBroker, steps } of table) {
  t.test(name, async (t) => {
    cluster = ownBroker ? await startCluster({ brokers: 1, logger, ...ownBroker }) : shared
    scope = await cluster.beginTest()
    t.teardown(() => (ownBroker ? cluster.close() : scope.end()))
    for (const step of steps) {
      const [operation, ...args] = step.do
      const perform = async () => operations[operation]!(...args)
      const label = JSON.stringify(step.do)
      if (step.fails !== undefined)
        await t.rejects(perform, { message: containing(step.fails) }, label)
      else if ('equals' in step) t.strictSame(await perform(), step.equals, label)
      else await perform()
      const warned = warnings.splice(0).join('\n')
      // The control API does not return the warnings of produce().
      if (operation !== 'produce')
        t.match(warned, step.warns ? containing(step.warns) : /^$/, label)
    }
  })
}

t.test('a reset starts a killed broker only on request', async (t) => {
  await using replicated = await startCluster({
    clock: 'virtual',
    seed: { topics: { orders: { partitions: 3 } } },
  })
  const isrSizes = () =>
    replicated
      .topic('orders')
      .partitions()
      .map(({ isr }) => isr.length)
  const leader = await replicated.waitForLeader('orders')
  replicated.isolate(leader.nodeId)
  await replicated.waitForLeader('orders')
  await replicated.reset()
  t.strictSame(isrSizes(), [3, 3, 3])

  leader.pause()
  await leader.kill()
  await replicated.reset()
  t.equal(leader.state, 'stopped')
  t.strictSame(isrSizes(), [2, 2, 2])
  await replicated.reset({ restartBrokers: true })
  t.equal(leader.state, 'running')
  t.strictSame(isrSizes(), [3, 3, 3])
})
