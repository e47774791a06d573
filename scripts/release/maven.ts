// Writes a Maven repository that can be served as files. Versions and platforms that it already has are kept.
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ARTIFACTS, executableEntries } from './java.ts'
import { platforms } from './platforms.ts'
import { version } from './version.ts'
import { zip } from './zip.ts'

const executableArtifact = (platform) => `samsa-executable-${platform}`
const coordinates = (artifact) =>
  `<groupId>samsa</groupId><artifactId>${artifact}</artifactId><version>${version}</version>`

function writeWithChecksums(path, content) {
  writeFileSync(path, content)
  for (const algorithm of ['sha1', 'sha256']) {
    writeFileSync(`${path}.${algorithm}`, createHash(algorithm).update(content).digest('hex'))
  }
}

function writeArtifact(repository, artifact, pom, entries) {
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
export function addMavenExecutable(repository, { platform, executable, licences }) {
  const artifact = executableArtifact(platform)
  const pom = `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  ${coordinates(artifact)}
  <licenses><license><name>Apache-2.0</name></license></licenses>
</project>
`
  writeArtifact(repository, artifact, pom, executableEntries({ platform, executable, licences }))
}

function profile(id, activation, names) {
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
function executableProfiles(repository) {
  const names = Object.keys(platforms).filter((name) =>
    existsSync(join(repository, 'samsa', executableArtifact(name), version)),
  )
  const profiles = names.map((name) => profile(name, `<os>${platforms[name].maven}</os>`, [name]))
  profiles.push(profile('all-platforms', '<activeByDefault>true</activeByDefault>', names))
  return `  <profiles>\n${profiles.join('')}  </profiles>\n`
}

/** Adds the kits, given as jar entries. They depend on the executables that the repository already has. */
export function addMavenKits(repository, { java, spring }) {
  const pomOf = (entries) =>
    entries.find(({ name }) => name.endsWith('/pom.xml')).content.toString()
  const pom = pomOf(java).replace('</project>', `${executableProfiles(repository)}</project>`)
  writeArtifact(repository, ARTIFACTS.java, pom, java)
  writeArtifact(repository, ARTIFACTS.spring, pomOf(spring), spring)
  // In a git repository, converted line ends would invalidate the checksums, and many projects ignore jars.
  writeFileSync(join(repository, 'samsa/.gitattributes'), '* -text\n')
  writeFileSync(join(repository, 'samsa/.gitignore'), '!*.jar\n')
}

/** Returns the repository's files as archive entries in the folder `maven`. */
export function mavenFiles(repository) {
  return readdirSync(repository, { recursive: true, encoding: 'utf8' })
    .filter((path) => statSync(join(repository, path)).isFile())
    .sort()
    .map((path) => ({
      name: `maven/${path.replaceAll('\\', '/')}`,
      content: readFileSync(join(repository, path)),
    }))
}
