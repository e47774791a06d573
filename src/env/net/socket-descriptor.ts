import { Writable } from 'node:stream'
import { RUNTIME } from '../process/runtime.ts'

/** The members of `net.Socket` that are used. `_handle` is undocumented. */
interface SocketWithHandle {
  readonly timeout?: number | undefined
  readonly _handle?: { readonly fd?: unknown } | null
}

/**
 * Returns the non-blocking descriptor of a plaintext socket, for writes that bypass the stream. Such a write keeps
 * its order only while the stream has no write in flight. Do not retain the result: once the socket is destroyed,
 * the number may belong to another file.
 *
 * @returns undefined for TLS, on Windows, Bun and Deno, and if the socket is destroyed, has ended its side or has a
 *   timeout or a replaced `write`
 */
export function descriptorOf(socket: Writable): number | undefined {
  if (RUNTIME !== 'Node' || !socket.writable || 'encrypted' in socket) return undefined
  // A program that wraps `write` expects to see every byte.
  if (socket.write !== Writable.prototype.write) return undefined
  // Only the stream restarts the timer of `setTimeout`.
  if ((socket as SocketWithHandle).timeout) return undefined
  const fd = (socket as SocketWithHandle)._handle?.fd
  return typeof fd === 'number' && fd >= 0 ? fd : undefined
}
