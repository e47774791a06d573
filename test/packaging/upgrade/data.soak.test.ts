// @tools npm
// @timeout 3600

// Each release writes data, which the current version then opens. The data of the first release is in test/golden/released.

import { readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { deserialize, serialize } from 'node:v8'
import { type Test, t } from '#tap'
import { type RunningBroker, startBroker } from '../../../src/index.ts'
import { containing } from '../../support/assert-match.ts'
import { FixtureClient } from '../../support/broker-fixture.ts'
import { NODES, NodeProcesses } from '../../support/node-processes.ts'
import { run } from '../../support/run.ts'
import { sameLog } from '../../support/same-log.ts'
import { MAIN, Samsa } from '../../support/samsa-command.ts'
import { ShareMember } from '../../support/share-member.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { WireClient } from '../../support/wire-client.ts'
import { buildRelease, isAtLeast, RELEASES } from './releases.ts'

const SEED = resolve('test/packaging/upgrade/seed.yaml')
const TIMEOUT_MS = 120_000
const RELEASE = 2
const REJECT = 3
const AUTHORIZER = [
  '--set=authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  '--set=super.users=User:ANONYMOUS',
]
const ADD_USER =
  'tool kafka-configs --alter --entity-type users --entity-name bob --add-config SCRAM-SHA-512=[password=secret]'
/** Commands that print stored state, each with a part of its expected output. */
const QUERIES = {
  'export orders': '"schemas"',
  'configs topic orders': 'compact',
  'configs group workers': 'earliest',
  'groups offsets billing': 'jobs',
  'schemas show customers-value': 'Customer',
  'tool kafka-acls --list': 'User:bob',
  'tool kafka-configs --describe --entity-type users': 'SCRAM-SHA-512',
  'tool kafka-configs --describe --entity-type clients': 'producer_byte_rate',
  'tool kafka-cluster cluster-id': 'Cluster ID',
}

/** Runs a client command and returns its output. */
async function command(address: string, line: string, main = MAIN): Promise<string> {
  const args = line.split(' ')
  args.splice(line.includes('kafka-features') ? 2 : args.length, 0, '--bootstrap-server', address)
  const { code, stdout, stderr } = await run(process.execPath, [main, ...args])
  if (code !== 0) throw new Error(`samsa ${line}: ${code}\n${stdout}${stderr}`)
  return stdout
}

async function start(t: Test, directory: string, options: readonly string[], main = MAIN) {
  const args = ['start', '--port=0', '--data-dir=data', ...options]
  const samsa = new Samsa(t, directory, args, {}, undefined, main)
  await samsa.ready(TIMEOUT_MS)
  return { samsa, address: /localhost:\d+/.exec(samsa.stdout)![0] }
}

async function describeState(t: Test, address: string): Promise<string[]> {
  const features = await command(address, 'tool kafka-features describe')
  const state: string[] = features.match(/Feature: \S+|FinalizedVersionLevel: \S+/g)!
  for (const [line, expected] of Object.entries(QUERIES)) {
    state.push(await command(address, line))
    t.match(state.at(-1), typeof expected === 'string' ? containing(expected) : expected, line)
  }
  return state
}

/** Joins the share group, and returns the member and the offsets that it acquires. */
async function acquire(t: Test, address: string, memberId: string) {
  const client = WireClient.to(address)
  t.teardown(() => client.close())
  const member = new ShareMember(new FixtureClient(client, 'test'), 'workers', memberId, ['jobs'])
  await member.join()
  const offsets = await until(async () => {
    const offsets = await member.fetch()
    return offsets.length > 0 && offsets
  }, 'records of the share group')
  return { member, offsets }
}

async function recordsOf(broker: RunningBroker): Promise<unknown[]> {
  const records = await broker.topic('orders').records()
  return records.map((each) => [
    each.partition,
    each.offset,
    each.timestampMs,
    each.key,
    each.valueBytes,
    each.headers,
  ])
}

async function exportFromConsole(broker: RunningBroker): Promise<string> {
  const response = await fetch(new URL('/console/api/topics/orders/export', broker.consoleUrl), {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ at: { edge: 'oldest' } }),
  })
  if (!response.ok) throw new Error(await response.text())
  return ((await response.json()) as { lines: string }).lines
}

const builds = []
for (const release of RELEASES.slice(1)) builds.push({ release, dist: await buildRelease(release) })

