import { printWarning } from '../../../env/logger.ts'
import type { Brokers } from '../fixture/fixture.ts'
import {
  Fixtures,
  HOOK_TIMEOUT_MS,
  RUNNER_DEFAULT_TIMEOUT_MS,
  type RunnerExports,
  TEST_TIMEOUT_MS,
  throwAll,
} from '../fixture/fixtures.ts'
import { NO_BROKER } from '../fixture/handle.ts'
import type { FixtureOptions } from '../fixture/options.ts'

interface Task {
  readonly suite?: Suite
  readonly file: Suite
  readonly result?: {
    readonly state: string
    readonly pending?: boolean
    readonly errors?: { name?: string; message: string }[]
  }
}

interface Suite extends Task {
  readonly tasks: readonly (Suite | Test)[]
}

interface Test extends Task {
  readonly timeout: number
  readonly retry?: number | { readonly condition?: unknown }
}

type EachHook = (context: { readonly task: Test }) => unknown
type SuiteHook = (context: object, suite: Suite) => Promise<void>

/** The parts of the package `vitest` that samsa uses. */
export interface Vitest {
  beforeAll(hook: SuiteHook, timeoutMs: number): void
  afterAll(hook: SuiteHook, timeoutMs: number): void
  aroundEach?(
    hook: (runTest: () => Promise<void>, context: { task: Test }) => Promise<void>,
    timeoutMs: number,
  ): void
  readonly vi: { setConfig(config: { testTimeout: number }): void }
  readonly TestRunner: {
    getCurrentSuite(): { task(name: string, options: object): Test; readonly tasks: unknown[] }
    getSuiteHooks(suite: Suite): Record<'beforeEach' | 'afterEach', EachHook[]>
  }
}

/** An `AsyncLocalStorage`, which tells concurrent tests apart. */
export interface TestStorage {
  run(test: Test, body: () => Promise<void>): Promise<void>
  getStore(): Test | undefined
}

const hasFailed = ({ result }: Task): boolean => result?.state === 'fail'

/** Returns the exports of `samsa/vitest`. */
export function connectVitest(
  onStart: (brokers: Brokers) => void,
  vitest: Vitest,
  storage: TestStorage,
): RunnerExports {
  const { aroundEach } = vitest
  if (aroundEach === undefined) throw new Error('samsa/vitest requires Vitest 4.1 or later')
  const fixtures = new Fixtures({ onStart, callingTest: () => storage.getStore() })
  const hookedSuites = new WeakSet<Suite>()

  async function aroundTest(runTest: () => Promise<void>, test: Test): Promise<void> {
    // The hook of an outer `useBroker` has started all brokers.
    if (fixtures.running.has(test)) return runTest()
    const suite = test.suite ?? test.file
    if (!hookedSuites.has(suite)) surroundBodies(vitest, suite, fixtures)
    hookedSuites.add(suite)
    try {
      await fixtures.begin(test)
      await runTest()
    } finally {
      const { report, errors } = await fixtures.close(test, hasFailed(test))
      if (report !== undefined) addReport(test, report)
      const isSkipped = test.result?.pending || test.result?.state === 'skip'
      if (!isSkipped) throwAll(errors)
    }
  }

  function useBroker(options?: FixtureOptions): object {
    const { handle, beforeAll, afterAll } = fixtures.add(options)
    raiseDefaultTimeout(vitest)
    // Vitest reads a hook's source, and requires a destructuring pattern as the context.
    // biome-ignore-start lint/correctness/noEmptyPattern: see above
    vitest.beforeAll(({}, suite) => beforeAll((test) => isIn(suite, test)), HOOK_TIMEOUT_MS)
    vitest.afterAll(({}, suite) => {
      if (options?.reset === undefined && hasFailedSetUp(suite)) printWarning(NO_BROKER)
      return afterAll()
    }, HOOK_TIMEOUT_MS)
    // biome-ignore-end lint/correctness/noEmptyPattern: see above
    aroundEach!(
      (runTest, { task }) => storage.run(task, () => aroundTest(runTest, task)),
      HOOK_TIMEOUT_MS,
    )
    return handle
  }

  return { bootstrapServers: fixtures.address.bootstrapServers, useBroker }
}

/** Vitest has no getter for its configuration, but a new task has the timeout. */
function raiseDefaultTimeout({ TestRunner, vi }: Vitest): void {
  const collector = TestRunner.getCurrentSuite()
  const { timeout } = collector.task('timeout', { skip: true })
  collector.tasks.pop()
  if (timeout === RUNNER_DEFAULT_TIMEOUT_MS) vi.setConfig({ testTimeout: TEST_TIMEOUT_MS })
}

/** Adds hooks that run directly before and after the body of each test of a suite. */
function surroundBodies({ TestRunner }: Vitest, suite: Suite, fixtures: Fixtures<Test>): void {
  const { beforeEach, afterEach } = TestRunner.getSuiteHooks(suite)
  const start: EachHook = ({ task }) => fixtures.running.get(task)?.startTimeout(task.timeout)
  const end: EachHook = ({ task }) => fixtures.running.get(task)?.endBody(hasFailed(task))
  beforeEach.push(start)
  // The setting `sequence.hooks` selects the end at which Vitest starts.
  afterEach.unshift(end)
  afterEach.push(end)
}

function addReport({ result, retry }: Test, report: string): void {
  const errors = result?.errors ?? []
  // A retry's condition is tested against the last error.
  if (typeof retry === 'object' && retry.condition) errors.at(-1)!.message += `\n\n${report}`
  else errors.push({ name: "samsa's report", message: `\n${report}` })
}

function isIn(suite: Suite, task: Task): boolean {
  return task.suite === undefined
    ? task.file === suite
    : task.suite === suite || isIn(suite, task.suite)
}

/** Tests whether a `beforeAll` hook has failed, so that the tests of its suite were skipped. */
function hasFailedSetUp(suite: Suite): boolean {
  const inner = suite.tasks.filter((task) => 'tasks' in task)
  const isSkipped = (task: Task): boolean => task.result?.state === 'skip'
  if (suite.result?.errors !== undefined && suite.tasks.every(isSkipped)) return true
  return inner.some(hasFailedSetUp)
}
