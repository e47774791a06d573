import { globalThis as nodeGlobal } from './node-global.ts'
import { RUNTIME } from './runtime.ts'

/** Functions of the C library on 64-bit Linux. Each returns -1 after an error. */
export interface Libc {
  /** Sends up to `count` bytes of a file from `position`, and returns how many the socket has accepted. */
  sendfile(socket: number, file: number, position: number, count: number): number
  /** Returns the descriptors of two connected, non-blocking Unix sockets, or undefined after an error. */
  socketPair(): readonly [number, number] | undefined
  /** Closes a descriptor of {@link socketPair}. In a worker thread, `fs.close` warns that it has not opened it. */
  close(descriptor: number): number
  /** Returns a buffer whose address is a multiple of its size. */
  alignedBuffer(bytes: number): Buffer
}

/** The part of the experimental module `node:ffi` that is used. */
interface Ffi {
  getRawPointer(buffer: Buffer): bigint
  dlopen(
    path: null,
    signatures: Record<string, { readonly arguments: readonly string[]; readonly return: string }>,
  ): { readonly functions: Record<string, (...args: unknown[]) => number> }
}

const AF_UNIX = 1
/** SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC */
const SOCKET_TYPE = 0x1 | 0x800 | 0x80000

/** Loads `node:ffi` without its ExperimentalWarning, on which a user could not act. */
function loadFfi(): Ffi | undefined {
  // Jest gives a test a copy of `process`, but Node reports warnings through the original.
  const real = nodeGlobal.process
  const { emitWarning } = real
  real.emitWarning = () => {}
  try {
    return real.getBuiltinModule('node:ffi') as Ffi | undefined
  } finally {
    real.emitWarning = emitWarning
  }
}

function bind(ffi: Ffi): Libc {
  const { functions } = ffi.dlopen(null, {
    sendfile: { arguments: ['int32', 'int32', 'buffer', 'uint64'], return: 'int64' },
    socketpair: { arguments: ['int32', 'int32', 'int32', 'buffer'], return: 'int32' },
    close: { arguments: ['int32'], return: 'int32' },
  })
  const offset = Buffer.alloc(8)
  return {
    sendfile(socket, file, position, count) {
      offset.writeBigInt64LE(BigInt(position))
      return Number(functions.sendfile!(socket, file, offset, BigInt(count)))
    },
    socketPair() {
      const pair = Buffer.alloc(8)
      if (functions.socketpair!(AF_UNIX, SOCKET_TYPE, 0, pair) !== 0) return undefined
      return [pair.readInt32LE(0), pair.readInt32LE(4)]
    },
    close: (descriptor) => functions.close!(descriptor),
    alignedBuffer(bytes) {
      const memory = Buffer.allocUnsafeSlow(2 * bytes)
      const start = bytes - Number(ffi.getRawPointer(memory) % BigInt(bytes))
      return memory.subarray(start, start + bytes)
    },
  }
}

/** @returns undefined on other systems, and if Node lacks `node:ffi` or its permission model denies it */
export function loadLibc(): Libc | undefined {
  const { platform, arch } = process
  if (RUNTIME !== 'Node' || platform !== 'linux' || !['x64', 'arm64'].includes(arch))
    return undefined
  try {
    const ffi = loadFfi()
    return ffi && bind(ffi)
  } catch {
    return undefined
  }
}
