import fs from 'node:fs'
import { type Test, t } from '#tap'
import { NodeDisk } from '../../../../src/env/disk/node-disk.ts'
import { completed } from '../../../../src/util/completed.ts'
import { temporaryDirectory } from '../../../support/teardown.ts'

type Call = 'rename' | 'renameSync' | 'openSync' | 'rmSync'

/** Makes the next calls of a function fail, as if a virus scanner had the file open. */
function failNext(t: Test, name: Call, code: string, count = 3): () => number {
  const original = fs[name] as (...args: unknown[]) => unknown
  const calls = t.capture(fs, name, (...args: unknown[]) => {
    if (count-- <= 0) return original(...args)
    const error = Object.assign(new Error(code), { code, syscall: name.replace('Sync', '') })
    if (name !== 'rename') throw error
    return (args.at(-1) as (error: Error) => void)(error)
  })
  return () => calls.args().length
}

const CONTENT = Buffer.from('new')

t.test('operations are retried while another process holds the file', async (t) => {
  const cases: readonly [Call, string, (disk: NodeDisk, path: string) => unknown][] = [
    ['rename', 'EPERM', (disk, path) => completed((done) => disk.replaceFile(path, CONTENT, done))],
    ['renameSync', 'EPERM', (disk, path) => disk.replaceFileSync(path, CONTENT)],
    ['renameSync', 'EBUSY', (disk, path) => disk.rename(path, `${path}.deleted`)],
    ['openSync', 'EBUSY', (disk, path) => disk.open(path).close()],
    ['rmSync', 'EBUSY', (disk, path) => disk.remove(path)],
  ]
  for (const [name, code, operation] of cases) {
    await t.test(`${code} from ${name}`, async (t) => {
      const path = `${temporaryDirectory(t)}/file`
      fs.writeFileSync(path, 'old')
      await t.test('succeeds', async (t) => {
        const attempts = failNext(t, name, code)
        await operation(new NodeDisk(), path)
        t.equal(attempts(), 4)
      })
    })
  }
})

t.test('other errors are not retried', async (t) => {
  const path = `${temporaryDirectory(t)}/file`
  const attempts = failNext(t, 'rename', 'EIO')
  await t.rejects(
    completed((done) => new NodeDisk().replaceFile(path, CONTENT, done)),
    { code: 'EIO' },
  )
  t.equal(attempts(), 1)
})

t.test('a refused rename of a directory closes only idle files, which stay usable', async (t) => {
  const root = temporaryDirectory(t)
  const disk = new NodeDisk()
  disk.makeDirectory(`${root}/log`)
  const [idle, busy] = ['idle', 'busy'].map((name) =>
    disk.open(`${root}/log/${name}`, { create: true }),
  )
  const synced = completed((done) => busy!.sync(done))
  const closed = t.capture(fs, 'closeSync', fs.closeSync)
  failNext(t, 'renameSync', 'EPERM', 2)
  t.throws(() => disk.rename(`${root}/log`, `${root}/gone`, { failIfInUse: true }), {
    code: 'EBUSY',
  })
  t.equal(closed.args().length, 1)
  await synced
  await completed((done) => idle!.write([CONTENT], 0, done))
  for (const file of [idle!, busy!]) file.close()
  t.strictSame(fs.readFileSync(`${root}/log/idle`), CONTENT)
})
