// @tools npm jdk maven python go cargo
// @timeout 5400

// Runs the examples of the last release with the current package and kits. Only their dependency on samsa and their reporter change.
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { temporaryDirectory } from '../../support/teardown.ts'
import { commandEnvironment, reportIn, surefireReports, tryExample } from '../examples/example.ts'
import { installPackages, mustRun, packedTarball, runWithoutTap } from '../examples/package.ts'
import { goTests, jestTests, junitTests } from '../examples/report.ts'
import { released } from '../release/built.ts'
import { extract, RELEASES } from './releases.ts'

const timeoutMs = 900_000
const testsMin = 1
const xmlReport = reportIn('report.xml', junitTests)
const { version } = JSON.parse(readFileSync('package.json', 'utf8'))
const env = await commandEnvironment(t)
let javaKit: Promise<void> | undefined

function replaceInFile(path: string, pattern: RegExp, replacement: string): void {
  writeFileSync(path, readFileSync(path, 'utf8').replace(pattern, replacement))
}

async function testNode(t: Test, cwd: string): Promise<void> {
  replaceInFile(join(cwd, 'package.json'), /(?<="samsa": ")[^"]+/, `file:${await packedTarball()}`)
  await installPackages(cwd)
  const npmTest = (flags: string[], report = xmlReport) =>
    tryExample(t, cwd, { command: 'npm', args: ['test', '--', ...flags], report, testsMin })
  if (cwd.endsWith('explore-kafkajs')) return testExplore(t, cwd)
  if (cwd.endsWith('jest')) {
    return npmTest(['--json', '--outputFile=report.json'], reportIn('report.json', jestTests))
  }
  const reporter = ['--test-reporter=junit', '--test-reporter-destination=report.xml']
  if (cwd.endsWith('project-file')) {
    // Its script ends with a file name, after which Node accepts no options.
    replaceInFile(join(cwd, 'package.json'), /node --test/, `$& ${reporter.join(' ')}`)
    return npmTest([])
  }
  if (!cwd.endsWith('vitest')) return npmTest(reporter)
  await mustRun('npm', ['run', 'typecheck'], { cwd, timeoutMs })
  return npmTest(['--reporter=junit', '--outputFile=report.xml'])
}

async function testExplore(t: Test, cwd: string): Promise<void> {
  const { code, stdout, stderr } = await runWithoutTap('npm', ['run', 'explore'], {
    cwd,
    timeoutMs,
  })
  t.equal(code, 1, stderr)
  t.match(stdout, /samsa explore --replay kill-after:OffsetCommit:orders:1 /)
}

async function testPython(t: Test, cwd: string): Promise<void> {
  const command = join(cwd, '.venv/bin/python')
  await mustRun('python3', ['-m', 'venv', '.venv'], { cwd, timeoutMs })
  const packages = ['-r', 'requirements.txt', await released('python')]
  await mustRun(command, ['-m', 'pip', 'install', '-q', ...packages], { cwd, timeoutMs })
  const args = ['-m', 'pytest', '--junitxml=report.xml']
  await tryExample(t, cwd, { command, args, env, report: xmlReport, testsMin })
}

async function testJava(t: Test, cwd: string): Promise<void> {
  javaKit ??= mustRun(process.execPath, ['scripts/kit.mjs', 'java'], { timeoutMs })
  await javaKit
  const kitVersion = /(?<=<artifactId>samsa-[\w-]+<\/artifactId>\s*<version>)[^<]+/
  replaceInFile(join(cwd, 'pom.xml'), kitVersion, version)
  const args = ['-q', '-B', 'test']
  await tryExample(t, cwd, {
    command: 'mvn',
    args,
    env,
    report: surefireReports,
    testsMin,
  })
}

async function testGo(t: Test, cwd: string): Promise<void> {
  const installing = { env: { GOBIN: temporaryDirectory(t) }, timeoutMs }
  await mustRun(process.execPath, ['scripts/kit.mjs', 'go', '--project', cwd], installing)
  const args = ['-c', 'go test -json > report.json']
  const report = reportIn('report.json', goTests)
  await tryExample(t, cwd, { command: 'sh', args, env, report, testsMin })
}

async function testRust(t: Test, cwd: string): Promise<void> {
  const { code, stdout, stderr } = await runWithoutTap('samsa', ['exec', '--', 'cargo', 'test'], {
    cwd,
    env: { ...env, CARGO_TARGET_DIR: process.env.SAMSA_TEST_CARGO! },
    timeoutMs,
  })
  t.equal(code, 0, 'exit code', { stdout, stderr })
  t.match(stdout, /test result: ok\. [1-9]\d* passed/)
}

const RUNNERS = Object.entries({
  'package.json': testNode,
  'requirements.txt': testPython,
  'pom.xml': testJava,
  'go.mod': testGo,
  'Cargo.toml': testRust,
})

const folder = temporaryDirectory(t)
await extract(`${RELEASES.at(-1)}:examples`, folder)
for (const name of readdirSync(folder).filter((name) => name !== 'README.md')) {
  const cwd = join(folder, name)
  const [, runner] = RUNNERS.find(([file]) => existsSync(join(cwd, file)))!
  t.test(name, (t) => runner(t, cwd))
}
