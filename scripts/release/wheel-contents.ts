// Usage: [SAMSA_WHEEL_PLATFORM=NAME] node scripts/release/wheel-contents.ts FILE
// Builds the executable (default: for this platform), and describes it in a JSON file for kits/python/hatch_build.py.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buildExecutable } from './cached-executable.ts'
import { commandName, platforms } from './platforms.ts'

const platform = process.env.SAMSA_WHEEL_PLATFORM ?? `${process.platform}-${process.arch}`
if (!Object.hasOwn(platforms, platform)) {
  const supported = Object.keys(platforms).join(', ')
  console.error(`There is no executable for ${platform}. Supported: ${supported}`)
  process.exit(1)
}
const folder = mkdtempSync(join(tmpdir(), 'samsa-wheel-'))
try {
  const contents = {
    ...(await buildExecutable(platform, folder)),
    command: commandName(platform),
    tag: `py3-none-${platforms[platform].wheel}`,
  }
  writeFileSync(process.argv[2], JSON.stringify(contents))
} finally {
  rmSync(folder, { recursive: true, force: true })
}