for (const { release, dist } of builds) {
  const main = join(dist, 'cli.cjs')

  for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
    for (const topology of [[], ['--brokers=3']]) {
      t.test(
        `${release}: opens the directory of samsa start ${topology} after ${signal}`,
        async (t) => {
          const directory = temporaryDirectory(t)
          const options = [
            ...topology,
            ...AUTHORIZER,
            '--schema-registry=0',
            '--set=offsets.topic.num.partitions=2',
            '--set=share.coordinator.state.topic.num.partitions=2',
          ]
          const old = await start(t, directory, [...options, `--seed=${SEED}`], main)
          if (isAtLeast(release, '725d4324')) {
            await command(old.address, 'tool kafka-features upgrade --release-version 4.4')
          }
          for (const line of [
            ADD_USER,
            'tool kafka-acls --add --allow-principal User:bob --producer --topic orders',
            'tool kafka-configs --alter --client loader --add-config producer_byte_rate=1024',
          ]) {
            await command(old.address, line)
          }
          const expected = await describeState(t, old.address)
          await old.samsa.kill(signal)

          const { address } = await start(t, directory, options)
          t.strictSame(await describeState(t, address), expected)
          await command(address, 'produce jobs e')
          t.equal(await command(address, 'records jobs --format %o%s'), '0a1b2c3d4e')
        },
      )
    }

    t.test(`${release}: a share group resumes after ${signal}`, async (t) => {
      const directory = temporaryDirectory(t)
      const options = ['--profile=test', '--schema-registry=0', `--seed=${SEED}`]
      const old = await start(t, directory, options, main)
      const { member, offsets } = await acquire(t, old.address, 'first')
      t.strictSame(offsets, [0, 1, 2, 3])
      for (const acknowledgement of [
        { first: 0, type: RELEASE },
        { first: 1 },
        { first: 2, type: REJECT },
      ]) {
        t.strictSame(await member.acknowledge({ topic: 'jobs', ...acknowledgement }), [0])
      }
      await old.samsa.kill(signal)
      const { address } = await start(t, directory, options)
      t.strictSame((await acquire(t, address, 'second')).offsets, [0, 3])
    })
  }

  t.test(`${release}: generated credentials and stored SCRAM users stay valid`, async (t) => {
    const directory = temporaryDirectory(t)
    const options = ['--tls', '--user=alice']
    const old = await start(t, directory, options, main)
    const generated = readFileSync(join(directory, 'data/client.properties'), 'utf8')
    const [alice, bob] = [join(directory, 'alice'), join(directory, 'bob')]
    const login =
      'org.apache.kafka.common.security.scram.ScramLoginModule required username="bob" password="secret";'
    writeFileSync(alice, generated)
    writeFileSync(bob, `${generated}\nsasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=${login}\n`)
    await command(old.address, `${ADD_USER} --command-config ${alice}`)
    await command(old.address, `topics create orders --command-config ${alice}`)
    await old.samsa.kill('SIGTERM')
    const { address } = await start(t, directory, options)
    for (const file of [alice, bob]) {
      t.match(await command(address, `topics --command-config ${file}`), /orders/)
    }
  })

  t.test(`${release}: reads its snapshot, its export and its last reset`, async (t) => {
    const directory = temporaryDirectory(t)
    const options = { directory: join(directory, 'data'), schemaRegistry: true }
    const library: { startBroker: typeof startBroker } = await import(join(dist, 'index.js'))
    const source = await library.startBroker({ seed: SEED, schemaRegistry: true })
    t.teardown(() => source.close())
    const expected = await recordsOf(source)
    t.equal(expected.length, 3)
    const snapshot = serialize(await source.snapshot())
    const file = join(directory, 'orders.jsonl')
    const hasExportCommand = isAtLeast(release, '725d4324')
    writeFileSync(
      file,
      await (hasExportCommand
        ? command(source.bootstrapServers, 'export orders', main)
        : exportFromConsole(source)),
    )
    const old = await library.startBroker(options)
    t.teardown(() => old.close())
    await old.restore(deserialize(snapshot))
    await old.reset()
    await old.close()

    const broker = await startBroker(options)
    t.teardown(() => broker.close())
    for (const [name, load, hasSchemas] of [
      ['undo', () => broker.undoReset(), true],
      ['snapshot', () => broker.restore(deserialize(snapshot)), true],
      ['export', () => command(broker.bootstrapServers, `import orders ${file}`), hasExportCommand],
    ] as const) {
      await load()
      t.strictSame(await recordsOf(broker), expected, name)
      const order = (await broker.topic('orders').records()).find(({ key }) => key === 'a')!
      t.strictSame(order.decodedValue, hasSchemas ? { id: 7 } : undefined, name)
      await broker.reset()
    }
  })

  t.test(`${release}: a rolling upgrade loses no records`, async (t) => {
    const nodes = await NodeProcesses.in(temporaryDirectory(t), t, { roles: 'broker,controller' })
    await nodes.startAll(main)
    const address = nodes.bootstrap.join()
    await command(address, 'topics create orders --replicas 3 --set min.insync.replicas=2')
    for (const id of NODES) {
      await nodes.kill(id, 'SIGTERM')
      await command(address, `produce orders ${id}`)
      await nodes.start(id)
      const lagging = 'tool kafka-topics --describe --under-replicated-partitions'
      await until(async () => (await command(address, lagging)) === '', 'a full ISR', TIMEOUT_MS)
    }
    t.equal(await command(address, 'records orders --format %s'), '123')
    t.ok(
      (await sameLog(
        NODES.map((id) => nodes.dataDirectory(id)),
        'orders-0',
      )) > 0,
    )
  })
}
