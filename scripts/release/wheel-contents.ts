// Usage: [SAMSA_WHEEL_PLATFORM=NAME] node scripts/release/wheel-contents.ts FILE
// Builds the executable (default: for this platform), and describes it in a JSON file for kits/python/hatch_build.py.
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buildExecutable } from './cached-executable.ts'
import { commandName, platformOf, platforms } from './platforms.ts'

const [file] = process.argv.slice(2)
if (file === undefined) {
  console.error('Usage: node scripts/release/wheel-contents.ts FILE')
  process.exit(2)
}
const platform = process.env.SAMSA_WHEEL_PLATFORM ?? `${process.platform}-${process.arch}`
if (!Object.hasOwn(platforms, platform)) {
  const supported = Object.keys(platforms).join(', ')
  console.error(`There is no executable for ${platform}. Supported: ${supported}`)
  process.exit(1)
}
using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-wheel-'))
const contents = {
  ...(await buildExecutable(platform, folder.path)),
  command: commandName(platform),
  tag: `py3-none-${platformOf(platform).wheel}`,
}
writeFileSync(file, JSON.stringify(contents))
