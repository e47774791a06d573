// A new data directory is hidden from git, and is private if the broker has credentials.
import { existsSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { startBroker, startCluster } from '../../../src/index.ts'
import { findProjectData } from '../../../src/tools/cli/discovery/project-discovery.ts'
import { skipOnWindows } from '../../support/platform.ts'
import { Samsa, samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

const POSIX = skipOnWindows('it has no file modes')
const HIDDEN = { isHidden: true, mode: 0o755 }
const PRIVATE = { isHidden: true, mode: 0o700 }
process.umask(0o022)

function protectionOf(directory: string) {
  const file = join(directory, '.gitignore')
  const isHidden = existsSync(file) && /^\*$/m.test(readFileSync(file, 'utf8'))
  return { isHidden, mode: statSync(directory).mode & 0o777 }
}

async function startOnce(t: Test, directory: string, flags: string): Promise<void> {
  const args = `start --port 0 --profile fast ${flags}`.trim().split(' ')
  const broker = new Samsa(t, directory, args, { XDG_STATE_HOME: directory })
  await broker.ready()
  await broker.kill('SIGTERM')
}

for (const [flags, data, expected] of [
  ['', 'samsa-data', HIDDEN],
  ['--tls', 'samsa-data', PRIVATE],
  ['--no-project --user alice --data-dir own', 'own', PRIVATE],
  ['--no-project', 'samsa-data', HIDDEN],
  ['--brokers 2', 'samsa-cluster', HIDDEN],
  ['--brokers 2 --user alice', 'samsa-cluster', PRIVATE],
  ['--brokers 2 --processes', 'samsa-cluster', HIDDEN],
] as const) {
  t.test(`samsa start ${flags}`, POSIX, async (t) => {
    const directory = temporaryDirectory(t)
    await startOnce(t, directory, flags)
    t.strictSame(protectionOf(join(directory, data)), expected)
    t.equal(findProjectData(directory), undefined, 'it is not the data of a project')
  })
}

t.test('an existing directory is hidden only when it gets credentials', POSIX, async (t) => {
  const directory = temporaryDirectory(t)
  const data = join(directory, 'own')
  await startOnce(t, directory, '--data-dir own')
  rmSync(join(data, '.gitignore'))
  await startOnce(t, directory, '--data-dir own')
  t.strictSame(protectionOf(data), { isHidden: false, mode: 0o755 })
  await startOnce(t, directory, '--data-dir own --tls')
  t.strictSame(protectionOf(data), HIDDEN)
})

t.test("only release 0.7.0's .gitignore marks the data of a project", async (t) => {
  const directory = temporaryDirectory(t)
  const data = join(directory, 'samsa-data')
  await startOnce(t, directory, '')
  t.equal(findProjectData(directory), undefined)
  writeFileSync(join(data, '.gitignore'), '*\n!.gitignore\n')
  t.equal(findProjectData(directory), undefined)
  writeFileSync(join(data, '.gitignore'), '*\n')
  t.equal(findProjectData(directory), data)
})

t.test('samsa format', POSIX, async (t) => {
  const directory = temporaryDirectory(t)
  const scram = ['--add-scram', 'SCRAM-SHA-256=[name=alice,password=secret]']
  for (const [name, flags, expected] of [
    ['open', [], HIDDEN],
    ['secured', scram, PRIVATE],
  ] as const) {
    t.equal((await samsa(t, directory, 'format', '--data-dir', name, ...flags)).exitCode, 0)
    t.strictSame(protectionOf(join(directory, name)), expected)
  }
})

for (const start of [startBroker, startCluster]) {
  t.test(start.name, POSIX, async (t) => {
    const size = start === startCluster ? { brokers: 1 } : {}
    for (const [options, expected] of [
      [{}, HIDDEN],
      [{ tls: true }, PRIVATE],
      [{ users: { alice: 'secret' } }, PRIVATE],
    ] as const) {
      const directory = join(temporaryDirectory(t), 'data')
      await (await start({ ...size, ...options, directory })).close()
      t.strictSame(protectionOf(directory), expected)
      rmSync(join(directory, '.gitignore'))
      await (await start({ ...size, ...options, directory })).close()
      t.equal(protectionOf(directory).isHidden, false, 'a fixture stays visible')
    }
  })
}
