import { readNamedFile } from '../../env/disk/host-files.ts'
import { dirname, join } from '../../env/disk/host-paths.ts'
import { runtimeRequire } from '../../env/process/runtime-require.ts'
import { inflateRawSync } from '../../env/zlib.ts'
import { once } from '../once.ts'
import { rechunk } from './codec.ts'
import { corrupt } from './record-error.ts'
import type { ZstdBackend } from './zstd-backend.ts'

/*
 * libzstd as WebAssembly, for the playground. The encoder comes from @bokuweb/zstd-wasm and the
 * streaming decoder from zstddec. Their JavaScript wrappers initialize only asynchronously, and
 * zstddec's ignores errors, so this module calls the binaries directly. Both versions are pinned.
 */

/** The encoder and the decoder: deflated, in base64, separated by a space (scripts/build/playground-site.ts). */
declare const SAMSA_ZSTD_WASM: string | undefined
type Binary = 'encoder' | 'decoder'

/** TypeScript declares WebAssembly only together with the DOM. */
declare const WebAssembly: {
  readonly Module: new (binary: Uint8Array) => object
  readonly Instance: new (module: object, imports: object) => { readonly exports: unknown }
}

interface Memory {
  /** Replaced whenever the memory grows. */
  readonly buffer: ArrayBuffer
  grow(pages: number): void
}

interface Heap {
  readonly memory: Memory
  malloc(size: number): number
  free(address: number): void
}

interface Decoder extends Heap {
  ZSTD_createDCtx(): number
  ZSTD_freeDCtx(context: number): void
  ZSTD_decompress(target: number, capacity: number, source: number, size: number): number
  ZSTD_decompressStream(context: number, output: number, input: number): number
}

interface Encoder extends Heap {
  compressBound(size: number): number
  compress(target: number, capacity: number, source: number, size: number, level: number): number
}

/** The minified export names of the pinned @bokuweb/zstd-wasm. */
interface EncoderExports {
  readonly f: Memory
  /** Runs the C constructors. */
  readonly g: () => void
  readonly i: Encoder['compressBound']
  /** ZSTD_createCCtx */
  readonly j: () => number
  /** ZSTD_compress_usingDict */
  readonly l: (...args: number[]) => number
  readonly s: Heap['malloc']
  readonly t: Heap['free']
}

const PAGE_BYTES = 65536
/** WebAssembly memory never shrinks, so an instance that has grown beyond this is not reused. */
const MAX_REUSED_BYTES = 32 * 1024 * 1024
const OUTPUT_CHUNK_BYTES = 256 * 1024
/** The encoder has no streaming API, so a stream becomes one frame for each 4 MiB of input. */
const FRAME_BYTES = 4 * 1024 * 1024
/** libzstd returns error codes negated. */
const DESTINATION_TOO_SMALL = -70
/** Size of ZSTD_inBuffer and ZSTD_outBuffer: an address, a size and a position. */
const BUFFER_STRUCT_BYTES = 12

function loadBinary(name: Binary): Buffer {
  if (typeof SAMSA_ZSTD_WASM === 'string') {
    const embedded = SAMSA_ZSTD_WASM.split(' ')[name === 'encoder' ? 0 : 1]!
    return inflateRawSync(Buffer.from(embedded, 'base64'))
  }
  // A unit test is running this module in Node.
  if (name === 'encoder') {
    return readNamedFile(join(dirname(runtimeRequire.resolve('@bokuweb/zstd-wasm')), 'zstd.wasm'))
  }
  const script = readNamedFile(runtimeRequire.resolve('zstddec/stream')).toString('latin1')
  return Buffer.from(/"(AGFzbQ[^"]+)"/.exec(script)![1]!, 'base64')
}

const modules = {
  encoder: once(() => new WebAssembly.Module(loadBinary('encoder'))),
  decoder: once(() => new WebAssembly.Module(loadBinary('decoder'))),
}

function instantiate(name: Binary, imports: object): unknown {
  try {
    return new WebAssembly.Instance(modules[name](), imports).exports
  } catch (cause) {
    throw new Error(`Failed to load the WebAssembly zstd ${name}: ${(cause as Error).message}`, {
      cause,
    })
  }
}

function createDecoder(): Decoder {
  return instantiate('decoder', { env: { emscripten_notify_memory_growth: () => {} } }) as Decoder
}

