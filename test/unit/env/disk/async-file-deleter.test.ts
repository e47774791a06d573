import fs from 'node:fs'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { t } from '#tap'
import {
  AsyncFileDeleter,
  MAX_DELETIONS_IN_FLIGHT,
} from '../../../../src/env/disk/async-file-deleter.ts'
import { OpenFiles } from '../../../../src/env/disk/open-files.ts'
import { completed } from '../../../../src/util/completed.ts'
import { skipOnWindows, skipUnderWine } from '../../../support/platform.ts'
import { temporaryDirectory } from '../../../support/teardown.ts'

function createFiles(directory: string, count: number): string[] {
  fs.mkdirSync(directory)
  const paths = Array.from({ length: count }, (_, i) => join(directory, `${i}.log`))
  for (const path of paths) fs.writeFileSync(path, 'old')
  return paths
}

function deleteAll(paths: readonly string[]): Promise<unknown> {
  const deleter = new AsyncFileDeleter(new OpenFiles())
  return Promise.all(paths.map((path) => completed((done) => deleter.add(path, done))))
}

const inFlight = (): number =>
  process.getActiveResourcesInfo().filter((type) => type.startsWith('FSReq')).length

/** Returns the peak number of file operations in the thread pool during `work`. */
async function peakInFlight(work: () => Promise<unknown>): Promise<number> {
  // Wait for the operations of earlier tests.
  while (inFlight() > 0) await setImmediate()
  let isDone = false
  const working = work().finally(() => {
    isDone = true
  })
  let peak = 0
  for (; !isDone; await setImmediate()) peak = Math.max(peak, inFlight())
  await working
  return peak
}

t.test('deleting many files or a directory leaves threads for other work', async (t) => {
  const root = temporaryDirectory(t)
  const files = createFiles(join(root, 'kept'), 100)
  createFiles(join(root, 'gone'), 100)
  const peak = await peakInFlight(() => deleteAll([join(root, 'gone'), ...files]))
  // A completed operation may still be listed.
  t.ok(peak > 0 && peak <= 2 * MAX_DELETIONS_IN_FLIGHT, `${peak} at a time`)
  t.strictSame(fs.readdirSync(root, { recursive: true }), ['kept'])
})

t.test('deleting a link keeps its target', skipUnderWine('Wine cannot create links'), async (t) => {
  const root = temporaryDirectory(t)
  const [file] = createFiles(join(root, 'kept'), 1)
  createFiles(join(root, 'gone'), 1)
  for (const link of ['link', 'gone/link'])
    fs.symlinkSync(join(root, 'kept'), join(root, link), 'junction')
  await deleteAll([join(root, 'link'), join(root, 'gone')])
  t.strictSame(fs.readdirSync(root), ['kept'])
  t.ok(fs.existsSync(file!))
})

t.test(
  'a failed deletion is reported and blocks no others',
  skipOnWindows('Windows reports a name that is too long as a missing file'),
  async (t) => {
    const root = temporaryDirectory(t)
    const [file] = createFiles(join(root, 'logs'), 1)
    const deleter = new AsyncFileDeleter(new OpenFiles())
    const impossible = Array(MAX_DELETIONS_IN_FLIGHT).fill(join(root, 'x'.repeat(300)))
    const results = await Promise.allSettled(
      [...impossible, file].map((path) => completed((done) => deleter.add(path, done))),
    )
    t.match(results[0], { reason: { code: 'ENAMETOOLONG' } })
    t.notOk(fs.existsSync(file!))
  },
)
