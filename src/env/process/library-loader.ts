import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type ChunkFactory, ChunkFiles, createChunkRequire } from './chunks.js'
import { CompileCache } from './compile-cache.js'
import { attempt, isReadFileMocked } from './loader-files.js'
import { nodeGlobal } from './node-global.js'
import { findSandboxContext } from './sandbox-context.js'

/** The chunks' folder, the id of `index.ts`, and the ids of the modules that cannot wait. Defined by the build. */
declare const SAMSA_CHUNKS: string
declare const SAMSA_ENTRY: string
declare const SAMSA_EAGER: readonly string[]

/** A static `require` of each chunk by its name, which bundlers follow. */
type Manifest = Readonly<Record<string, () => ChunkFactory>>
type Brokers = { afterClose(step: () => void): void }
type Start = (options?: object) => Promise<Brokers>
type Library = Record<'startBroker' | 'startCluster', Start>

/** Whether a test runner such as Jest has loaded this module into its own `vm` context. */
const isSandboxed = nodeGlobal !== globalThis
const context = isSandboxed ? findSandboxContext(globalThis) : undefined
/** Only `require` applies source maps. Jest's fails between tests, when a broker can still need a chunk. */
const prefersRequire =
  !isSandboxed &&
  Boolean(process.sourceMapsEnabled || process.versions.bun || process.versions.deno)

/**
 * Loads the packaged library. The compile cache is written after the first start and the first `close()`, when no
 * client is waiting. An exit handler would not run, because test runners kill their workers.
 *
 * @param base the path or URL of the package's entry point
 */
export function loadLibrary(manifest: Manifest, base: string): Library {
  const folder = join(dirname(base.startsWith('file:') ? fileURLToPath(base) : base), SAMSA_CHUNKS)
  const files = new ChunkFiles(folder, 'memory', join(folder, '../../lib/chunks.json.br'))
  const cache = new CompileCache('library', folder, prefersRequire ? {} : process.env)
  const compile = (name: string): ChunkFactory | undefined => {
    const source = files.read(name)
    if (source === undefined) return undefined
    if (isSandboxed && context === undefined) {
      // biome-ignore lint/security/noGlobalEval: A `vm.Script` would run outside the sandbox.
      return globalThis.eval(`${source.text}\n//# sourceURL=${files.pathOf(name)}`)
    }
    const script = cache.compile(files.pathOf(name), source)
    return context ? script.runInContext(context) : script.runInThisContext()
  }
  const load = (name: string): ChunkFactory => {
    // The file may be gone.
    const required = prefersRequire && !isReadFileMocked() && attempt(manifest[name]!)
    return typeof required === 'function' ? required : (compile(name) ?? manifest[name]!())
  }
  const requireModule = createChunkRequire(base, load)
  for (const id of SAMSA_EAGER) requireModule(id)
  const library = requireModule<Library>(SAMSA_ENTRY)

  let isFirstStart = true
  const afterStart = (brokers: Brokers): Brokers => {
    if (isFirstStart) {
      isFirstStart = false
      cache.save('start')
      brokers.afterClose(() => cache.save('close'))
    }
    return brokers
  }
  return {
    ...library,
    startBroker: async (options) => afterStart(await library.startBroker(options)),
    startCluster: async (options) => afterStart(await library.startCluster(options)),
  }
}
