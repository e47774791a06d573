// Runs the files of project/ with the packed package, under the latest release of each test runner.
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Test } from '#tap'
import { type Teardown, temporaryDirectory } from '../../support/teardown.ts'
import { installPackages, packedTarball, runWithoutTap } from '../examples/package.ts'

export type Runner = 'vitest' | 'jest' | 'node'

export const RUNNERS: readonly Runner[] = ['vitest', 'jest', 'node']

const COMMANDS: Record<Runner, (name: string) => string[]> = {
  vitest: (name) => [
    'node_modules/.bin/vitest',
    'run',
    '--reporter=json',
    '--outputFile=result.json',
    `${name}.vitest.mjs`,
  ],
  // NestJS consists of ES modules.
  jest: (name) => [
    '--experimental-vm-modules',
    'node_modules/.bin/jest',
    '--json',
    '--outputFile=result.json',
    `${name}.jest.cjs`,
  ],
  node: (name) => [
    '--test',
    '--test-reporter=./reporter.mjs',
    '--test-reporter-destination=result.json',
    `${name}.node.mjs`,
  ],
}

/** A clean-up that a fault blocks takes longer than this, in ms. */
const BLOCKED_MS = 20_000

interface Result {
  readonly title: string
  readonly status: string
  readonly failureMessages: readonly string[]
  readonly duration?: number
}

/** The result of each test by its name: a status, or the pattern of a failure's messages. */
export type Expected = Readonly<Record<string, 'passed' | 'skipped' | RegExp>>

export async function createProject(t: Teardown, packages: readonly string[]): Promise<string> {
  const folder = temporaryDirectory(t)
  cpSync('test/packaging/runners/project', folder, { recursive: true })
  writeFileSync(join(folder, 'package.json'), '{ "private": true }')
  const all = ['vitest', 'jest', 'kafkajs', ...packages]
  await installPackages(folder, ['--no-prefer-offline', ...all, await packedTarball()])
  return folder
}

/**
 * Runs one file, which must exit by itself, and compares its results.
 * @returns its standard error
 */
export async function expectResults(
  t: Test,
  project: string,
  runner: Runner,
  name: string,
  expected: Expected,
): Promise<string> {
  const resultFile = join(project, 'result.json')
  writeFileSync(resultFile, '{ "testResults": [] }')
  const { stdout, stderr } = await runWithoutTap(process.execPath, COMMANDS[runner](name), {
    cwd: project,
    timeoutMs: 150_000,
    env: { NO_COLOR: '1', KAFKA_SASL_PASSWORD: 'of another cluster' },
  })
  const json = readFileSync(resultFile, 'utf8')
  const results: Result[] = JSON.parse(json).testResults[0]?.assertionResults ?? []
  const titles = results.map(({ title }) => title)
  t.strictSame(titles.toSorted(), Object.keys(expected).sort(), 'all tests ran', { stdout, stderr })
  for (const { title, status, failureMessages, duration } of results) {
    const messages = failureMessages.join('\n')
    const wanted = expected[title]
    if (wanted instanceof RegExp) t.match(`${status}: ${messages}`, wanted, title)
    else t.equal(status, wanted, title, { messages })
    t.ok((duration ?? 0) < BLOCKED_MS, `${title} is not blocked`, { duration })
  }
  t.notMatch(stderr, /did not exit|prevents? .* from exiting/)
  return stderr
}
