import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join, relative, sep } from 'node:path'
import { zip } from './zip.mjs'

/** The Maven artifact of each folder in `kits`. */
const ARTIFACTS = { java: 'samsa-junit', spring: 'samsa-spring-kafka' }

/**
 * Compiles the Java kit and, on request, the Spring kit, which depends on it.
 *
 * @returns the jar entries of each, by its folder name
 */
export function compileJava({ root, version, folder, withSpring }) {
  const kits = withSpring ? ['java', 'spring'] : ['java']
  for (const kit of kits) {
    const filter = (path) => basename(path) !== 'target'
    cpSync(join(root, 'kits', kit), join(folder, kit), { recursive: true, filter })
    const pom = join(folder, kit, 'pom.xml')
    const text = readFileSync(pom, 'utf8')
    writeFileSync(pom, text.replace('<version>0</version>', `<version>${version}</version>`))
  }
  writeFileSync(join(folder, 'pom.xml'), aggregatorPom(kits))
  const { status, error, stdout, stderr } = spawnSync('mvn', ['-q', '-B', 'compile'], {
    cwd: folder,
    encoding: 'utf8',
    shell: process.platform === 'win32',
  })
  if (status !== 0) {
    const cause = error ?? stdout + stderr
    throw new Error('Failed to compile the Java kit, which requires JDK 17 or later and Maven', {
      cause,
    })
  }
  return Object.fromEntries(kits.map((kit) => [kit, jarEntries(join(folder, kit), ARTIFACTS[kit])]))
}

const aggregatorPom = (modules) => `<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>samsa</groupId>
  <artifactId>kits</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <modules>${modules.map((name) => `<module>${name}</module>`).join('')}</modules>
</project>
`

function jarEntries(sources, artifact) {
  const classes = join(sources, 'target/classes')
  const compiled = readdirSync(classes, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => {
      const path = join(entry.parentPath ?? entry.path, entry.name)
      return { name: relative(classes, path).replaceAll(sep, '/'), content: readFileSync(path) }
    })
  const pom = readFileSync(join(sources, 'pom.xml'))
  return [
    { name: 'META-INF/MANIFEST.MF', content: 'Manifest-Version: 1.0\n' },
    // Maven reads the jar's coordinates from this file when it installs the jar.
    { name: `META-INF/maven/samsa/${artifact}/pom.xml`, content: pom },
    ...compiled,
  ]
}

/** Builds the jar for `@EmbeddedKafka`, which is the same on all platforms, and returns its path. */
export function makeSpringJar({ root, version, out, compiled }) {
  // The replacements of Spring's classes stay off the class path; BrokerClasses.java defines them.
  const entries = compiled.map(({ name, content }) => {
    return { name: name.startsWith('org/') ? `META-INF/samsa/${name}` : name, content }
  })
  const licence = { name: 'META-INF/LICENSE', content: readFileSync(join(root, 'LICENSE')) }
  const path = join(out, `${ARTIFACTS.spring}-${version}.jar`)
  writeFileSync(path, zip([...entries, licence]))
  return path
}

/** Builds a platform's jar, which contains the executable, and returns its path. */
export function makeJar({ version, platform, executable, licences, out, compiled }) {
  const content = readFileSync(executable)
  const command = platform.startsWith('win32') ? 'samsa.exe' : 'samsa'
  const path = join(out, `samsa-junit-${version}-${platform}.jar`)
  const entries = [
    ...compiled,
    { name: `samsa/bin/${command}`, content },
    { name: 'samsa/bin/sha256', content: createHash('sha256').update(content).digest('hex') },
    ...licences.map(({ name, content }) => ({ name: `META-INF/${name}`, content })),
  ]
  writeFileSync(path, zip(entries))
  return path
}
