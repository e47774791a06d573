import fs from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { skipOnWindows } from '../../support/platform.ts'
import { request, Samsa, samsa } from '../../support/samsa-command.ts'
import { batchOf } from '../../support/storage/storage-fixture.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const START = ['start', '--port', '0', '--no-console', '--data-dir', 'data']
const POSIX = skipOnWindows('needs signals, symbolic links and the removal of open files')

/** Appends a record to a topic that is created automatically, and returns its offset. */
async function produce(port: number, name = 'pets'): Promise<number> {
  const topicData = [{ name, partitionData: [{ index: 0, records: batchOf(['cat']) }] }]
  const { baseOffset } = await until(async () => {
    await request(port, ApiKey.Metadata, 1, { topics: [{ name }] })
    const body = { transactionalId: null, acks: -1, timeoutMs: 10_000, topicData }
    const { responses } = await request(port, ApiKey.Produce, 9, body)
    const [{ partitionResponses }] = responses as [
      { partitionResponses: { errorCode: number; baseOffset: number }[] },
    ]
    return partitionResponses.find(({ errorCode }) => errorCode === 0)
  }, 'an acknowledgement')
  return baseOffset
}

for (const options of [[], ['--control-port', '0'], ['--brokers', '3']]) {
  t.test(`exits when its data is removed, with the options [${options}]`, POSIX, async (t) => {
    const directory = temporaryDirectory(t)
    const broker = new Samsa(t, directory, [...START, ...options])
    await broker.ready()
    const data = join(directory, 'data')
    for (const name of fs.readdirSync(data).filter((name) => !name.startsWith('.'))) {
      fs.rmSync(join(data, name), { recursive: true, force: true, maxRetries: 3 })
    }
    t.equal(await broker.ended(), 1)
    t.match(broker.stderr, /was removed or replaced while the node was running/)
    t.strictSame(
      fs.readdirSync(data).filter((name) => name !== '.lock'),
      ['.gitignore', '.samsa-ports'],
    )
  })
}

t.test(
  'a suspended broker keeps its lock, but not a directory that replaces it',
  POSIX,
  async (t) => {
    const directory = temporaryDirectory(t)
    const first = new Samsa(t, directory, START)
    await produce((await first.ready()).port)
    process.kill(first.pid, 'SIGSTOP')
    t.match(await samsa(t, directory, ...START), { exitCode: 1, stderr: /is in use by another/ })

    fs.rmSync(join(directory, 'data'), { recursive: true })
    const second = new Samsa(t, directory, START)
    const { port } = await second.ready()
    for (const offset of [0, 1]) t.equal(await produce(port), offset)
    t.equal(await first.kill('SIGCONT'), 1)
    await second.kill('SIGTERM')
    t.equal(await produce((await new Samsa(t, directory, START).ready()).port), 2)
  },
)

t.test('a partition directory can be a symbolic link', POSIX, async (t) => {
  const directory = temporaryDirectory(t)
  const first = new Samsa(t, directory, START)
  await produce((await first.ready()).port)
  await first.kill('SIGTERM')
  fs.renameSync(join(directory, 'data/pets-0'), join(directory, 'elsewhere'))
  fs.symlinkSync(join(directory, 'elsewhere'), join(directory, 'data/pets-0'))
  fs.renameSync(join(directory, 'elsewhere'), join(directory, 'unmounted'))
  t.match(await samsa(t, directory, ...START), {
    exitCode: 1,
    stderr: /pets-0 is a link to a missing/,
  })
  fs.renameSync(join(directory, 'unmounted'), join(directory, 'elsewhere'))
  fs.writeFileSync(join(directory, 'elsewhere/notes'), '')
  const { port } = await new Samsa(t, directory, [...START, '--profile', 'test']).ready()
  t.equal(await produce(port), 1)
  await request(port, ApiKey.DeleteTopics, 4, { topicNames: ['pets'], timeoutMs: 10_000 })
  await until(
    () => !fs.readdirSync(join(directory, 'data')).join().includes('pets'),
    'the deletion',
  )
  t.strictSame(fs.readdirSync(join(directory, 'elsewhere')), ['notes'])
})

t.test('declared topics do not need the first log directory', POSIX, async (t) => {
  const directory = temporaryDirectory(t)
  const start = (KAFKA_CREATE_TOPICS: string) =>
    new Samsa(t, directory, ['--container', '--port', '0', '--no-console'], {
      KAFKA_LOG_DIRS: 'a,b',
      KAFKA_METADATA_LOG_DIR: 'metadata',
      KAFKA_CREATE_TOPICS,
    })
  const first = start('')
  await first.ready()
  await first.kill('SIGTERM')
  fs.rmSync(join(directory, 'a'), { recursive: true })
  fs.symlinkSync('a', join(directory, 'a'))
  t.equal(await produce((await start('pets:1:1').ready()).port), 0)
})

t.test('meta.properties can be rewritten, but not restored with the data', POSIX, async (t) => {
  const directory = temporaryDirectory(t)
  const broker = new Samsa(t, directory, START)
  const { port } = await broker.ready()
  const replace = (name: string): void => {
    fs.cpSync(join(directory, 'data', name), join(directory, 'copy'), { recursive: true })
    if (name !== 'meta.properties') fs.rmSync(join(directory, 'data', name), { recursive: true })
    fs.renameSync(join(directory, 'copy'), join(directory, 'data', name))
  }
  replace('meta.properties')
  t.equal(await produce(port), 0)
  process.kill(broker.pid, 'SIGSTOP')
  for (const name of ['__cluster_metadata-0', 'pets-0', 'meta.properties']) replace(name)
  t.equal(await broker.kill('SIGCONT'), 1)
})

const SEGMENT = 'pets-0/00000000000000000000.log'

for (const names of [
  [SEGMENT, 'meta.properties'],
  ['meta.properties', SEGMENT],
]) {
  t.test(`exits when an archive replaces ${names.join(' and then ')}`, POSIX, async (t) => {
    const directory = temporaryDirectory(t)
    const broker = new Samsa(t, directory, START)
    const { port } = await broker.ready()
    await produce(port)
    for (const [index, name] of names.entries()) {
      // A new partition makes the broker check its directory.
      await produce(port, `topic-${index}`)
      fs.copyFileSync(join(directory, 'data', name), join(directory, 'copy'))
      fs.renameSync(join(directory, 'copy'), join(directory, 'data', name))
    }
    t.equal(await until(() => broker.exitCode, 'the exit'), 1)
    t.match(broker.stderr, /removed or replaced while the node was running/)
  })
}
