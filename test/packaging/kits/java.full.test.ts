// @tools npm jdk maven gradle
// @weight 2
// @timeout 1800

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { containing } from '../../support/assert-match.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { reportIn, surefireReports } from '../examples/example.ts'
import { junitTests, type ReportedTest } from '../examples/report.ts'
import { released } from '../release/built.ts'
import { cloneOf, documented, projectWith, shell, tryShell, VERSION } from './project.ts'

const HERE = `${process.platform}-${process.arch}`
const OTHER = 'win32-x64'

const pom = readFileSync('examples/java-junit/pom.xml', 'utf8')
const project = projectWith(t, {
  '.gitignore': '*.jar\n',
  'pom.xml': pom.replace('</project>', `${await documented('java', '<repositories>')}</project>`),
  'settings.gradle.kts': 'rootProject.name = "shop"\n',
  'build.gradle.kts': `plugins { java }
repositories { mavenCentral() }
${await documented('java', 'testImplementation')}
dependencies {
  testImplementation("org.junit.jupiter:junit-jupiter:5.14.4")
  testRuntimeOnly("org.junit.platform:junit-platform-launcher")
}
val spring = configurations.create("spring")
dependencies { spring("samsa:samsa-spring-kafka:${VERSION}") }
println(spring.files.map { it.name })
tasks.test { useJUnitPlatform() }
`,
  'src/test/java/ShopTest.java': `import samsa.Samsa;

class ShopTest {
  @org.junit.jupiter.api.extension.RegisterExtension final Samsa samsa = Samsa.isolated();

  @org.junit.jupiter.api.Test
  void order() {
    samsa.produce("orders", "tea");
    samsa.waitForMessages("orders", 1);
  }
}
`,
})
await released('executable')
const out = temporaryDirectory(t)
const options = `--platform ${HERE} --platform ${OTHER} --out '${out}'`
await shell('.', `node scripts/release.mjs maven-zip ${options}`)
await shell(project, `mkdir third_party && cd third_party && jar xf '${out}'/samsa-maven-*.zip`)
const clone = await cloneOf(t, project)
// The user's local repository may have the jar of npm run kit.
const local = temporaryDirectory(t)
const mvn = `mvn -q -B --strict-checksums -Dmaven.repo.local='${local}' test`
const failures = (tests: readonly ReportedTest[]) => tests.map(({ failure }) => failure)

t.test('the clone has every file of the repository', async (t) => {
  t.match(await tryShell(clone, `diff -r third_party/maven '${out}/maven'`), { code: 0 })
})

t.test("Maven downloads only its platform's executable", async (t) => {
  await shell(clone, mvn)
  t.strictSame(failures(surefireReports(clone)), [undefined])
  t.strictSame(readdirSync(join(local, 'samsa')), [`samsa-executable-${HERE}`, 'samsa-junit'])
})

t.test(
  'on a platform that the repository lacks, the PATH needs a current executable',
  async (t) => {
    const script = `${mvn} -DargLine=-Dos.arch=riscv64`
    t.match(await tryShell(clone, script), {
      code: 1,
      stdout: /executable for \w+-riscv64\. Run .*\.m2/,
    })
    const bin = projectWith(t, { samsa: '#!/bin/sh\necho 0.4.9\n' })
    const older = await tryShell(clone, `chmod +x '${bin}/samsa'; PATH='${bin}':$PATH ${script}`)
    const message = `version ${VERSION}, but samsa has the older version 0.4.9`
    t.match(older, { code: 1, stdout: containing(message) })
  },
)

t.test("a module finds the parent POM's repository", async (t) => {
  const url = await documented('java', 'multiModuleProjectDirectory')
  const parent = '<groupId>shop</groupId><artifactId>parent</artifactId><version>1</version>'
  const root = projectWith(t, {
    '.mvn/jvm.config': '',
    'pom.xml': `<project><modelVersion>4.0.0</modelVersion>${parent}<packaging>pom</packaging>
      <repositories><repository><id>samsa</id>${url}</repository></repositories></project>`,
    'orders/pom.xml': pom.replace('</project>', `<parent>${parent}</parent></project>`),
  })
  await shell(
    root,
    `ln -s '${clone}/third_party' .; cp -r '${clone}/src' orders; rm -r '${local}/samsa'`,
  )
  await shell(join(root, 'orders'), mvn)
  t.strictSame(failures(surefireReports(join(root, 'orders'))), [undefined])
})

t.test('Gradle uses the same coordinates', async (t) => {
  const env = { PATH: `${process.env.SAMSA_TEST_GRADLE}:${process.env.PATH}` }
  const jvm = "-Dorg.gradle.jvmargs='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'"
  const output = await shell(clone, `gradle --no-daemon ${jvm} test`, env)
  const report = reportIn('build/test-results/test/TEST-ShopTest.xml', junitTests)
  t.strictSame(failures(report(clone)), [undefined])
  for (const name of ['spring-kafka', 'junit', `executable-${HERE}`, `executable-${OTHER}`]) {
    t.match(output, containing(`samsa-${name}-${VERSION}.jar`))
  }
})
