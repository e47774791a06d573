// Writes a Maven repository that can be served as files. Versions and platforms that it already has are kept.
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ARTIFACTS, type CompiledKits, executableEntries, type JarExecutable } from './java.ts'
import { platformOf, platforms } from './platforms.ts'
import { version } from './version.ts'
import { type ZipEntry, zip } from './zip.ts'

const executableArtifact = (platform: string) => `samsa-executable-${platform}`
const coordinates = (artifact: string) =>
  `<groupId>samsa</groupId><artifactId>${artifact}</artifactId><version>${version}</version>`

function writeWithChecksums(path: string, content: string | Uint8Array): void {
  writeFileSync(path, content)
  for (const algorithm of ['sha1', 'sha256']) {
    writeFileSync(`${path}.${algorithm}`, createHash(algorithm).update(content).digest('hex'))
  }
}

function writeArtifact(
  repository: string,
  artifact: string,
  pom: string,
  entries: readonly ZipEntry[],
): void {
  const folder = join(repository, 'samsa', artifact)
  mkdirSync(join(folder, version), { recursive: true })
  const path = join(folder, version, `${artifact}-${version}`)
  writeWithChecksums(`${path}.jar`, zip(entries))
  writeWithChecksums(`${path}.pom`, pom)
  const versions = readdirSync(folder).filter((name) => /^\d/.test(name))
  const metadata = `<metadata>
  <groupId>samsa</groupId>
  <artifactId>${artifact}</artifactId>
  <versioning>
    <versions>${versions.map((each) => `<version>${each}</version>`).join('')}</versions>
  </versioning>
</metadata>
`
  writeWithChecksums(join(folder, 'maven-metadata.xml'), metadata)
}

/** Adds the artifact that contains a platform's executable. */
export function addMavenExecutable(
  repository: string,
  { platform, executable, licences }: JarExecutable,
): void {
  const artifact = executableArtifact(platform)
  const pom = `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  ${coordinates(artifact)}
  <licenses><license><name>Apache-2.0</name></license></licenses>
</project>
`
  writeArtifact(repository, artifact, pom, executableEntries({ platform, executable, licences }))
}

function profile(id: string, activation: string, names: readonly string[]): string {
  const dependencies = names.map(
    (name) =>
      `<dependency>${coordinates(executableArtifact(name))}<scope>runtime</scope></dependency>`,
  )
  return `    <profile>
      <id>${id}</id>
      <activation>${activation}</activation>
      <dependencies>
        ${dependencies.join('\n        ')}
      </dependencies>
    </profile>
`
}

/** Maven selects its platform's profile. Gradle ignores `<os>`, so it gets the default one, with all executables. */
function executableProfiles(repository: string): string {
  const names = Object.keys(platforms).filter((name) =>
    existsSync(join(repository, 'samsa', executableArtifact(name), version)),
  )
  const profiles = names.map((name) => profile(name, `<os>${platformOf(name).maven}</os>`, [name]))
  profiles.push(profile('all-platforms', '<activeByDefault>true</activeByDefault>', names))
  return `  <profiles>\n${profiles.join('')}  </profiles>\n`
}

function pomOf(entries: readonly ZipEntry[]): string {
  const pom = entries.find(({ name }) => name.endsWith('/pom.xml'))
  if (pom === undefined) throw new Error("The kit's jar has no pom.xml")
  return pom.content.toString()
}

/** Adds the kits, given as jar entries. They depend on the executables that the repository already has. */
export function addMavenKits(repository: string, { java, spring }: CompiledKits): void {
  const pom = pomOf(java).replace('</project>', `${executableProfiles(repository)}</project>`)
  writeArtifact(repository, ARTIFACTS.java, pom, java)
  writeArtifact(repository, ARTIFACTS.spring, pomOf(spring), spring)
  // In a git repository, converted line ends would invalidate the checksums, and many projects ignore jars.
  writeFileSync(join(repository, 'samsa/.gitattributes'), '* -text\n')
  writeFileSync(join(repository, 'samsa/.gitignore'), '!*.jar\n')
}

/** Returns the repository's files as archive entries in the folder `maven`. */
export function mavenFiles(repository: string): ZipEntry[] {
  return readdirSync(repository, { recursive: true, encoding: 'utf8' })
    .filter((path) => statSync(join(repository, path)).isFile())
    .sort()
    .map((path) => ({
      name: `maven/${path.replaceAll('\\', '/')}`,
      content: readFileSync(join(repository, path)),
    }))
}
