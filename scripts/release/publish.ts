// Usage: node scripts/release/publish.ts --repository OWNER/NAME --tag TAG [--dry-run] DIR
// Publishes the files in DIR with their checksums as a GitHub release, and the images in DIR/images as one
// multi-platform package. It needs authenticated `gh` and `docker` commands, which --dry-run only prints.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { parseArgs } from 'node:util'
import { executableName, platforms } from './platforms.ts'
import { wheelName } from './python.ts'
import { releaseNotes, version } from './version.ts'

/** Each has an archive `images/ARCHITECTURE.tar` with the image `samsa:ARCHITECTURE`. */
const ARCHITECTURES = ['amd64', 'arm64']
const CHECKSUMS = 'SHA256SUMS'
const FILES = [
  `samsa-${version}.tgz`,
  `samsa-go-${version}.zip`,
  `samsa-maven-${version}.zip`,
  `samsa-playground-${version}.zip`,
  `samsa-spring-kafka-${version}.jar`,
  `samsa-licenses-${version}.zip`,
  ...Object.keys(platforms).flatMap((platform) => [
    executableName(version, platform),
    `samsa-junit-${version}-${platform}.jar`,
    wheelName(version, platform),
  ]),
]

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    repository: { type: 'string' },
    tag: { type: 'string' },
    'dry-run': { type: 'boolean' },
  },
})
const { repository, tag } = values
const [folder = ''] = positionals
if (repository === undefined || tag === undefined || positionals.length !== 1) {
  console.error('Usage: publish.ts --repository OWNER/NAME --tag TAG [--dry-run] DIR')
  process.exit(2)
}
const isPrerelease = version.includes('-')
const archiveOf = (architecture: string) => posix.join('images', `${architecture}.tar`)

function run(command: string, ...args: string[]): void {
  console.log([command, ...args].join(' '))
  if (!values['dry-run']) execFileSync(command, args, { cwd: folder, stdio: 'inherit' })
}

/** Writes the checksums in the format of `sha256sum`. */
function writeChecksums(): void {
  const lines = FILES.map((name) => {
    const hash = createHash('sha256').update(readFileSync(join(folder, name)))
    return `${hash.digest('hex')}  ${name}\n`
  })
  writeFileSync(join(folder, CHECKSUMS), lines.join(''))
}

function publishImage(repository: string): void {
  // Image names must be lowercase.
  const image = `ghcr.io/${repository.toLowerCase()}`
  const sources = ARCHITECTURES.map((architecture) => {
    const source = `${image}:${version}-${architecture}`
    run('docker', 'load', '--input', archiveOf(architecture))
    run('docker', 'tag', `samsa:${architecture}`, source)
    run('docker', 'push', source)
    return source
  })
  // Testcontainers for Node reads the tag as a Confluent Platform version, and supports 8.0.0.
  const tags = isPrerelease ? [version] : [version, 'latest', '8.0.0']
  const names = tags.flatMap((name) => ['--tag', `${image}:${name}`])
  run('docker', 'buildx', 'imagetools', 'create', ...names, ...sources)
}

function publishFiles(repository: string, tag: string, notes: string): void {
  // Relative links do not work on a release's page.
  const base = `https://github.com/${repository}/blob/${tag}/`
  writeFileSync(join(folder, 'notes.md'), notes.replace(/\]\((?!https?:)/g, `](${base}`))
  const options = ['--repo', repository, '--verify-tag', '--notes-file', 'notes.md']
  if (isPrerelease) options.push('--prerelease')
  run('gh', 'release', 'create', tag, '--title', tag, ...options, ...FILES, CHECKSUMS)
}

const notes = releaseNotes(tag)
const required = [...FILES, ...ARCHITECTURES.map(archiveOf)]
const missing = required.filter((name) => !existsSync(join(folder, name)))
if (missing.length > 0)
  throw new Error(`Nothing was published: ${folder} lacks ${missing.join(', ')}`)
writeChecksums()
// The release comes last, because only the image can be published again after a failure.
publishImage(repository)
publishFiles(repository, tag, notes)
