// Usage: node scripts/release/pack-wheel.ts PLATFORM FILE
// Packs the Python kit without Python or a package index: for `npm run kit`, and for a release on a machine
// that lacks them. All other builds use kits/python/pyproject.toml, and download its build backend.
import { createHash } from 'node:crypto'
import { mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Zippable, zipSync } from 'fflate'
import { type BuiltExecutable, buildExecutable } from './cached-executable.ts'
import { commandName, platformOf } from './platforms.ts'
import { pythonVersion, version } from './version.ts'

/** With this origin, the high half of a zip entry's attributes is its Unix mode. */
const UNIX = 3
const [platform, path] = process.argv.slice(2)
if (platform === undefined || path === undefined) {
  console.error('Usage: node scripts/release/pack-wheel.ts PLATFORM FILE')
  process.exit(2)
}
const sources = join(import.meta.dirname, '../../kits/python/samsa')
const distribution = `samsa_kafka-${pythonVersion(version)}`
const info = `${distribution}.dist-info`
const command = `${distribution}.data/scripts/${commandName(platform)}`

const METADATA = `Metadata-Version: 2.4
Name: samsa-kafka
Version: ${pythonVersion(version)}
License-Expression: Apache-2.0
Requires-Python: >=3.15
`
const WHEEL = `Wheel-Version: 1.0
Generator: samsa
Root-Is-Purelib: false
Tag: py3-none-${platformOf(platform).wheel}
`

/** Returns the contents of the wheel by file name. */
function wheelFiles({ executable, licences }: BuiltExecutable): Map<string, Buffer | string> {
  const files = new Map<string, Buffer | string>()
  files.set(command, readFileSync(executable))
  for (const name of readdirSync(sources).filter((each) => /\.(py|typed)$/.test(each))) {
    files.set(`samsa/${name}`, readFileSync(join(sources, name)))
  }
  for (const [name, path] of Object.entries(licences)) {
    files.set(`${info}/licenses/${name}`, readFileSync(path))
  }
  files.set(`${info}/METADATA`, METADATA)
  files.set(`${info}/WHEEL`, WHEEL)
  files.set(`${info}/entry_points.txt`, '[pytest11]\nsamsa = samsa.pytest_plugin\n')
  const checksums = [...files].map(([name, content]) => {
    const hash = createHash('sha256').update(content).digest('base64url')
    return `${name},sha256=${hash},${Buffer.byteLength(content)}\n`
  })
  return files.set(`${info}/RECORD`, `${checksums.join('')}${info}/RECORD,,\n`)
}

using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-wheel-'))
const entries: Zippable = {}
for (const [name, content] of wheelFiles(await buildExecutable(platform, folder.path))) {
  const mode = name === command ? 0o100755 : 0o100644
  entries[name] = [Buffer.from(content), { os: UNIX, attrs: mode << 16 }]
}
// `pip freeze` includes the wheel's checksum, so the timestamp is fixed.
writeFileSync(path, zipSync(entries, { level: 1, mtime: new Date(1980, 0, 2) }))