function createEncoder(): Encoder {
  const abort = (): never => {
    throw new Error('libzstd aborted')
  }
  const resizeHeap = (size: number): number => {
    try {
      wasm.f.grow(Math.ceil(((size >>> 0) - wasm.f.buffer.byteLength) / PAGE_BYTES))
      return 1
    } catch {
      return 0
    }
  }
  const imports = { a: abort, b: () => {}, c: abort, d: () => 0, e: resizeHeap }
  const wasm = instantiate('encoder', { a: imports }) as EncoderExports
  wasm.g()
  // Creating a context takes longer than compressing 16 KB, so it is reused.
  const context = wasm.j()
  return {
    memory: wasm.f,
    malloc: wasm.s,
    free: wasm.t,
    compressBound: wasm.i,
    compress: (target, capacity, source, size, level) =>
      wasm.l(context, target, capacity, source, size, 0, 0, level),
  }
}

/** Exclusive use of an instance. `release` frees everything that was allocated through it. */
interface Lease<Instance> {
  readonly instance: Instance
  allocate(size: number): number
  /** Copies bytes into the instance and returns their address. */
  write(bytes: Buffer): number
  /** Copies bytes out of the instance. */
  read(address: number, size: number): Buffer
  release(): void
}

/** Returns a function that leases an instance. One idle instance is kept for reuse. */
function leaser<Instance extends Heap>(create: () => Instance): () => Lease<Instance> {
  let idle: Instance | undefined
  return () => {
    const instance = idle ?? create()
    idle = undefined
    const addresses: number[] = []
    const allocate = (size: number): number => {
      const address = instance.malloc(Math.max(1, size)) >>> 0
      if (address === 0) throw new Error(`Failed to allocate ${size} bytes for zstd`)
      addresses.push(address)
      return address
    }
    return {
      instance,
      allocate,
      write(bytes) {
        const address = allocate(bytes.length)
        new Uint8Array(instance.memory.buffer).set(bytes, address)
        return address
      },
      read: (address, size) => Buffer.from(new Uint8Array(instance.memory.buffer, address, size)),
      release() {
        for (const address of addresses) instance.free(address)
        if (instance.memory.buffer.byteLength <= MAX_REUSED_BYTES) idle = instance
      },
    }
  }
}

const leaseEncoder = leaser(createEncoder)
const leaseDecoder = leaser(createDecoder)

const malformed = (result: number): Error =>
  corrupt(`Failed to decompress zstd frame: libzstd error ${-result}`)

export const wasmZstd: ZstdBackend = {
  compress(bytes, level) {
    const { instance, allocate, write, read, release } = leaseEncoder()
    try {
      const capacity = instance.compressBound(bytes.length)
      const target = allocate(capacity)
      const size = instance.compress(target, capacity, write(bytes), bytes.length, level)
      if (size < 0) throw new Error(`Failed to compress with zstd: libzstd error ${-size}`)
      return read(target, size)
    } finally {
      release()
    }
  },

  async *compressStream(chunks, level) {
    for await (const part of rechunk(chunks, FRAME_BYTES)) yield wasmZstd.compress(part, level)
  },

  decompress({ bytes, maxSize }, maxBytes) {
    const { instance, allocate, write, read, release } = leaseDecoder()
    try {
      const capacity = Math.min(maxSize, maxBytes)
      const target = allocate(capacity)
      const size = instance.ZSTD_decompress(target, capacity, write(bytes), bytes.length)
      if (size === DESTINATION_TOO_SMALL && capacity < maxSize) return undefined
      if (size < 0) throw malformed(size)
      return read(target, size)
    } finally {
      release()
    }
  },

  decompressInto({ bytes, maxSize }, output) {
    const { instance, allocate, write, release } = leaseDecoder()
    try {
      const capacity = Math.min(maxSize, output.length)
      const target = allocate(capacity)
      const size = instance.ZSTD_decompress(target, capacity, write(bytes), bytes.length)
      if (size < 0) return undefined
      output.set(new Uint8Array(instance.memory.buffer, target, size))
      return size
    } finally {
      release()
    }
  },

  *decompressStream({ bytes }) {
    const { instance, allocate, write, read, release } = leaseDecoder()
    const context = instance.ZSTD_createDCtx()
    try {
      const struct = (address: number) => new Uint32Array(instance.memory.buffer, address, 3)
      const [input, output] = [allocate(BUFFER_STRUCT_BYTES), allocate(BUFFER_STRUCT_BYTES)]
      const [source, target] = [write(bytes), allocate(OUTPUT_CHUNK_BYTES)]
      struct(input).set([source, bytes.length, 0])
      // The result is 0 at the end of the frame. libzstd fails if repeated calls make no progress.
      for (let result = 1; result !== 0;) {
        struct(output).set([target, OUTPUT_CHUNK_BYTES, 0])
        result = instance.ZSTD_decompressStream(context, output, input)
        if (result < 0) throw malformed(result)
        yield read(target, struct(output)[2]!)
      }
    } finally {
      instance.ZSTD_freeDCtx(context)
      release()
    }
  },
}
