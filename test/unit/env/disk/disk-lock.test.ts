import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { t } from '#tap'
import { lockDirectory } from '../../../../src/env/disk/disk-lock.ts'
import { containing } from '../../../support/assert-match.ts'
import { type Teardown, temporaryDirectory } from '../../../support/teardown.ts'

const MODULE = JSON.stringify(
  new URL('../../../../src/env/disk/disk-lock.ts', import.meta.url).href,
)

function directoryFor(t: Teardown, name = 'data'): string {
  const root = temporaryDirectory(t)
  const path = join(root, name)
  mkdirSync(path)
  return path
}

/** Starts a process that holds the directory lock until it is killed. */
async function spawnLockHolder(path: string) {
  const script = `
    import { lockDirectory } from ${MODULE}
    await lockDirectory(${JSON.stringify(path)})
    console.log('held')
    setInterval(() => {}, 1000)`
  const child = spawn(process.execPath, ['--input-type=module', '-e', script], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  await once(child.stdout, 'data')
  return child
}

t.test('a directory is locked until it is released', async (t) => {
  const path = directoryFor(t)
  const lock = await lockDirectory(path)
  await t.rejects(lockDirectory(path), { code: 'ELOCKED', message: /in use by another/ })
  const other = directoryFor(t)
  const second = await lockDirectory(other)
  lock.release()
  for (let i = 0; i < 3; i++) (await lockDirectory(path)).release()
  await t.rejects(lockDirectory(other), { code: 'ELOCKED' })
  second.release()
})

t.test('a path that is too long for a socket can be locked', async (t) => {
  const path = directoryFor(t, 'x'.repeat(150))
  const lock = await lockDirectory(path)
  await t.rejects(lockDirectory(path), { code: 'ELOCKED' })
  lock.release()
  ;(await lockDirectory(path)).release()
})

t.test('another process holds the lock until it exits or is killed', async (t) => {
  const path = directoryFor(t)
  const holder = await spawnLockHolder(path)
  // A file lock, which macOS and Windows use, does not identify its holder.
  const message = process.platform === 'linux' ? `(process ${holder.pid})` : 'in use by another'
  await t.rejects(lockDirectory(path), { code: 'ELOCKED', message: containing(message) })
  holder.kill('SIGKILL')
  await once(holder, 'exit')
  const lock = await lockDirectory(path)
  lock.release()
})

t.test('only one node:cluster worker gets the lock', async (t) => {
  const path = directoryFor(t)
  const script = join(path, 'workers.mjs')
  writeFileSync(
    script,
    `import cluster from 'node:cluster'
    import { once } from 'node:events'
    import { lockDirectory } from ${MODULE}
    if (cluster.isPrimary) {
      for (let i = 0; i < 2; i++) console.log((await once(cluster.fork(), 'message'))[0])
      cluster.disconnect()
    } else {
      process.send(await lockDirectory(${JSON.stringify(path)}).then(() => 'held', ({ code }) => code))
    }`,
  )
  const { stdout } = await promisify(execFile)(process.execPath, [script])
  t.equal(stdout, 'held\nELOCKED\n')
})
