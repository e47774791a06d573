// The package's `samsa` executable. It runs the chunks that `scripts/build/chunks.mjs` builds, with a compile cache.
import { join } from 'node:path'
import { readNamedFile } from '../env/disk/host-files.js'
import { ChunkFiles, createChunkRequire } from '../env/process/chunks.js'
import { CompileCache } from '../env/process/compile-cache.js'
import { mapStackTraces } from '../env/process/stack-traces.js'
import type * as command from './command.js'

/** The chunks' folder relative to this script, and the module id of `command.ts`. Defined by the build. */
declare const SAMSA_CHUNKS: string
declare const SAMSA_ENTRY: string

const folder = join(__dirname, SAMSA_CHUNKS)
const files = new ChunkFiles(folder, process.platform === 'win32' ? 'memory' : 'descriptor')
const cache = new CompileCache('command', folder, process.env)
mapStackTraces(folder, (script) => readNamedFile(`${script}.map`).toString())
const requireModule = createChunkRequire(__filename, (name) => {
  const path = files.pathOf(name)
  const source = files.read(name)
  if (source === undefined) throw new Error(`Cannot read ${path}. Install samsa again.`)
  return cache.compile(path, source).runInThisContext()
})
requireModule<typeof command>(SAMSA_ENTRY).runCommand(process.argv.slice(2), cache)
