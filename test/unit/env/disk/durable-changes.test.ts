import fs from 'node:fs'
import { t } from '#tap'
import type { DiskError } from '../../../../src/env/disk/disk.ts'
import { NodeDisk } from '../../../../src/env/disk/node-disk.ts'
import { temporaryDirectory } from '../../../support/teardown.ts'

const replace = (disk: NodeDisk, path: string): Promise<DiskError | null> =>
  new Promise((resolve) => disk.replaceFile(path, Buffer.from(path), resolve))

t.test('when many files are replaced concurrently, threads create most of them', async (t) => {
  const directory = temporaryDirectory(t)
  const disk = new NodeDisk()
  const opened = t.capture(fs, 'openSync', fs.openSync)
  const paths = Array.from({ length: 100 }, (_, index) => `${directory}/${index}`)
  const errors = await Promise.all(paths.map((path) => replace(disk, path)))
  t.equal(opened.args().filter(([, flags]) => flags === 'w').length, 4)
  t.strictSame(errors, Array(100).fill(null))
  t.strictSame(
    paths.map((path) => fs.readFileSync(path, 'utf8')),
    paths,
  )
  t.equal(fs.readdirSync(directory).length, 100, 'and nothing else is left')
})

t.test('a file that cannot be created fails alone', async (t) => {
  const directory = temporaryDirectory(t)
  const disk = new NodeDisk()
  const names = Array.from({ length: 20 }, (_, index) => (index === 10 ? 'no/such' : `${index}`))
  const errors = await Promise.all(names.map((name) => replace(disk, `${directory}/${name}`)))
  t.strictSame(
    errors.map((error) => error?.code),
    names.map((name) => (name === 'no/such' ? 'ENOENT' : undefined)),
  )
})

t.test('the file is renamed in a thread', async (t) => {
  const path = `${temporaryDirectory(t)}/file`
  const renamed = t.capture(fs, 'renameSync', fs.renameSync)
  t.equal(await replace(new NodeDisk(), path), null)
  t.strictSame(renamed.args(), [])
  t.equal(fs.readFileSync(path, 'utf8'), path)
})

for (const [step, when] of [
  ['openSync', 'before'],
  ['fsync', 'before'],
  ['rename', 'before'],
  ['rename', 'after'],
] as const) {
  t.test(`a directory that takes the name ${when} ${step} keeps its own file`, async (t) => {
    const root = temporaryDirectory(t)
    const disk = new NodeDisk()
    for (const name of ['current', 'future']) disk.makeDirectory(`${root}/${name}`)
    disk.writeFile(`${root}/future/file`, Buffer.from('its own'))
    let isSwapped = false
    const swap = () => {
      if (isSwapped) return
      isSwapped = true
      disk.rename(`${root}/current`, `${root}/former`)
      disk.rename(`${root}/future`, `${root}/current`)
    }
    const original = fs[step] as (...args: unknown[]) => unknown
    t.capture(fs, step, (...args: unknown[]) => {
      if (when === 'before') {
        swap()
        return original(...args)
      }
      const done = args.pop() as (error: unknown) => void
      return original(...args, (error: unknown) => {
        swap()
        done(error)
      })
    })
    t.equal((await replace(disk, `${root}/current/file`))?.code, 'ENOENT')
    t.strictSame(fs.readdirSync(`${root}/current`), ['file'])
    t.equal(fs.readFileSync(`${root}/current/file`, 'utf8'), 'its own')
  })
}
