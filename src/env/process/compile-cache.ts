import { accessSync, constants, readdirSync, rmSync, statSync } from 'node:fs'
import { Script } from 'node:vm'
import { createPrivateDirectory } from '../disk/private-file.js'
import { CACHE_DEPTH, cacheDirectory } from './cache-directory.js'
import { attempt, readContent, replaceContent } from './loader-files.js'
import { requireBuiltin } from './node-global.js'

const { basename, dirname, join } = requireBuiltin<typeof import('node:path')>('node:path')
const user = process.getuid?.()
const { crc32 } = requireBuiltin<typeof import('node:zlib')>('node:zlib')

/** Maximum number of caches, one per entry point, installation and Node build. The oldest are deleted. */
const MAX_CACHES = 24
/** A script's cache file has the checksum of the rest, its {@link Header} as a line of JSON, and the code. */
const CHECKSUM_BYTES = 4

export interface Source {
  readonly text: string
  readonly checksum: number
}

interface Header {
  /** Identifies the script. V8 compares only the length of the source, and retains the path for stack traces. */
  readonly key: string
  readonly uses: string[]
  codeBytes: number
}

/**
 * The compiled code of a set of scripts, with which later processes start faster. V8 runs cached code without
 * validating it, so a cache file is used only if it is intact and owned by the current user.
 *
 * V8 compiles only the functions that run. Each file therefore lists the uses that it covers, such as commands, and
 * is extended once for each new one.
 */
export class CompileCache {
  readonly #directory: string | undefined
  readonly #scripts: { script: Script; file: string; header: Header }[] = []
  #isWritable: boolean | undefined
  #retainsBytecode = false

  /** @param folder the scripts' folder, whose path identifies the installation and the build */
  constructor(name: string, folder: string, environment: NodeJS.ProcessEnv) {
    const parent = cacheDirectory(environment, 'compiled')
    if (parent === undefined || environment.NODE_DISABLE_COMPILE_CACHE) return
    const location = checksum(Buffer.from(folder)).toString(16)
    this.#directory = join(parent, `${name}-${location}-${process.version}-${process.arch}`)
  }

  compile(filename: string, source: Source): Script {
    if (this.#directory === undefined) return new Script(source.text, { filename })
    const file = join(this.#directory, basename(filename, '.cjs'))
    const header: Header = { key: `${source.checksum} ${filename}`, uses: [], codeBytes: 0 }
    // V8 rejects code that was cached with other flags.
    if (this.#retainsBytecode) setBytecodeFlushing(true)
    const script =
      attempt(() => restore(file, header, filename, source.text)) ??
      new Script(source.text, { filename })
    if (this.#retainsBytecode) setBytecodeFlushing(false)
    this.#scripts.push({ script, file, header })
    return script
  }

  /**
   * Calls {@link save} on exit. Writing earlier would stall a broker's requests for tens of ms.
   *
   * @param isComplete returns whether the process ran the usual code of this use
   */
  saveOnExit(use: string, isComplete: (exitCode: number) => boolean): void {
    this.#retainsBytecode = this.#scriptsToSave(use).length > 0
    if (this.#retainsBytecode) setBytecodeFlushing(false)
    process.once('exit', (exitCode) => {
      if (this.#retainsBytecode) setBytecodeFlushing(true)
      if (isComplete(exitCode)) this.save(use)
    })
  }

  /** Writes the code compiled so far to the files that do not cover this use. */
  save(use: string): void {
    for (const { script, file, header } of this.#scriptsToSave(use)) {
      const code = script.createCachedData()
      // In a long test run, V8 has discarded code that the file still has.
      if (code.length < 0.9 * header.codeBytes) continue
      header.codeBytes = code.length
      header.uses.push(use)
      // V8 would copy code that is not aligned.
      const json = Buffer.from(JSON.stringify(header))
      const padding = Buffer.from('\n'.padStart(8 - ((CHECKSUM_BYTES + json.length) % 8)))
      const bytes = Buffer.concat([Buffer.alloc(CHECKSUM_BYTES), json, padding, code])
      bytes.writeUInt32BE(checksum(bytes.subarray(CHECKSUM_BYTES)))
      // The cache is optional, and the disk may be full.
      attempt(() => replaceContent(file, bytes))
    }
  }

  #scriptsToSave(use: string) {
    const lacking = this.#scripts.filter(({ header }) => !header.uses.includes(use))
    if (lacking.length > 0) this.#isWritable ??= attempt(() => prepare(this.#directory!)) ?? false
    return this.#isWritable ? lacking : []
  }
}

/** Compiles a script with a cache file, if that is intact and the current user's, and copies its header. */
function restore(file: string, header: Header, filename: string, text: string): Script | undefined {
  const { bytes, uid } = readContent(file)
  if (uid !== (user ?? uid)) return undefined
  if (checksum(bytes.subarray(CHECKSUM_BYTES)) !== bytes.readUInt32BE()) return undefined
  const codeOffset = bytes.indexOf('\n', CHECKSUM_BYTES) + 1
  const stored: Header = JSON.parse(bytes.toString('utf8', CHECKSUM_BYTES, codeOffset))
  if (stored.key !== header.key) return undefined
  const script = new Script(text, { filename, cachedData: bytes.subarray(codeOffset) })
  bytes.buffer.resize(0)
  if (!script.cachedDataRejected) Object.assign(header, stored)
  return script
}

/** Creates a cache's directory, and deletes the oldest others. @throws Error if it is not writable */
function prepare(directory: string): true {
  createPrivateDirectory(directory, CACHE_DEPTH + 1)
  accessSync(directory, constants.W_OK)
  attempt(() => {
    const all = readdirSync(dirname(directory)).map((name) => join(dirname(directory), name))
    const modifiedMs = new Map(all.map((path) => [path, statSync(path).mtimeMs]))
    const others = all.filter((path) => path !== directory)
    others.sort((a, b) => modifiedMs.get(b)! - modifiedMs.get(a)!)
    for (const path of others.slice(MAX_CACHES - 1)) rmSync(path, { recursive: true, force: true })
  })
  return true
}

/** Sets whether V8 discards bytecode that has not run recently. */
function setBytecodeFlushing(isEnabled: boolean): void {
  const { setFlagsFromString } = requireBuiltin<typeof import('node:v8')>('node:v8')
  setFlagsFromString(isEnabled ? '--flush-bytecode' : '--no-flush-bytecode')
}

/** Detects damage. `zlib.crc32` needs Node 20.15. */
export function checksum(bytes: Buffer): number {
  if (crc32 !== undefined) return crc32(bytes)
  const { createHash } = requireBuiltin<typeof import('node:crypto')>('node:crypto')
  return createHash('sha256').update(bytes).digest().readUInt32BE()
}
