import type net from 'node:net'
import { Readable } from 'node:stream'
import { RUNTIME } from '../process/runtime.ts'
import type { SocketListener } from './network.ts'

const SHARED_BYTES = 128 * 1024

/** The undocumented part of a TCP handle that implements the `onread` option, which only client sockets have. */
interface ReadingHandle {
  /**
   * Called after each read, with the memory that Node has allocated for it. It must return nothing: Node would read
   * into a returned buffer next, but discards that value if any callback of the following tick throws.
   */
  onread(memory?: ArrayBufferLike): void
  useUserBuffer(buffer: Buffer): void
}

/** Used by all sockets of a thread, because each read is consumed or copied before the next one. */
let shared: Buffer | undefined

/** Returns whether nothing but the listener's own 'data' handler would see a chunk, and would see it now. */
const canSkipStream = (socket: net.Socket): boolean =>
  socket.readableFlowing === true &&
  socket.readableLength === 0 &&
  !socket.destroyed &&
  socket.listenerCount('data') === 1 &&
  // Only the stream restarts an idle timeout, and calls the methods that another program may have wrapped.
  !socket.timeout &&
  socket.emit === Readable.prototype.emit &&
  socket.push === Readable.prototype.push

/**
 * Reads a plaintext socket into one shared buffer, and lends it to the listener. Otherwise, Node allocates up to 64 KB
 * for each read. If the runtime does not support this, all data arrives through the stream.
 *
 * The socket remains an ordinary stream, which must already forward its events to the listener. The stream reports the
 * end and errors, and gets a copy of the data while it is paused or while another program observes it.
 */
export function lendReads(socket: net.Socket, listener: SocketListener): void {
  const handle = readingHandleOf(socket)
  if (handle === undefined) return
  shared ??= Buffer.allocUnsafeSlow(SHARED_BYTES)
  const target = shared
  const readIntoStream = handle.onread
  let { bytesRead } = socket

  handle.useUserBuffer(target)
  handle.onread = (memory) => {
    const length = socket.bytesRead - bytesRead
    bytesRead += length
    if (length === 0 || memory !== undefined) {
      readIntoStream.call(handle, memory)
      return
    }
    const bytes = target.subarray(0, length)
    if (canSkipStream(socket)) listener.onData(bytes)
    else readIntoStream.call(handle, new Uint8Array(bytes).buffer)
  }
}

function readingHandleOf(socket: net.Socket): ReadingHandle | undefined {
  if (RUNTIME !== 'Node' || process.platform !== 'linux' || 'encrypted' in socket) return undefined
  const handle = (socket as { _handle?: Partial<ReadingHandle> | null })._handle
  const isSupported =
    typeof handle?.useUserBuffer === 'function' && handle.onread?.name === 'onStreamRead'
  return isSupported ? (handle as ReadingHandle) : undefined
}
