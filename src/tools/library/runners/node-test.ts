import { printWarning } from '../../../env/logger.ts'
import type { Brokers } from '../fixture/fixture.ts'
import { Fixtures, type RunnerExports, throwAll } from '../fixture/fixtures.ts'
import { NO_BROKER } from '../fixture/handle.ts'
import type { FixtureOptions } from '../fixture/options.ts'

interface Context {
  readonly fullName: string
}

interface TestContext extends Context {
  readonly passed: boolean
  readonly error: { readonly cause?: unknown } | null
  readonly signal: AbortSignal
  diagnostic(message: string): void
  after(hook: () => Promise<void>): void
}

/** The parts of `node:test` that samsa uses. */
export interface NodeTest {
  before(hook: () => Promise<void>): void
  after(hook: () => Promise<void>): void
  beforeEach(hook: (test: TestContext) => Promise<void>): void
  afterEach(hook: (test: TestContext) => Promise<void>): void
  getTestContext(): Context | undefined
}

interface Socket {
  on(event: 'connectionAttemptFailed', listener: (ip: string, port: number) => void): void
}

/** The function of `node:diagnostics_channel`. */
export type Subscribe = <Message>(channel: string, listener: (message: Message) => void) => void

const isIn = (outer: Context, inner: Context): boolean =>
  inner.fullName.startsWith(`${outer.fullName} > `)

/** Returns the exports of `samsa/node-test`. This runner has no default timeout, and hides a configured one. */
export function connectNodeTest(
  onStart: (brokers: Brokers) => void,
  runner: NodeTest,
  subscribe: Subscribe,
): RunnerExports {
  const fixtures: Fixtures<TestContext> = new Fixtures({
    onStart,
    callingTest: () => ownerOf(runner.getTestContext(), fixtures),
  })
  const ended = new WeakSet<TestContext>()

  /** Closes the brokers of finished tests. The runner skips a test's remaining hooks after one has failed. */
  async function closeFinished(): Promise<void> {
    for (const test of fixtures.running.keys()) {
      if (test.signal.aborted) await fixtures.close(test, false)
    }
  }

  async function begin(test: TestContext): Promise<void> {
    await closeFinished()
    if (ownerOf(test, fixtures) === undefined) await fixtures.begin(test)
  }

  async function endBody(test: TestContext): Promise<void> {
    const running = fixtures.running.get(test)
    if (running === undefined || ended.has(test)) return
    ended.add(test)
    // This hook follows the user's `afterEach` and `t.after` hooks.
    test.after(async () => {
      const { report, errors } = await fixtures.close(test, !test.passed)
      if (report !== undefined) addReport(test, report)
      throwAll(errors)
    })
    await running.endBody(!test.passed)
  }

  // The `afterEach` hooks of an inner suite run first, so each suite needs this one ahead of its own.
  subscribe<{ type: string }>('tracing:node.test:start', ({ type }) => {
    if (type === 'suite') runner.afterEach(endBody)
  })

  // The runner does not show the failure of a `before` hook to other hooks.
  const refused = countRefusedConnections(subscribe, fixtures.address.bootstrapServers)

  function useBroker(options?: FixtureOptions): object {
    const { handle, beforeAll, afterAll } = fixtures.add(options)
    const block = runner.getTestContext()
    // It is undefined once a test has begun.
    let refusedAtStart: number | undefined
    runner.before(() => {
      refusedAtStart = refused.count
      return beforeAll((test) => block === undefined || isIn(block, test))
    })
    runner.beforeEach((test) => {
      refusedAtStart = undefined
      return begin(test)
    })
    runner.afterEach(endBody)
    runner.after(async () => {
      const wasRefused = refusedAtStart !== undefined && refused.count > refusedAtStart
      if (wasRefused && options?.reset === undefined) printWarning(NO_BROKER)
      await closeFinished()
      await afterAll()
    })
    return handle
  }

  return { bootstrapServers: fixtures.address.bootstrapServers, useBroker }
}

/** Returns the running test whose brokers a test or a subtest uses. */
function ownerOf(
  context: Context | undefined,
  { running }: Fixtures<TestContext>,
): TestContext | undefined {
  if (context === undefined) return undefined
  const tests = [...running.keys()]
  return tests.find((test) => test === context) ?? tests.find((test) => isIn(test, context))
}

/** Counts the attempts of this process to connect to an address at which no broker runs. */
function countRefusedConnections(
  subscribe: Subscribe,
  address: string,
): { readonly count: number } {
  const refused = { count: 0 }
  subscribe<{ socket: Socket }>('net.client.socket', ({ socket }) => {
    socket.on('connectionAttemptFailed', (ip, port) => {
      if (`${ip}:${port}` === address) refused.count++
    })
  })
  return refused
}

/** Appends the report to the test's error, which the summary of the failures prints. A timeout has no such error. */
function addReport(test: TestContext, report: string): void {
  const text = `samsa's report:\n${report}`
  const error = test.error?.cause
  if (Error.isError(error) && !Object.isFrozen(error)) error.stack = `${error.stack}\n\n${text}`
  else test.diagnostic(text)
}
