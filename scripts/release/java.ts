import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join, relative, sep } from 'node:path'
import { commandName } from './platforms.ts'
import { type ZipEntry, zip } from './zip.ts'

/** The Maven artifact of each folder in `kits`. */
export const ARTIFACTS = { java: 'samsa-junit', spring: 'samsa-spring-kafka' }

type Kit = keyof typeof ARTIFACTS

/** The jar entries of each kit. A kit that was not compiled has none. */
export type CompiledKits = Readonly<Record<Kit, readonly ZipEntry[]>>

export interface CompileOptions {
  readonly root: string
  readonly version: string
  /** A folder for temporary files. */
  readonly folder: string
  readonly withSpring: boolean
}

export interface JarOptions {
  readonly version: string
  /** The folder to which the jar is written. */
  readonly out: string
  readonly compiled: readonly ZipEntry[]
}

/** A platform's executable, as a jar contains it. */
export interface JarExecutable {
  readonly platform: string
  /** The path of the executable. */
  readonly executable: string
  readonly licences: readonly ZipEntry[]
}

/** Compiles the Java kit and, on request, the Spring kit, which depends on it. */
export function compileJava({ root, version, folder, withSpring }: CompileOptions): CompiledKits {
  const kits: Kit[] = withSpring ? ['java', 'spring'] : ['java']
  for (const kit of kits) {
    const filter = (path: string) => basename(path) !== 'target'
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
    throw new Error('Failed to compile the Java kit, which requires JDK 25 or later and Maven', {
      cause,
    })
  }
  const manifest = `Manifest-Version: 1.0\nImplementation-Version: ${version}\n`
  const common = [
    { name: 'META-INF/MANIFEST.MF', content: manifest },
    { name: 'META-INF/LICENSE', content: readFileSync(join(root, 'LICENSE')) },
  ]
  const entriesOf = (kit: Kit) => [...common, ...jarEntries(join(folder, kit), ARTIFACTS[kit])]
  return { java: entriesOf('java'), spring: withSpring ? entriesOf('spring') : [] }
}

const aggregatorPom = (modules: readonly string[]) => `<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>samsa</groupId>
  <artifactId>kits</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <modules>${modules.map((name) => `<module>${name}</module>`).join('')}</modules>
</project>
`

function jarEntries(sources: string, artifact: string): ZipEntry[] {
  const classes = join(sources, 'target/classes')
  const compiled = readdirSync(classes, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => {
      const path = join(entry.parentPath, entry.name)
      const name = relative(classes, path).replaceAll(sep, '/')
      // The replacements of Spring's classes stay off the class path; BrokerClasses.java defines them.
      const prefix = name.startsWith('org/') ? 'META-INF/samsa/' : ''
      return { name: prefix + name, content: readFileSync(path) }
    })
  const pom = readFileSync(join(sources, 'pom.xml'))
  return [
    // Maven reads the jar's coordinates from this file when it installs the jar.
    { name: `META-INF/maven/samsa/${artifact}/pom.xml`, content: pom },
    ...compiled,
  ]
}

/** Builds the jar for `@EmbeddedKafka`, which is the same on all platforms, and returns its path. */
export function makeSpringJar({ version, out, compiled }: JarOptions): string {
  const path = join(out, `${ARTIFACTS.spring}-${version}.jar`)
  writeFileSync(path, zip(compiled))
  return path
}

/** Returns the jar entries of a platform's executable, which Executable.java unpacks. */
export function executableEntries({ platform, executable, licences }: JarExecutable): ZipEntry[] {
  const content = readFileSync(executable)
  const folder = `samsa/bin/${platform}`
  return [
    { name: `${folder}/${commandName(platform)}`, content },
    { name: `${folder}/sha256`, content: createHash('sha256').update(content).digest('hex') },
    ...licences.map(({ name, content }) => ({ name: `META-INF/${name}`, content })),
  ]
}

/** Builds a platform's self-contained jar, with the classes and the executable, and returns its path. */
export function makeJar(options: JarOptions & JarExecutable): string {
  const { version, platform, out, compiled } = options
  const path = join(out, `${ARTIFACTS.java}-${version}-${platform}.jar`)
  writeFileSync(path, zip([...compiled, ...executableEntries(options)]))
  return path
}
