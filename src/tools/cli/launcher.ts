// The package's `samsa` executable. It runs a bundle that `scripts/build/command.ts` builds, with a compile cache.
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { readNamedFile } from '../../env/disk/host-files.ts'
import { CompiledScript, compileCacheDirectory } from '../../env/process/compiled-script.ts'
import { mapStackTraces } from '../../env/process/stack-traces.ts'
import { fitsClientBundle } from './client-bundle.ts'
import type * as command from './command.ts'

/** The bundles' file names without their extension, which differ between builds. Defined by the build. */
declare const SAMSA_FULL_BUNDLE: string
declare const SAMSA_CLIENT_BUNDLE: string

interface Module {
  exports?: typeof command
}
type Bundle = (require: NodeJS.Require, module: Module, filename: string) => void

const args = process.argv.slice(2)
const name = fitsClientBundle(args) ? SAMSA_CLIENT_BUNDLE : SAMSA_FULL_BUNDLE
const path = join(__dirname, 'cli', `${name}.js`)
mapStackTraces(path, () => readNamedFile(`${path}.map`).toString())
const script = new CompiledScript(path, {
  directory: compileCacheDirectory(process.env),
  key: name,
})
const loaded: Module = {}
const bundle = script.run() as Bundle
bundle(createRequire(path), loaded, path)
loaded.exports!.runCommand(args, script)
