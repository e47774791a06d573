import { MessageChannel, type MessagePort } from 'node:worker_threads'
import { RUNTIME } from '../process/runtime.ts'

/** Smaller chunks cost less to collect than to transfer. */
const MIN_FREED_BYTES = 32 * 1024

let closedPort: MessagePort | undefined

/**
 * Frees a socket chunk by transferring its memory in a message that is never delivered. Left to the garbage
 * collector, the chunks of large requests cause a full collection about every 30 MB.
 */
export function freeChunk({ buffer, length }: Buffer): void {
  if (length < MIN_FREED_BYTES || length !== buffer.byteLength) return
  // Other runtimes may reuse their read buffers.
  if (RUNTIME !== 'Node') return
  if (closedPort === undefined) {
    closedPort = new MessageChannel().port1
    closedPort.close()
  }
  closedPort.postMessage(null, [buffer as ArrayBuffer])
}
