import fs from 'node:fs'
import { t } from '#tap'
import { DIRECTORY_REMOVED } from '../../../../src/env/disk/disk.ts'
import { NodeDisk } from '../../../../src/env/disk/node-disk.ts'
import { completed } from '../../../../src/util/completed.ts'
import { skipOnWindows } from '../../../support/platform.ts'
import { temporaryDirectory } from '../../../support/teardown.ts'

const OLD = Buffer.from('old')

t.test(
  'a replaced directory is never changed',
  skipOnWindows('a locked directory cannot be removed'),
  async (t) => {
    const root = `${temporaryDirectory(t)}/data`
    const path = `${root}/log`
    const create = (disk: NodeDisk) => {
      fs.mkdirSync(root)
      for (const name of ['id', 'log']) fs.writeFileSync(`${root}/${name}`, 'new')
      return disk.lock(root)
    }
    const disk = new NodeDisk(1)
    const lock = await create(disk)
    lock.guard!('id', () => {})
    const evicted = disk.open(path)
    disk.open(`${root}/id`).close()
    fs.rmSync(root, { recursive: true })
    const nextLock = await create(new NodeDisk())
    const names = fs.readdirSync(root)

    const changes = {
      open: () => disk.open(`${root}/other`, { create: true }),
      reopen: () => completed((done) => evicted.write([OLD], 0, done)),
      writeFile: () => disk.writeFile(path, OLD),
      replaceFile: () => completed((done) => disk.replaceFile(path, OLD, done)),
      replaceFileSync: () => disk.replaceFileSync(path, OLD),
      makePrivate: () => disk.makePrivate(path, { create: true }),
      makeDirectory: () => disk.makeDirectory(`${root}/other`),
      rename: () => disk.rename(path, `${root}/other`),
      remove: () => disk.remove(path),
      discard: () => completed((done) => disk.discard(path, done)),
    }
    for (const [name, change] of Object.entries(changes)) {
      await t.rejects(async () => change(), { code: DIRECTORY_REMOVED }, name)
    }
    t.doesNotThrow(() => disk.makeDirectory(`${root}2`), 'a sibling is not affected')
    lock.release()
    t.strictSame(fs.readdirSync(root), names, 'the files and the lock of the next owner remain')
    t.equal(fs.readFileSync(path, 'utf8'), 'new')
    nextLock.release()
  },
)

t.test(
  'creating a log reports a directory that a file has replaced',
  skipOnWindows('a locked directory cannot be removed'),
  async (t) => {
    const root = `${temporaryDirectory(t)}/data`
    const disk = new NodeDisk()
    disk.makeDirectory(root)
    disk.writeFile(`${root}/id`, OLD)
    const lock = await disk.lock(root)
    lock.guard!('id', () => {})
    fs.renameSync(root, `${root}2`)
    fs.writeFileSync(root, '')
    const createLog = () => disk.stat(`${root}/log`) ?? disk.makeDirectory(`${root}/log`)
    t.throws(createLog, { code: DIRECTORY_REMOVED })
    lock.release()
  },
)
