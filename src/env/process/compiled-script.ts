import { createHash } from 'node:crypto'
import {
  accessSync,
  closeSync,
  constants,
  fstatSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
} from 'node:fs'
// webpack warns about calls of `createRequire` if it is imported by name.
import Module from 'node:module'
import { dirname, join } from 'node:path'
import { type Context, Script } from 'node:vm'
import zlib from 'node:zlib'
import { createPrivateDirectory, replaceFile } from '../disk/private-file.ts'
import { CACHE_DEPTH, cacheDirectory } from './cache-directory.ts'

/** Maximum number of cache files, one per script, installation and Node build. The oldest are deleted. */
const MAX_CACHE_FILES = 24
/** A cache file has the checksum of the rest, a line with the JSON array of its uses, and the code. */
const CHECKSUM_BYTES = 4

export interface CompileCache {
  /** The current user's cache directory; undefined disables the cache. */
  readonly directory: string | undefined
  /** Identifies the script's build. */
  readonly key: string
}

/** Returns the current user's compile cache directory, or undefined if there is none or the cache is disabled. */
export function compileCacheDirectory(environment: NodeJS.ProcessEnv): string | undefined {
  return environment.NODE_DISABLE_COMPILE_CACHE
    ? undefined
    : cacheDirectory(environment, 'compiled')
}

/**
 * A script whose compiled code can be cached, so that later processes start faster. V8 runs cached code without
 * validating it, so a cache file is used only if it is intact and owned by the current user.
 *
 * V8 compiles only the functions that run. The cache therefore lists the uses of the script that it covers, such as
 * commands, and is extended once for each new one.
 */
export class CompiledScript {
  readonly #script: Script
  readonly #cacheFile: string | undefined
  readonly #cachedUses: Set<string>

  // The build guarantees ASCII, and Latin-1 needs no decoding.
  constructor(path: string, cache?: CompileCache, source: string = readFileSync(path, 'latin1')) {
    if (cache?.directory !== undefined) {
      const { version, arch } = process
      // Cached code retains the path that it was compiled from, which appears in stack traces.
      // V8 compares only the length of the source, so the modification time detects a patch.
      const location = digest(`${path}:${modificationTime(path)}`).toString('hex', 0, 8)
      this.#cacheFile = join(cache.directory, `${cache.key}-${location}-${version}-${arch}`)
    }
    const cached = this.#cacheFile === undefined ? undefined : readCache(this.#cacheFile)
    this.#script = new Script(source, {
      filename: path,
      ...(cached && { cachedData: cached.code }),
    })
    this.#cachedUses = new Set(this.#script.cachedDataRejected === false ? cached?.uses : [])
  }

  /** Runs the script and returns its completion value. */
  run(context?: Context): unknown {
    return context ? this.#script.runInContext(context) : this.#script.runInThisContext()
  }

  /**
   * Calls {@link save} on exit. Writing earlier would stall a broker's requests for tens of ms.
   *
   * @param isComplete returns whether the process ran the usual code of this use
   */
  saveOnExit(use: string, isComplete: (exitCode: number) => boolean): void {
    if (this.#fileToWrite(use) === undefined) return
    const { setFlagsFromString } = Module.createRequire(process.execPath)(
      'node:v8',
    ) as typeof import('node:v8')
    // V8 discards bytecode that has not run recently. The flag is restored because V8 rejects a cache that was
    // written with other flags.
    setFlagsFromString('--no-flush-bytecode')
    process.once('exit', (exitCode) => {
      setFlagsFromString('--flush-bytecode')
      if (isComplete(exitCode)) this.save(use)
    })
  }

  /** Writes the code compiled so far to the cache, unless it already covers this use. */
  save(use = 'start'): void {
    const file = this.#fileToWrite(use)
    this.#cachedUses.add(use)
    if (file === undefined) return
    try {
      const uses = Buffer.from(`${JSON.stringify([...this.#cachedUses])}\n`)
      const content = Buffer.concat([uses, this.#script.createCachedData()])
      replaceFile(file, Buffer.concat([checksum(content), content]), 0o600)
      removeOldest(dirname(file))
    } catch {
      // The cache is optional, and the disk may be full.
    }
  }

  /** Returns the cache file if it lacks this use, and its directory is writable. */
  #fileToWrite(use: string): string | undefined {
    if (this.#cacheFile === undefined || this.#cachedUses.has(use)) return undefined
    try {
      createPrivateDirectory(dirname(this.#cacheFile), CACHE_DEPTH)
      accessSync(dirname(this.#cacheFile), constants.W_OK)
      return this.#cacheFile
    } catch {
      return undefined
    }
  }
}

const digest = (data: Buffer | string): Buffer => createHash('sha256').update(data).digest()

/** Detects damage. SHA-256 takes about 10 ms longer than CRC-32. */
function checksum(data: Buffer): Buffer {
  const bytes = Buffer.alloc(CHECKSUM_BYTES)
  bytes.writeUInt32BE(zlib.crc32(data))
  return bytes
}

function modificationTime(path: string): number | undefined {
  try {
    return statSync(path).mtimeMs
  } catch {
    // A test may have mocked `statSync`.
    return undefined
  }
}

/** Returns the content of a cache file, if the file is intact and owned by the current user. */
function readCache(file: string): { uses: string[]; code: Buffer } | undefined {
  let descriptor: number
  try {
    descriptor = openSync(file, 'r')
  } catch {
    return undefined
  }
  try {
    const owner = process.getuid?.()
    if (owner !== undefined && fstatSync(descriptor).uid !== owner) return undefined
    const bytes = readFileSync(descriptor)
    const content = bytes.subarray(CHECKSUM_BYTES)
    if (!checksum(content).equals(bytes.subarray(0, CHECKSUM_BYTES))) return undefined
    const lineEnd = content.indexOf('\n')
    return {
      uses: JSON.parse(content.toString('utf8', 0, lineEnd)),
      code: content.subarray(lineEnd + 1),
    }
  } catch {
    return undefined
  } finally {
    closeSync(descriptor)
  }
}

function removeOldest(directory: string): void {
  const files = readdirSync(directory).map((name) => join(directory, name))
  const modifiedMs = new Map(files.map((file) => [file, statSync(file).mtimeMs]))
  files.sort((a, b) => modifiedMs.get(b)! - modifiedMs.get(a)!)
  for (const file of files.slice(MAX_CACHE_FILES)) rmSync(file, { force: true })
}
