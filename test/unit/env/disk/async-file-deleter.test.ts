import fs from 'node:fs'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import t from 'tap'
import {
  AsyncFileDeleter,
  MAX_DELETIONS_IN_FLIGHT,
} from '../../../../src/env/disk/async-file-deleter.js'
import { OpenFiles } from '../../../../src/env/disk/open-files.js'
import { completed } from '../../../../src/util/completed.js'
import { skipOnWindows, skipUnderWine } from '../../../support/platform.js'
import { temporaryDirectory } from '../../../support/teardown.js'

function filesIn(directory: string, count: number): string[] {
  fs.mkdirSync(directory)
  const paths = Array.from({ length: count }, (_, i) => join(directory, `${i}.log`))
  for (const path of paths) fs.writeFileSync(path, 'old')
  return paths
}

function discardAll(paths: readonly string[]): Promise<unknown> {
  const discards = new AsyncFileDeleter(new OpenFiles())
  return Promise.all(paths.map((path) => completed((done) => discards.add(path, done))))
}

const underWay = (): number =>
  process.getActiveResourcesInfo().filter((type) => type.startsWith('FSReq')).length

/** How many operations on files were with Node's threads at the end of a turn, at most. */
async function mostUnderWay(work: () => Promise<unknown>): Promise<number> {
  // Of tests that have run before.
  while (underWay() > 0) await setImmediate()
  let isDone = false
  const working = work().finally(() => {
    isDone = true
  })
  let most = 0
  for (; !isDone; await setImmediate()) most = Math.max(most, underWay())
  await working
  return most
}

t.test('deleting many files or a directory leaves threads for other work', async (t) => {
  const root = temporaryDirectory(t)
  const files = filesIn(join(root, 'kept'), 100)
  filesIn(join(root, 'gone'), 100)
  const most = await mostUnderWay(() => discardAll([join(root, 'gone'), ...files]))
  // One that has just ended may still be listed.
  t.ok(most > 0 && most <= 2 * MAX_DELETIONS_IN_FLIGHT, `${most} at a time`)
  t.strictSame(fs.readdirSync(root, { recursive: true }), ['kept'])
})

t.test(
  'deleting a link keeps its target',
  skipUnderWine('Wine 8 cannot create links'),
  async (t) => {
    const root = temporaryDirectory(t)
    const [file] = filesIn(join(root, 'kept'), 1)
    filesIn(join(root, 'gone'), 1)
    for (const link of ['link', 'gone/link'])
      fs.symlinkSync(join(root, 'kept'), join(root, link), 'junction')
    await discardAll([join(root, 'link'), join(root, 'gone')])
    t.strictSame(fs.readdirSync(root), ['kept'])
    t.ok(fs.existsSync(file!))
  },
)

t.test(
  'a failed deletion is reported and blocks no others',
  skipOnWindows('Windows reports a name that is too long as a missing file'),
  async (t) => {
    const root = temporaryDirectory(t)
    const [file] = filesIn(join(root, 'logs'), 1)
    const discards = new AsyncFileDeleter(new OpenFiles())
    const impossible = Array(MAX_DELETIONS_IN_FLIGHT).fill(join(root, 'x'.repeat(300)))
    const results = await Promise.allSettled(
      [...impossible, file].map((path) => completed((done) => discards.add(path, done))),
    )
    t.match(results[0], { reason: { code: 'ENAMETOOLONG' } })
    t.notOk(fs.existsSync(file!))
  },
)
