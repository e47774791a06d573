import { t } from '#tap'
import {
  FileChangedError,
  repeatable,
} from '../../../../src/tools/record-io/read/repeatable-content.ts'

const BLOCK_BYTES = 256 * 1024

/** Returns a reader of content that can be replaced, with chunks of another size in each pass. */
function readerOf(file: { content: Buffer }): () => Promise<Buffer> {
  const sizes = [4 * BLOCK_BYTES, 100_000, BLOCK_BYTES + 1]
  const read = repeatable(async function* () {
    const size = sizes.shift()!
    for (let at = 0; at < file.content.length; at += size)
      yield file.content.subarray(at, at + size)
  })
  return async () => Buffer.concat(await Array.fromAsync(read()))
}

t.test('each pass has the bytes of the first, whatever the size of its chunks', async (t) => {
  for (const length of [1, 2 * BLOCK_BYTES, 2 * BLOCK_BYTES + 5]) {
    const content = Buffer.alloc(length, 'abcdefg')
    const file = { content }
    const read = readerOf(file)
    t.ok(content.equals(await read()))
    file.content = Buffer.concat([content, Buffer.from('appended')])
    t.ok(content.equals(await read()), 'without the appended bytes')
    file.content = content.subarray(0, -1)
    await t.rejects(read(), new FileChangedError())
  }
})
