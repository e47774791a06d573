import { spawnSync } from 'node:child_process'
import { chmodSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { brotliCompressSync, constants, gzipSync } from 'node:zlib'
import { PLAYGROUND_ASSET } from '../build/playground-site.ts'
import { addonAssets, copyNode, nodeBinary } from './binaries.ts'
import { sign } from './macho-signature.ts'
import { removeSignature } from './pe-signature.ts'
import { platforms } from './platforms.ts'

/** With a small old space, the buffers of gzip and zstd cause frequent full garbage collections. */
const V8_OPTIONS = ['--initial-old-space-size=128']
const here = import.meta.dirname
const host = `${process.platform}-${process.arch}`

/** The highest quality takes three times as long, for 3% less. */
const brotli = (bytes: Buffer) =>
  brotliCompressSync(bytes, { params: { [constants.BROTLI_PARAM_QUALITY]: 10 } })

/** The paths of compressed source maps by bundle. All platforms share one. */
const sourceMaps = new Map<string, string>()

function run(command: string, args: readonly string[]): void {
  const { status, error, stdout, stderr } = spawnSync(command, args, { encoding: 'utf8' })
  if (status !== 0) throw error ?? new Error(`${command} ${args.join(' ')}: ${stdout}${stderr}`)
}

/** Writes V8's code cache for a start. It stays empty if the platform's Node cannot run here. */
function makeCodeCache(name: string, binary: string, command: string, file: string): void {
  writeFileSync(file, '')
  // V8 rejects a cache that was written with other options.
  if (name === host) run(binary, [...V8_OPTIONS, join(here, 'code-cache.cjs'), command, file])
}

/**
 * Injects the CLI into Node's executable for a platform.
 *
 * @param name a key of `platforms`
 * @param command path of the bundle
 * @param folder for temporary files; it contains the playground's asset
 */
export function makeExecutable(
  name: string,
  command: string,
  folder: string,
  outfile: string,
): void {
  if (!Object.hasOwn(platforms, host)) {
    throw new Error(
      `Cannot build an executable on ${host}. Use ${Object.keys(platforms).join(', ')}`,
    )
  }
  const binary = copyNode(name, folder)
  // The build would leave a stale entry for the signature.
  if (name.startsWith('win32-')) removeSignature(binary)
  const codeCache = join(folder, `${name}.code-cache`)
  makeCodeCache(name, binary, command, codeCache)
  const compressed = (file: string, suffix: string, compress: (bytes: Buffer) => Buffer) => {
    const path = join(folder, `${name}.${suffix}`)
    writeFileSync(path, compress(readFileSync(file)))
    return path
  }
  const sourceMap = sourceMaps.get(command) ?? compressed(`${command}.map`, 'map.br', brotli)
  sourceMaps.set(command, sourceMap)
  // Without a code cache, decompressing the script adds little to the time that compiling it takes.
  const script =
    name === host
      ? { 'command.js': command }
      : { 'command.js.gz': compressed(command, 'js.gz', gzipSync) }
  const configuration = join(folder, `${name}.json`)
  const settings = {
    main: join(here, 'launcher.cjs'),
    executable: binary,
    output: outfile,
    disableExperimentalSEAWarning: true,
    execArgv: V8_OPTIONS,
    // NODE_OPTIONS is meant for the user's own Node and may name modules that are missing here.
    execArgvExtension: 'none',
    assets: {
      ...script,
      ...addonAssets(name),
      'command.js.map.br': sourceMap,
      'code-cache': codeCache,
      [PLAYGROUND_ASSET]: join(folder, PLAYGROUND_ASSET),
    },
  }
  writeFileSync(configuration, JSON.stringify(settings))
  run(name === host ? binary : nodeBinary(host), ['--build-sea', configuration])
  rmSync(binary)
  chmodSync(outfile, 0o755)
  if (name.startsWith('darwin-')) sign(outfile, 'samsa')
}
