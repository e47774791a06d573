import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { NODE_VERSION, platforms } from './platforms.mjs'

const CACHE = process.env.SAMSA_RELEASE_CACHE ?? join(homedir(), '.cache/samsa-release')

function run(command, args, cwd) {
  const { status, error } = spawnSync(command, args, {
    cwd,
    stdio: ['ignore', 'ignore', 'inherit'],
    shell: process.platform === 'win32',
  })
  if (status !== 0) throw error ?? new Error(`${command} ${args.join(' ')}: exit code ${status}`)
}

/** Downloads and unpacks the package. @throws Error if its checksum does not match */
function unpack({ node, integrity }, folder) {
  run('npm', ['pack', '--silent', `${node}@${NODE_VERSION}`], folder)
  const tarball = `${node}-${NODE_VERSION}.tgz`
  const hash = createHash('sha512').update(readFileSync(join(folder, tarball)))
  if (`sha512-${hash.digest('base64')}` !== integrity)
    throw new Error(`Checksum mismatch for ${node}`)
  run('tar', ['-xzf', tarball, '--exclude', 'package/include'], folder)
  rmSync(join(folder, tarball))
}

/** Returns the directory of a platform's Node package, downloading it on first use. */
function packageOf(platform) {
  const folder = join(CACHE, `${platform.node}-${NODE_VERSION}`)
  if (!existsSync(folder)) {
    mkdirSync(CACHE, { recursive: true })
    const unfinished = mkdtempSync(`${folder}-`)
    try {
      unpack(platform, unfinished)
      // A concurrent release may have finished first.
      if (!existsSync(folder)) renameSync(unfinished, folder)
    } finally {
      rmSync(unfinished, { recursive: true, force: true })
    }
  }
  return join(folder, 'package')
}

/** Returns the path of the Node binary for a key of {@link platforms}. */
export function nodeBinary(name) {
  const file = name.startsWith('win32-') ? 'node.exe' : 'node'
  return join(packageOf(platforms[name]), 'bin', file)
}

/** Path of Node's licence. It is the same for all platforms, but the package for Windows has none. */
export const nodeLicence = (name) =>
  join(packageOf(platforms[name.startsWith('win32-') ? 'linux-x64' : name]), 'LICENSE')
