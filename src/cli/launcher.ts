// The package's `samsa` executable. It runs the bundle that `scripts/build/command.mjs` builds, with a compile cache.
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { readNamedFile } from '../env/disk/host-files.js'
import { CompiledScript, compileCacheDirectory } from '../env/process/compiled-script.js'
import { mapStackTraces } from '../env/process/stack-traces.js'
import type * as command from './command.js'

/** The bundle's file name without its extension, which differs between builds. Defined by the build. */
declare const SAMSA_COMMAND: string

interface Module {
  exports?: typeof command
}
type Bundle = (require: NodeJS.Require, module: Module, filename: string) => void

const path = join(__dirname, 'cli', `${SAMSA_COMMAND}.js`)
mapStackTraces(path, () => readNamedFile(`${path}.map`).toString())
const script = new CompiledScript(path, {
  directory: compileCacheDirectory(process.env),
  key: SAMSA_COMMAND,
})
const loaded: Module = {}
const bundle = script.run() as Bundle
bundle(createRequire(path), loaded, path)
loaded.exports!.runCommand(process.argv.slice(2), () => script.saveOnExit())
