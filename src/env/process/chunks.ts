// Reads and runs the chunks that `scripts/build/chunks.mjs` builds.
import { sep } from 'node:path'
import { checksum, type Source } from './compile-cache.js'
import { attempt, openFile, readContent } from './loader-files.js'
import { nodeGlobal, requireBuiltin } from './node-global.js'

/** A chunk's file consists of this text, followed by its {@link ChunkFactory}. */
const PREFIX = 'module.exports ='

/** Sets `module.exports` to a function that evaluates the chunk's module with an index, and returns its exports. */
export type ChunkFactory = (
  require: (id: string) => unknown,
  module: { exports?: (index: number) => unknown },
  filename: string,
  global: typeof globalThis,
) => void

/**
 * Creates the chunks' `require`, which takes `CHUNK#INDEX` or the name of a built-in module. Each chunk runs once.
 * Node's module cache cannot guarantee that, because `jest.resetModules()` clears it.
 *
 * @param base the path or URL of the package's entry point
 */
export function createChunkRequire(base: string, load: (name: string) => ChunkFactory) {
  const chunks = new Map<string, (index: number) => unknown>()
  return function requireModule<T>(id: string): T {
    const [name, index] = id.split('#') as [string, string?]
    if (index === undefined) return requireBuiltin(name)
    if (!chunks.has(name)) {
      const module: Parameters<ChunkFactory>[1] = {}
      load(name)(requireModule, module, base, nodeGlobal)
      chunks.set(name, module.exports!)
    }
    return chunks.get(name)!(Number(index)) as T
  }
}

/**
 * The files of the chunks. Any first use of a module can need one, also after an upgrade has removed it, or with no
 * file descriptor left. A process therefore holds an archive of all chunks.
 */
export class ChunkFiles {
  #archive: Buffer | number | undefined
  #archived: Readonly<Record<string, string>> | undefined

  /** @param holder a descriptor saves 2 MB, but is never closed, and keeps Windows from renaming the folder */
  constructor(
    private readonly folder: string,
    holder: 'descriptor' | 'memory',
    path = `${folder}${sep}chunks.json.br`,
  ) {
    this.#archive = attempt(() =>
      holder === 'descriptor' ? openFile(path) : readContent(path).bytes,
    )
  }

  pathOf(name: string): string {
    return `${this.folder}${sep}${name}.cjs`
  }

  /** Returns the source of a chunk's factory, or undefined if a bundler has inlined the chunk. */
  read(name: string): Source | undefined {
    return (
      attempt(() => sourceOf(readContent(this.pathOf(name)).bytes)) ??
      attempt(() => sourceOf(this.#extract(name)))
    )
  }

  #extract(name: string): Buffer<ArrayBuffer> {
    const { brotliDecompressSync } = requireBuiltin<typeof import('node:zlib')>('node:zlib')
    if (typeof this.#archive === 'number') this.#archive = readContent(this.#archive).bytes
    this.#archived ??= JSON.parse(brotliDecompressSync(this.#archive!).toString('latin1'))
    return Buffer.from(this.#archived![name]!, 'latin1')
  }
}

/** The build guarantees ASCII, and Latin-1 needs no decoding. */
function sourceOf(file: Buffer<ArrayBuffer>): Source | undefined {
  if (file.toString('latin1', 0, PREFIX.length) !== PREFIX) return undefined
  const source = { text: file.toString('latin1', PREFIX.length), checksum: checksum(file) }
  if (file.buffer.resizable) file.buffer.resize(0)
  return source
}
