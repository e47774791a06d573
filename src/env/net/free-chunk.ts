import { RUNTIME } from '../process/runtime.ts'

/** Smaller chunks cost less to collect than to transfer. */
const MIN_FREED_BYTES = 32 * 1024

/**
 * Frees a socket chunk by detaching its memory. Left to the garbage collector, the chunks of large requests cause a
 * full collection about every 30 MB.
 */
export function freeChunk({ buffer, length }: Buffer): void {
  if (length < MIN_FREED_BYTES || length !== buffer.byteLength) return
  // Other runtimes may reuse their read buffers.
  if (RUNTIME !== 'Node') return
  const memory = buffer as ArrayBuffer
  memory.transfer(0)
}
