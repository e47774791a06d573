import { t } from '#tap'
import { MemoryDisk } from '../../../../src/env/disk/memory-disk.ts'
import { scanBatches } from '../../../../src/storage/segment/batch-scan.ts'
import { batchOf, MEGABYTE } from '../../../support/storage/storage-fixture.ts'

const LENGTH_POSITION = 8

t.test('a corrupt batch length does not cause a buffer larger than the file', async (t) => {
  const valid = batchOf(['a'])
  const corrupt = batchOf(['b'])
  corrupt.writeInt32BE(100 * MEGABYTE, LENGTH_POSITION)
  const content = Buffer.concat([valid, corrupt])
  const disk = new MemoryDisk(MEGABYTE)
  disk.writeFile('/segment', content)
  const file = disk.open('/segment')
  const reads = t.capture(file, 'readSync', file.readSync)

  const scan = scanBatches(file, 0, content.length, () => true)
  let step = scan.next()
  while (!step.done) step = scan.next()
  t.equal(step.value, valid.length)
  const bufferSizes = reads().map(({ args: [buffer] }) => buffer.length)
  t.equal(Math.max(...bufferSizes), content.length)
})
