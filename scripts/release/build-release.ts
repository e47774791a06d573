// Builds the artifacts in docs/guides/development/install.md.
import { spawnSync } from 'node:child_process'
import {
  copyFileSync,
  mkdirSync,
  mkdtempDisposableSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { bundlePlayground } from '../build/playground-site.ts'
import { buildExecutable } from './cached-executable.ts'
import { goKitFiles } from './go.ts'
import { containerEngine, makeImage } from './image.ts'
import { compileJava, makeJar, makeSpringJar } from './java.ts'
import { addMavenExecutable, addMavenKits, mavenFiles } from './maven.ts'
import { executableName, platforms } from './platforms.ts'
import { makeWheel } from './python.ts'
import { releaseNotes, version } from './version.ts'
import { type ZipEntry, zip } from './zip.ts'

/** The products that contain a platform's executable, and those that do not. */
const NATIVE = ['executable', 'python', 'java', 'maven', 'maven-zip']
const PORTABLE = ['npm', 'spring', 'go', 'playground', 'image']

const USAGE = `Usage: npm run release -- [OPTION]... [PRODUCT]...

Build release artifacts (default: all products).

Products: ${[...NATIVE, ...PORTABLE].join(', ')}

Options:
  --platform NAME  Build for this platform (repeatable; default: ${Object.keys(platforms).join(', ')})
  --out DIR        Write the artifacts to this directory (default: release)
  --image NAME     Name of the image (repeatable; default: samsa:${version}, samsa:8.0.0)
  --tag TAG        Check first that this git tag matches the version, and that the changelog describes it
  -h, --help       Show this help`

const root = resolve(import.meta.dirname, '../..')
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    platform: { type: 'string', multiple: true, default: Object.keys(platforms) },
    out: { type: 'string', default: join(root, 'release') },
    // Testcontainers for Node reads the tag as a Confluent Platform version, and supports 8.0.0.
    image: { type: 'string', multiple: true, default: [`samsa:${version}`, 'samsa:8.0.0'] },
    tag: { type: 'string' },
    help: { type: 'boolean', short: 'h' },
  },
})
if (values.help) {
  console.log(USAGE)
  process.exit()
}

/** Exits if a name is unknown. */
function check(names: readonly string[], known: readonly string[]): readonly string[] {
  const unknown = names.find((name) => !known.includes(name))
  if (unknown === undefined) return names
  console.error(`Unknown name ${unknown}. Expected one of: ${known.join(', ')}`)
  process.exit(2)
}

const known = [...NATIVE, ...PORTABLE]
const products = new Set(check(positionals.length > 0 ? positionals : known, known))
if (products.has('maven-zip')) products.add('maven')
if (values.tag !== undefined) releaseNotes(values.tag)
const platformNames = check(values.platform, Object.keys(platforms))
const out = resolve(values.out)
const repository = join(out, 'maven')
using temporary = mkdtempDisposableSync(join(tmpdir(), 'samsa-release-'))
const folder = temporary.path

function report(path: string): void {
  console.log(`${path} (${(statSync(path).size / 1e6).toFixed(1)} MB)`)
}

function writeArchive(product: string, entries: readonly ZipEntry[]): void {
  const path = join(out, `samsa-${product}-${version}.zip`)
  writeFileSync(path, zip(entries))
  report(path)
}

/** @param compiled the entries of the Java kit's jar */
async function makeNative(names: readonly string[], compiled: readonly ZipEntry[]): Promise<void> {
  for (const platform of names) {
    const { executable, licences: paths } = await buildExecutable(platform, folder)
    const licences = Object.entries(paths).map(([name, path]) => ({
      name,
      content: readFileSync(path),
    }))
    // The kits contain the licences. The executables need one copy beside them.
    if (products.has('executable') && platform === names[0]) writeArchive('licenses', licences)
    if (products.has('executable')) {
      const copy = join(out, executableName(version, platform))
      copyFileSync(executable, copy)
      report(copy)
    }
    const kit = { root, version, platform, executable, licences, out }
    if (products.has('python')) report(makeWheel(kit))
    if (products.has('java')) report(makeJar({ ...kit, compiled }))
    if (products.has('maven')) addMavenExecutable(repository, kit)
  }
}

/** @returns the path of the tarball */
function makePackage(out: string): string {
  const packing = ['pack', '--silent', '--pack-destination', out]
  const shell = process.platform === 'win32'
  const { status } = spawnSync('npm', packing, {
    cwd: root,
    stdio: ['ignore', 'ignore', 'inherit'],
    shell,
  })
  if (status !== 0) throw new Error('npm pack failed')
  return join(out, `samsa-${version}.tgz`)
}

/** @param tarball the npm package, if it has already been built */
function makeContainerImage(tarball: string | undefined): void {
  const engine = containerEngine()
  if (engine !== undefined) {
    makeImage({
      engine,
      root,
      names: values.image,
      tarball: tarball ?? makePackage(folder),
      folder,
    })
    console.log(`${values.image.join(', ')} (in ${engine})`)
  } else if (positionals.includes('image')) {
    throw new Error('Building the image requires docker or podman, and neither is available')
  } else console.log('Skipped the image: neither docker nor podman is available')
}

mkdirSync(out, { recursive: true })
const withSpring = products.has('spring') || products.has('maven')
const { java, spring } =
  withSpring || products.has('java')
    ? compileJava({ root, version, folder, withSpring })
    : { java: [], spring: [] }
if (NATIVE.some((product) => products.has(product))) await makeNative(platformNames, java)
if (products.has('spring')) report(makeSpringJar({ version, out, compiled: spring }))
if (products.has('maven')) {
  addMavenKits(repository, { java, spring })
  console.log(`${repository} (Maven repository)`)
}
if (products.has('maven-zip')) writeArchive('maven', mavenFiles(repository))
if (products.has('go')) writeArchive('go', goKitFiles({ root, version }))
if (products.has('playground')) {
  const site = Object.entries(await bundlePlayground(root))
  writeArchive(
    'playground',
    site.map(([name, content]) => ({ name, content })),
  )
}
const tarball = products.has('npm') ? makePackage(out) : undefined
if (tarball !== undefined) report(tarball)
if (products.has('image')) makeContainerImage(tarball)
