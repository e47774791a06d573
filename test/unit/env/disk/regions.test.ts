import fs from 'node:fs'
import { type Test, t } from '#tap'
import { DiskError, type DiskFile, type FileRegion } from '../../../../src/env/disk/disk.ts'
import { NodeDisk } from '../../../../src/env/disk/node-disk.ts'
import { OpenRegion, type ReadableFile } from '../../../../src/env/disk/open-region.ts'
import { completed } from '../../../../src/util/completed.ts'
import { isWindows, skipOnWindows, skipUnlessLinux } from '../../../support/platform.ts'
import { temporaryDirectory } from '../../../support/teardown.ts'
import { until } from '../../../support/until.ts'

const CONTENT = Buffer.from('0123456789'.repeat(100))
const NEVER_MS = 3_600_000
const withRegions = skipOnWindows('no regions')

function setUp(t: Test, maxOpenFiles = 100, holdMs = NEVER_MS) {
  const directory = temporaryDirectory(t)
  const disk = new NodeDisk(maxOpenFiles, { minBytes: 1, holdMs })
  const create = async (name: string): Promise<DiskFile> => {
    const file = disk.open(`${directory}/${name}`, { create: true })
    await completed((done) => file.write([CONTENT], 0, done))
    return file
  }
  return { directory, disk, create }
}

async function read(region: FileRegion, bytes = region.remaining): Promise<Buffer> {
  const buffer = Buffer.alloc(bytes)
  await completed((done) => region.read(buffer, done))
  return buffer
}

function descriptorsIn(directory: string): number {
  return fs.readdirSync('/proc/self/fd').filter((fd) => {
    try {
      return fs.readlinkSync(`/proc/self/fd/${fd}`).startsWith(fs.realpathSync(directory))
    } catch {
      // The descriptor has been closed since the listing.
      return false
    }
  }).length
}

t.test('a file has regions, except on Windows', async (t) => {
  const file = await setUp(t).create('a')
  t.equal(file.regions === undefined, isWindows)
  file.close()
})

t.test('a region outlives the deletion and replacement of its file', withRegions, async (t) => {
  const { disk, create } = setUp(t)
  const file = await create('a')
  const region = file.regions!.open(5, 900)!
  const first = await read(region, 100)
  file.close()
  disk.remove(file.path)
  const replacement = await create('a')
  replacement.truncate(0)
  replacement.close()
  t.same(Buffer.concat([first, await read(region)]), CONTENT.subarray(5, 905))
})

t.test('a truncation through any instance fails the regions beyond it', withRegions, async (t) => {
  const { directory, disk, create } = setUp(t)
  const file = await create('a')
  const [before, beyond] = [file.regions!.open(0, 500)!, file.regions!.open(0, 501)!]
  file.close()
  disk.rename(file.path, `${directory}/b`)
  const renamed = disk.open(`${directory}/b`)
  renamed.truncate(500)
  await completed((done) => renamed.write([Buffer.alloc(500)], 500, done))
  renamed.close()
  t.same(await read(before), CONTENT.subarray(0, 500))
  await t.rejects(read(beyond), { code: 'ESTALE' })
})

t.test(
  'a truncation fails a read in flight, also of a region that is in memory by now',
  async (t) => {
    const completions: (() => void)[] = []
    const file: ReadableFile = {
      path: 'a',
      read: (_buffer, _offset, length, _position, _isCached, done) =>
        completions.push(() => done(null, length)),
    }
    const region = new OpenRegion({ file, remove: () => {}, readFailed: () => {} }, 0, 1000)
    const reading = read(region, 100)
    region.load(() => {})
    completions[1]!()
    t.ok(region.isOpen, 'it is still notified of a truncation')
    region.fail(new DiskError('ESTALE', 'a was truncated'))
    completions[0]!()
    await t.rejects(reading, { code: 'ESTALE' })
  },
)

t.test('a file that has failed a region gets no further one', withRegions, async (t) => {
  const file = await setUp(t).create('a')
  const region = file.regions!.open(0, 1000)!
  fs.truncateSync(file.path, 600)
  await t.rejects(read(region), { message: /has no data at position 600/ })
  t.equal(file.regions!.open(0, 1000), undefined)
  file.close()
})

t.test('regions keep at most a quarter of the open files', withRegions, async (t) => {
  const { create } = setUp(t, 8)
  const files: DiskFile[] = []
  for (let index = 0; index < 12; index++) files.push(await create(`${index}`))
  const regions = files.map((file) => file.regions!.open(0, 1000))
  t.equal(regions.filter(Boolean).length, 2)
  t.same(await read(regions[0]!), CONTENT)
  t.ok(files[2]!.regions!.open(0, 1000), 'a region that has been read makes room')
  for (const file of files) file.close()
})

t.test(
  'a stalled region closes its file, and stays readable',
  skipUnlessLinux('needs /proc'),
  async (t) => {
    const { directory, disk, create } = setUp(t, 100, 200)
    const file = await create('a')
    const region = file.regions!.open(5, 900)!
    file.close()
    disk.remove(file.path)
    t.equal(descriptorsIn(directory), 1)
    const first = await read(region, 100)
    await until(() => descriptorsIn(directory) === 0)
    t.same(
      Buffer.concat([first, await read(region, 300), await read(region)]),
      CONTENT.subarray(5, 905),
    )
  },
)
