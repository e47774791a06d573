// Usage: node bare-server.js DIRECTORY
// The baseline for Produce. Reads frames into pooled buffers, computes their CRC, writes them to one file per
// connection and responds. Sends its port to the parent. Once the parent sends a compression type, it also
// decompresses each batch and recompresses it if its type differs.
import { closeSync, openSync, unlinkSync, writevSync } from 'node:fs'
import { join } from 'node:path'
import type { NetworkSocket } from '../../../src/env/net/network.ts'
import { systemNetwork } from '../../../src/env/net/node-network.ts'
import { FrameReader } from '../../../src/network/frame-reader.ts'
import { encodeResponseFrame } from '../../../src/protocol/codec/headers.ts'
import { compress, decompress } from '../../../src/protocol/records/compression.ts'
import { crc32c } from '../../../src/protocol/records/crc32c.ts'
import {
  batchSize,
  type CompressionType,
  compressionType,
  HEADER_SIZE,
  MAGIC_V2,
  magic,
} from '../../../src/protocol/records/index.ts'
import { ProduceResponse } from '../../../src/protocol/schema/produce.ts'
import { BufferPool } from '../../../src/util/buffer-pool.ts'
import { PRODUCE_VERSION } from '../load/requests.ts'

/** A Produce request with one batch ends with three empty tagged-field lists. */
const AFTER_BATCH_BYTES = 3
const MAX_CONTENT_BYTES = 1024 * 1024
const MAX_FRAME_BYTES = 2 * MAX_CONTENT_BYTES
const RESPONSE = Buffer.concat(
  encodeResponseFrame(ProduceResponse, PRODUCE_VERSION, 1, {
    responses: [{ name: 'topic', partitionResponses: [{ index: 0, errorCode: 0, baseOffset: 0 }] }],
  }),
)

let wanted: CompressionType | undefined
process.on('message', (compression: CompressionType) => {
  wanted = compression
})

/** Finds the only batch of a Produce request. */
function batchIn(frame: Buffer): Buffer {
  const end = frame.length - AFTER_BATCH_BYTES
  let at = 0
  while (magic(frame, at) !== MAGIC_V2 || at + batchSize(frame, at) !== end) at++
  return frame.subarray(at, end)
}

/** Checksums a request and returns the bytes to write. */
function checksumAndRecompress(frame: Buffer): Buffer {
  crc32c(frame)
  if (wanted === undefined) return frame
  const batch = batchIn(frame)
  const type = compressionType(batch, 0)
  const content = decompress(type, batch.subarray(HEADER_SIZE), MAX_CONTENT_BYTES)
  return type === wanted ? batch : compress(wanted, content)
}

const [directory] = process.argv.slice(2)
const memory = new BufferPool()
let connections = 0

function serve(socket: NetworkSocket): void {
  const path = join(directory!, `${connections++}.log`)
  const file = openSync(path, 'w')
  // The space is freed when the connection closes.
  unlinkSync(path)
  const reader = new FrameReader(MAX_FRAME_BYTES, memory)
  socket.start({
    onData: (bytes) => {
      const frames: Buffer[] = []
      reader.push(bytes, (frame) => frames.push(frame))
      reader.reserve()
      if (frames.length === 0) return
      writevSync(file, frames.map(checksumAndRecompress))
      for (const frame of frames) memory.release(frame)
      socket.write(frames.map(() => RESPONSE))
    },
    onDrain: () => {},
    onEnd: () => socket.destroy(),
    onClose: () => {
      closeSync(file)
    },
  })
}

const { address } = await systemNetwork.listen('127.0.0.1', 0, serve)
process.send!(address.port)
