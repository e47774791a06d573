import { existsSync, mkdirSync, mkdtempSync, readdirSync, readlinkSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { t } from '#tap'
import { type BrokerOptions, startBroker } from '../../../../src/index.ts'
import { FixtureClient } from '../../../support/broker-fixture.ts'
import { until } from '../../../support/until.ts'
import { WireClient } from '../../../support/wire-client.ts'

const CYCLES = 20

/** Starts a broker, produces and fetches one record, and closes the broker. */
async function cycle(options: BrokerOptions): Promise<void> {
  const broker = await startBroker(options)
  const connection = WireClient.to(broker.bootstrapServers)
  const client = new FixtureClient(connection, 'test')
  await client.request('Metadata', 12, { topics: [{ name: 'a' }], allowAutoTopicCreation: true })
  await client.produce({ a: [0] })
  const { records } = await client.fetch('a')
  if (records.length === 0) throw new Error('there is no record')
  connection.close()
  await broker.close()
}

/** Returns the targets of the open file descriptors (Linux only). */
function openFiles(): readonly string[] {
  const directory = '/proc/self/fd'
  if (!existsSync(directory)) return []
  const files = readdirSync(directory).flatMap((fd) => {
    try {
      return [readlinkSync(join(directory, fd)).replace(/\d+/g, 'N')]
    } catch {
      // The descriptor of the directory listing is already closed.
      return []
    }
  })
  return files.sort()
}

const resources = () => process.getActiveResourcesInfo().sort()

t.test(`${CYCLES} brokers leave no handle, timer or file behind`, async (t) => {
  const [originalCwd, originalTmp] = [process.cwd(), process.env.TMPDIR]
  const root = mkdtempSync(join(tmpdir(), 'samsa-start-close-'))
  const [workDir, tempDir, data] = ['cwd', 'tmp', 'data'].map((name) => join(root, name))
  for (const directory of [workDir!, tempDir!]) mkdirSync(directory)
  process.chdir(workDir!)
  process.env.TMPDIR = tempDir!
  t.teardown(() => {
    process.chdir(originalCwd)
    if (originalTmp === undefined) delete process.env.TMPDIR
    else process.env.TMPDIR = originalTmp
    rmSync(root, { recursive: true, force: true })
  })
  // Warm up: Node opens some handles on first use and keeps them.
  await cycle({})
  await cycle({ directory: data! })
  await until(() => !resources().some((kind) => /Timeout|Req/.test(kind)), 'an idle process')
  const before = { resources: resources(), files: openFiles() }
  for (let n = 0; n < CYCLES; n++) {
    const kinds: readonly BrokerOptions[] = [{}, { clock: 'virtual' }, { directory: data! }]
    await cycle(kinds[n % kinds.length]!)
  }
  await until(
    () => resources().join() === before.resources.join(),
    'handles and timers to be released',
  )
  // After a disk failure, a request is left waiting for a controller.
  const failed = await startBroker()
  failed.faults.ioError({ operation: 'write' })
  await t.rejects(failed.seed({ topics: { a: null } }))
  await failed.close()
  await until(
    () => resources().join() === before.resources.join(),
    'the failed broker to release its handles',
    5000,
  )
  t.strictSame(resources(), before.resources)
  t.strictSame(openFiles(), before.files)
  t.strictSame(readdirSync(workDir!), [], 'an in-memory broker writes no files')
  t.strictSame(readdirSync(tempDir!), [])
})

t.test('a process exits as soon as its broker is closed', async (t) => {
  await until(() => !resources().includes('Timeout'), 'an idle process')
  const broker = await startBroker()
  await broker.close()
  t.notOk(resources().includes('Timeout'))
})

t.test('concurrent brokers form separate clusters', async (t) => {
  const brokers = await Promise.all(Array.from({ length: 5 }, () => startBroker()))
  t.equal(new Set(brokers.map(({ bootstrapServers }) => bootstrapServers)).size, 5)
  t.equal(new Set(brokers.map(({ clusterId }) => clusterId)).size, 5)
  await brokers[0]!.seed({ topics: { a: null } })
  t.notOk(brokers[1]!.topic('a').exists())
  await Promise.all(brokers.map((broker) => broker.close()))
})
