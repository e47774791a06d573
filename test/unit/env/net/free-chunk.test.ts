import { t } from '#tap'
import { freeChunk } from '../../../../src/env/net/free-chunk.ts'

const CHUNK_BYTES = 64 * 1024

t.test('large chunks are detached', async (t) => {
  const chunk = Buffer.alloc(CHUNK_BYTES)
  freeChunk(chunk)
  t.equal(chunk.buffer.byteLength, 0)
})

t.test('small chunks and views of shared memory stay intact', async (t) => {
  const [small, shared] = [Buffer.alloc(100), Buffer.alloc(2 * CHUNK_BYTES)]
  freeChunk(small)
  freeChunk(shared.subarray(0, CHUNK_BYTES))
  t.strictSame([small.length, shared.length], [100, 2 * CHUNK_BYTES])
})
