import fs from 'node:fs'
import { t } from '#tap'
import { NodeDisk } from '../../../../src/env/disk/node-disk.ts'
import { PageCache } from '../../../../src/env/disk/page-cache.ts'
import { temporaryDirectory } from '../../../support/teardown.ts'

const MB = 1024 * 1024

t.test('recently read or written data is assumed to be cached', async (t) => {
  const cache = new PageCache(4 * MB)
  const [file, other] = [cache.addFile(), cache.addFile()]
  cache.used(file, 0, 2 * MB)
  t.ok(cache.holds(file, 0, 1000))
  t.ok(cache.holds(file, MB - 1, 2))
  t.notOk(cache.holds(file, 2 * MB - 1, 2))
  t.notOk(cache.holds(other, 0, 1))
})

t.test('the estimate is bounded and evicts the least recently used data', async (t) => {
  const cache = new PageCache(4 * MB)
  const file = cache.addFile()
  cache.used(file, 0, 4 * MB)
  cache.used(file, 0, 1)
  cache.used(file, 10 * MB, 1)
  t.ok(cache.holds(file, 0, 1))
  t.notOk(cache.holds(file, MB, 1))
  t.ok(cache.holds(file, 2 * MB, 1))
  t.ok(cache.holds(file, 10 * MB, 1))
})

t.test('a large read never runs on the event loop', async (t) => {
  const cache = new PageCache(4 * MB)
  const file = cache.addFile()
  cache.used(file, 0, 4 * MB)
  t.ok(cache.holds(file, 0, MB / 4))
  t.ok(cache.holds(file, 0, MB))
  t.notOk(cache.holds(file, 0, 3 * MB))
})

t.test('two slow reads within a second clear the estimate', async (t) => {
  const cache = new PageCache(4 * MB)
  const file = cache.addFile()
  cache.used(file, 0, 2 * MB)
  cache.note(0, 20)
  cache.note(30, 30.5)
  cache.note(2000, 2020)
  t.ok(cache.holds(file, MB, 1), 'a single slow read may be caused by preemption')
  cache.note(2030, 2030.5)
  cache.note(2100, 2120)
  t.notOk(cache.holds(file, 0, 1), 'even with a fast read between them')
  t.notOk(cache.holds(file, MB, 1))
})

t.test('a preempted read keeps the estimate, unless it has also waited', async (t) => {
  const switches = { voluntaryContextSwitches: 0, involuntaryContextSwitches: 0 }
  const cache = new PageCache(4 * MB, () => ({ ...switches }))
  const file = cache.addFile()
  const preemptedRead = (startMs: number, waits: number): void => {
    cache.beforeRead(startMs)
    switches.involuntaryContextSwitches++
    switches.voluntaryContextSwitches += waits
    cache.note(startMs, startMs + 20)
  }
  cache.used(file, 0, MB)
  for (const startMs of [0, 100, 200]) preemptedRead(startMs, 0)
  t.ok(cache.holds(file, 0, 1))
  preemptedRead(300, 1)
  t.notOk(cache.holds(file, 0, 1))
})

t.test('only the first read of an unknown file runs in a thread', async (t) => {
  const path = `${temporaryDirectory(t)}/file`
  const [size, piece] = [2.5 * MB, MB / 4]
  fs.writeFileSync(path, Buffer.alloc(size))
  const file = new NodeDisk().open(path)
  t.teardown(() => file.close())
  const buffer = Buffer.alloc(piece)
  const read = (position: number) =>
    new Promise((resolve) => file.read(buffer, 0, piece, position, false, resolve))
  const syncReads = t.capture(fs, 'readSync', fs.readSync)
  for (let position = 0; position < size; position += piece) await read(position)
  t.equal(syncReads.args().length, 0)
  await read(piece)
  await read(size - piece)
  t.equal(syncReads.args().length, 2)
})
