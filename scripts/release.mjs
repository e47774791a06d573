// Usage: node scripts/release.mjs [--platform NAME]... [--out DIR] [--image NAME]... [--tag TAG] [PRODUCT]...
// Builds the artifacts in docs/guides/development/install.md into release/ (default: all products for all platforms).
// --tag first checks that this git tag matches the version, and that the changelog describes it.
import './build/exit-on-old-node.mjs'
import { spawnSync } from 'node:child_process'
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { bundlePlayground } from './build/playground-site.ts'
import { buildExecutable } from './release/cached-executable.ts'
import { goKitFiles } from './release/go.ts'
import { containerEngine, makeImage } from './release/image.ts'
import { compileJava, makeJar, makeSpringJar } from './release/java.ts'
import { addMavenExecutable, addMavenKits, mavenFiles } from './release/maven.ts'
import { executableName, platforms } from './release/platforms.ts'
import { makeWheel } from './release/python.ts'
import { releaseNotes, version } from './release/version.ts'
import { zip } from './release/zip.ts'

/** The products that contain a platform's executable, and those that do not. */
const NATIVE = ['executable', 'python', 'java', 'maven', 'maven-zip']
const PORTABLE = ['npm', 'spring', 'go', 'playground', 'image']

const root = resolve(import.meta.dirname, '..')
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    platform: { type: 'string', multiple: true, default: Object.keys(platforms) },
    out: { type: 'string', default: join(root, 'release') },
    // Testcontainers for Node reads the tag as a Confluent Platform version, and supports 8.0.0.
    image: { type: 'string', multiple: true, default: [`samsa:${version}`, 'samsa:8.0.0'] },
    tag: { type: 'string' },
  },
})

/** Exits if a name is unknown. */
function check(names, known) {
  const unknown = names.find((name) => !known.includes(name))
  if (unknown === undefined) return names
  console.error(`Unknown name ${unknown}. Expected one of: ${known.join(', ')}`)
  process.exit(2)
}

const known = [...NATIVE, ...PORTABLE]
const products = new Set(check(positionals.length > 0 ? positionals : known, known))
if (products.has('maven-zip')) products.add('maven')
if (values.tag !== undefined) releaseNotes(values.tag)
const out = resolve(values.out)
const repository = join(out, 'maven')
const folder = mkdtempSync(join(tmpdir(), 'samsa-release-'))

function report(path) {
  console.log(`${path} (${(statSync(path).size / 1e6).toFixed(1)} MB)`)
}

function writeArchive(product, entries) {
  const path = join(out, `samsa-${product}-${version}.zip`)
  writeFileSync(path, zip(entries))
  report(path)
}

/** @param compiled the entries of the Java kit's jar */
async function makeNative(names, compiled) {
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
function makePackage(out) {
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
function makeContainerImage(tarball) {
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

try {
  mkdirSync(out, { recursive: true })
  const names = check(values.platform, Object.keys(platforms))
  const withSpring = products.has('spring') || products.has('maven')
  const { java, spring } =
    withSpring || products.has('java') ? compileJava({ root, version, folder, withSpring }) : {}
  if (NATIVE.some((product) => products.has(product))) await makeNative(names, java)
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
} finally {
  rmSync(folder, { recursive: true, force: true })
}
