import crypto from 'node:crypto'
import fs, { readFileSync } from 'node:fs'
import paths, { basename, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import zlib from 'node:zlib'
import { CompiledScript, compileCacheDirectory } from './compiled-script.ts'
import { globalThis as nodeGlobal } from './node-global.ts'
import { findSandboxContext } from './sandbox-context.ts'

const FIRST_LINE = 'module.exports ='

/** Runs a chunk. Its file consists of {@link FIRST_LINE}, followed by this function. */
type ChunkFactory = (
  require: (id: string) => unknown,
  module: { exports: object },
  filename: string,
) => void

/** The chunks that `scripts/build/library.ts` builds. An id is a path relative to `lib/`. */
export interface ChunkManifest {
  /** The chunk that exports the public API. */
  readonly entry: string
  /** The chunk with all code that an ordinary start needs. */
  readonly core: string
  /** A static `require` of each chunk, which bundlers follow. */
  readonly chunks: Readonly<Record<string, () => ChunkFactory>>
}

interface StartedBrokers {
  whenWarm(listener: () => void): void
}

type Start = (options?: object) => Promise<StartedBrokers>
type Library = Record<'startBroker' | 'startCluster', Start>

/** The chunk of {@link ChunkManifest.entry}. */
interface Entry extends Library {
  /** Returns the functions behind the entry points of the test runners. */
  readonly runners: (onStart: (brokers: StartedBrokers) => void) => object
}

/** Whether a test runner such as Jest has loaded this module into its own `vm` context. */
const isSandboxed = nodeGlobal !== globalThis

const context = isSandboxed ? findSandboxContext(globalThis) : undefined

/** Node applies no source map to a `vm.Script`. */
const canUseCache = (): boolean =>
  isSandboxed
    ? context !== undefined
    : !process.sourceMapsEnabled && !process.versions.bun && !process.versions.deno

/** The modules that the compile cache uses. Unlike a chunk, this file gets them from the test runner's `require`. */
const CACHE_MODULES = {
  'node:crypto': crypto,
  'node:fs': fs,
  'node:path': paths,
  'node:zlib': zlib,
}

/** Whether a sandboxed test spies on one of these modules. Reads no getters, because some emit warnings. */
const hasSpies = (): boolean =>
  isSandboxed &&
  Object.values(CACHE_MODULES)
    .flatMap((module) => Object.values(Object.getOwnPropertyDescriptors(module)))
    .some(({ value }) => value?._isMockFunction)

/** Runs each chunk once. The module cache cannot guarantee that, because `jest.resetModules()` clears it. */
class ChunkLoader {
  readonly #modules = new Map<string, { exports: object }>()
  #coreScript: CompiledScript | undefined
  private readonly manifest: ChunkManifest
  private readonly base: string

  constructor(manifest: ChunkManifest, base: string) {
    this.manifest = manifest
    this.base = base
  }

  /** Returns the exports of a chunk or of a built-in module. */
  require(id: string): unknown {
    if (!Object.hasOwn(this.manifest.chunks, id)) return this.#requireBuiltin(id)
    let loaded = this.#modules.get(id)
    if (loaded === undefined) {
      loaded = { exports: {} }
      const factory = this.#compile(id) ?? this.manifest.chunks[id]!()
      factory((other) => this.require(other), loaded, this.base)
      this.#modules.set(id, loaded)
    }
    return loaded.exports
  }

  saveCompileCache(): void {
    if (!hasSpies()) this.#coreScript?.save()
  }

  /** Whether a sandboxed test mocks a module that the cache uses. The cache could fail, or disturb the test. */
  #hasMocks(): boolean {
    const isReplaced = ([id, module]: [string, object]) => module !== this.#requireBuiltin(id)
    return isSandboxed && (Object.entries(CACHE_MODULES).some(isReplaced) || hasSpies())
  }

  /** Bypasses the test runner's `require`. */
  #requireBuiltin(id: string): unknown {
    return nodeGlobal.process.getBuiltinModule(id)
  }

  /** Compiles a chunk without `require`, or returns undefined if that is unnecessary or impossible. */
  #compile(id: string): ChunkFactory | undefined {
    const isCached = id === this.manifest.core && canUseCache() && !this.#hasMocks()
    const file = isCached || isSandboxed ? this.#read(id) : undefined
    if (file === undefined) return undefined
    // biome-ignore lint/security/noGlobalEval: Jest's `require` fails between tests, when a client can still use a feature for the first time.
    if (!isCached) return globalThis.eval(`${file.source}\n//# sourceURL=${file.path}`)
    const cache = { directory: compileCacheDirectory(process.env), key: basename(id, '.cjs') }
    this.#coreScript = new CompiledScript(file.path, cache, file.source)
    return this.#coreScript.run(context) as ChunkFactory
  }

  /** Returns the source of a chunk's factory, with the line numbers of its file. */
  #read(id: string): { path: string; source: string } | undefined {
    try {
      const entryPoint = this.base.startsWith('file:') ? fileURLToPath(this.base) : this.base
      const path = join(dirname(entryPoint), 'lib', id)
      const text = readFileSync(path, 'latin1')
      // A test may have mocked `readFileSync`.
      if (!text.startsWith(`${FIRST_LINE}\n(function`)) return undefined
      return { path, source: text.slice(FIRST_LINE.length) }
    } catch {
      // A bundler has inlined the chunk.
      return undefined
    }
  }
}

/**
 * Loads the packaged library. The compile cache is written once, when it has the code of a test as well as of a start.
 * An exit handler would not run, because test runners kill their workers.
 *
 * @param base the path or URL of the package's entry point
 */
export function loadLibrary(manifest: ChunkManifest, base: string): Library {
  const loader = new ChunkLoader(manifest, base)
  const { runners, ...library } = loader.require(manifest.entry) as Entry
  const afterStart = (brokers: StartedBrokers): StartedBrokers => {
    brokers.whenWarm(() => loader.saveCompileCache())
    return brokers
  }
  const startBroker: Start = async (options) => afterStart(await library.startBroker(options))
  return {
    ...library,
    // The runners' entry points need this instance of the library, but are no part of its exports.
    startBroker: Object.assign(startBroker, { [Symbol.for('samsa.runners')]: runners(afterStart) }),
    startCluster: async (options) => afterStart(await library.startCluster(options)),
  }
}
