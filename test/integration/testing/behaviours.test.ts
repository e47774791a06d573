// Runs kits/behaviours.json, which the Node API and all kits must satisfy.

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import {
  type ApiName,
  type FaultSpec,
  type Seed,
  startCluster,
  type TestScope,
} from '../../../src/index.js'
import { ApiKey } from '../../../src/protocol/api-keys.js'
import { containing } from '../../support/assert-match.js'
import { temporaryDirectory } from '../../support/teardown.js'
import { WireClient } from '../../support/wire-client.js'

interface Step {
  readonly do: readonly [operation: string, ...args: never[]]
  readonly equals?: unknown
  /** A part of the expected error message. */
  readonly fails?: string
}

const WAIT = { timeoutMs: 200 }
const table: readonly { name: string; steps: Step[] }[] = JSON.parse(
  readFileSync('kits/behaviours.json', 'utf8'),
)
const directory = temporaryDirectory(t)
const cluster = await startCluster({
  controlPort: 0,
  config: { 'default.replication.factor': '1', 'broker.session.timeout.ms': '9000' },
})
t.teardown(() => cluster.close())
let scope: TestScope

const records = (topic: string) => cluster.topic(topic).records()

const operations: Readonly<Record<string, (...args: never[]) => unknown>> = {
  async nextTest() {
    await scope.end()
    scope = await cluster.beginTest()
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
  produceHex: (topic: string, hex: string) =>
    cluster.topic(topic).produce({ value: Buffer.from(hex, 'hex') }),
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
  recordCount: async (topic: string) => (await records(topic)).length,
  shareRecordCount: async (group: string) => (await cluster.shareGroup(group).records()).length,
  requestCount: (api: ApiName) => cluster.journal.entries({ api }).length,
  hexValues: async (topic: string) =>
    (await records(topic)).map(({ valueBytes }) => valueBytes?.toString('hex')),
  decodedValues: async (topic: string) =>
    (await records(topic)).map(({ decodedValue }) => decodedValue ?? null),
  waitForMessages: async (topic: string, n: number) =>
    (await cluster.waitForMessages(topic, n, WAIT)).length,
  waitForProcessed: (group: string, topic: string) => cluster.waitForProcessed(group, topic, WAIT),
  waitForIdle: (group?: string) =>
    cluster.waitForIdle({ ...WAIT, ...(group && { groups: [group] }) }),
  waitForCommit: (group: string, topic: string, offset: number) =>
    cluster.waitForCommit(group, { ...WAIT, topic, offset }),
  waitForGroup: (group: string, members: number) =>
    cluster.waitForGroup(group, { ...WAIT, members }),
  fault: (kind: string, spec: object) => cluster.faults.add({ kind, ...spec } as FaultSpec).ready,
  redeliver: (group: string, selected: object) => cluster.faults.redeliver(group, selected),
  expireLocks: (group: string) => cluster.faults.expireLocks(group),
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

for (const { name, steps } of table) {
  t.test(name, async (t) => {
    scope = await cluster.beginTest()
    t.teardown(() => scope.end())
    for (const step of steps) {
      const [operation, ...args] = step.do
      const perform = async () => operations[operation]!(...args)
      const label = JSON.stringify(step.do)
      if (step.fails !== undefined)
        await t.rejects(perform, { message: containing(step.fails) }, label)
      else if ('equals' in step) t.strictSame(await perform(), step.equals, label)
      else await perform()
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
