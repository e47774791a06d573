import fs from 'node:fs'
import t from 'tap'
import type { DiskError } from '../../../src/env/disk.js'
import { NodeDisk } from '../../../src/env/disk-node.js'
import { temporaryDirectory } from '../../support/teardown.js'

const replace = (disk: NodeDisk, path: string): Promise<DiskError | null> =>
  new Promise((resolve) => disk.replaceFile(path, Buffer.from(path), resolve))

t.test('of many files that are replaced at once, threads make all but a few', async (t) => {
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

t.test('one of them that cannot be made fails alone', async (t) => {
  const directory = temporaryDirectory(t)
  const disk = new NodeDisk()
  const names = Array.from({ length: 20 }, (_, index) => (index === 10 ? 'no/such' : `${index}`))
  const errors = await Promise.all(names.map((name) => replace(disk, `${directory}/${name}`)))
  t.strictSame(
    errors.map((error) => error?.code),
    names.map((name) => (name === 'no/such' ? 'ENOENT' : undefined)),
  )
})
