// Downloads the prebuilt binaries of the executable: Node and the native addons.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
} from 'node:fs'
import { homedir } from 'node:os'
import { basename, join } from 'node:path'
import { inlineLibatomic } from './elf-libatomic.ts'
import { NODE_VERSION, platforms } from './platforms.ts'

const CACHE = process.env.SAMSA_RELEASE_CACHE ?? join(homedir(), '.cache/samsa-release')

/** For each addon's package, the name of its platform packages without the platform. */
export const ADDONS = {
  'lz4-napi': '@antoniomuso/lz4-napi',
  snappy: '@napi-rs/snappy',
}
const ABI_SUFFIXES = { linux: '-gnu', darwin: '', win32: '-msvc' }

const readJson = (path) => JSON.parse(readFileSync(path, 'utf8'))

/** Returns the name of a package's tarball, without the extension. */
const fileNameOf = ({ name, version }) => `${name.replace('@', '').replace('/', '-')}-${version}`

function run(command, args, cwd) {
  const { status, error } = spawnSync(command, args, {
    cwd,
    stdio: ['ignore', 'ignore', 'inherit'],
    shell: process.platform === 'win32',
  })
  if (status !== 0) throw error ?? new Error(`${command} ${args.join(' ')}: exit code ${status}`)
}

/** Downloads and unpacks the package. @throws Error if its checksum does not match */
function unpack({ name, version, integrity }, folder) {
  run('npm', ['pack', '--silent', `${name}@${version}`], folder)
  const tarball = `${fileNameOf({ name, version })}.tgz`
  const hash = createHash('sha512').update(readFileSync(join(folder, tarball)))
  if (`sha512-${hash.digest('base64')}` !== integrity)
    throw new Error(`Checksum mismatch for ${name}`)
  run('tar', ['-xzf', tarball, '--exclude', 'package/include'], folder)
  rmSync(join(folder, tarball))
}

/** Returns the directory of a package, downloading it on first use. */
function packageOf(pinned) {
  const folder = join(CACHE, fileNameOf(pinned))
  if (!existsSync(folder)) {
    mkdirSync(CACHE, { recursive: true })
    const unfinished = mkdtempSync(`${folder}-`)
    try {
      unpack(pinned, unfinished)
      // A concurrent release may have finished first.
      if (!existsSync(folder)) renameSync(unfinished, folder)
    } finally {
      rmSync(unfinished, { recursive: true, force: true })
    }
  }
  return join(folder, 'package')
}

const nodePackage = ({ node, integrity }) =>
  packageOf({ name: node, version: NODE_VERSION, integrity })

/** Returns the paths of a platform's addons by asset name. Versions and checksums come from the lock file. */
export function addonAssets(platform) {
  const { packages } = readJson(join(import.meta.dirname, '../../package-lock.json'))
  const assets = Object.entries(ADDONS).map(([addon, prefix]) => {
    const name = `${prefix}-${platform}${ABI_SUFFIXES[platform.split('-')[0]]}`
    const folder = packageOf({ ...packages[`node_modules/${name}`], name })
    return [`${addon}.node`, join(folder, readJson(join(folder, 'package.json')).main)]
  })
  return Object.fromEntries(assets)
}

/** Returns the path of the Node binary for a key of {@link platforms}. */
export function nodeBinary(name) {
  const file = name.startsWith('win32-') ? 'node.exe' : 'node'
  return join(nodePackage(platforms[name]), 'bin', file)
}

/**
 * Copies a platform's Node into a folder. On Linux, the copy does not need libatomic.
 *
 * @param {string} name a key of {@link platforms}
 * @param {string} folder
 * @returns {string} the path of the copy
 */
export function copyNode(name, folder) {
  const original = nodeBinary(name)
  const path = join(folder, basename(original))
  copyFileSync(original, path)
  chmodSync(path, 0o755)
  if (name.startsWith('linux-')) inlineLibatomic(path)
  return path
}

/** Path of Node's licence. It is the same for all platforms, but the package for Windows has none. */
export const nodeLicence = (name) =>
  join(nodePackage(platforms[name.startsWith('win32-') ? 'linux-x64' : name]), 'LICENSE')
