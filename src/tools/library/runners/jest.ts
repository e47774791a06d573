import type { Brokers } from '../fixture/fixture.ts'
import {
  Fixtures,
  HOOK_TIMEOUT_MS,
  RUNNER_DEFAULT_TIMEOUT_MS,
  type RunnerExports,
  TEST_TIMEOUT_MS,
} from '../fixture/fixtures.ts'
import { NO_BROKER } from '../fixture/handle.ts'
import type { FixtureOptions } from '../fixture/options.ts'

interface Hook {
  readonly type: string
}

interface Block {
  readonly parent?: Block
  readonly hooks: Hook[]
}

interface Test {
  readonly parent: Block
  readonly errors: unknown[]
  readonly timeout?: number
}

interface Event {
  readonly name: string
  readonly test?: Test
  readonly hook?: Hook
}

interface State {
  testTimeout: number
  readonly currentDescribeBlock: Block
  readonly rootDescribeBlock: Block
}

type AddHook = (hook: () => Promise<void>, timeoutMs: number) => void

/** The parts of the package `@jest/globals` that samsa uses. */
export interface Jest {
  readonly beforeAll: AddHook
  readonly afterAll: AddHook
  readonly afterEach: AddHook
  readonly expect: { getState(): { readonly currentTestIdentity?: () => Test | undefined } }
}

/** The package `jest-circus`. Unlike a hook, its events show a test's result. */
export interface Circus {
  addEventHandler?(handler: (event: Event, state: State) => unknown): void
}

/** Starts and closes the brokers of a file's tests at the events of jest-circus. */
class JestEvents {
  /** The block to which the latest hook was added. */
  currentBlock!: Block
  #hasFailedSetUp = false
  /** The hook of {@link afterEach}, which moves behind all others. */
  #lastHook: Hook | undefined
  readonly #fixtures: Fixtures<Test>

  constructor(fixtures: Fixtures<Test>) {
    this.#fixtures = fixtures
  }

  /** Must be synchronous for the events that have no test. */
  handle({ name, test, hook }: Event, state: State): Promise<void> | void {
    const running = test && this.#fixtures.running.get(test)
    switch (name) {
      case 'add_hook':
        this.currentBlock = state.currentDescribeBlock
        // The first one is that of `connectJest`.
        this.#lastHook ??= this.currentBlock.hooks.pop()
        return
      case 'run_start':
        state.rootDescribeBlock.hooks.push(this.#lastHook!)
        if (state.testTimeout === RUNNER_DEFAULT_TIMEOUT_MS) state.testTimeout = TEST_TIMEOUT_MS
        return
      case 'hook_failure':
        this.#hasFailedSetUp ||= hook?.type === 'beforeAll'
        return hook?.type === 'beforeEach' ? running?.endBody(true) : undefined
      case 'test_started':
        return this.#begin(test!)
      case 'test_fn_start':
        return running?.startTimeout(test!.timeout || state.testTimeout)
      case 'test_fn_success':
      case 'test_fn_failure':
        return running?.endBody(test!.errors.length > 0)
      case 'test_done':
        // Jest runs no hooks for a concurrent test.
        return this.#close(test!)
      case 'teardown':
        return this.#fixtures.address.release()
    }
  }

  /** Cleans up within a hook, because Jest refuses `require` outside one. */
  async afterEach(): Promise<void> {
    for (const test of this.#fixtures.running.keys()) await this.#close(test)
  }

  async #begin(test: Test): Promise<void> {
    if (test.errors.length === 0) {
      await this.#fixtures.begin(test).catch((error: unknown) => test.errors.push(error))
    } else if (this.#hasFailedSetUp && this.#fixtures.lacksBrokerInSetUp(test)) {
      addReport(test, NO_BROKER)
    }
  }

  async #close(test: Test): Promise<void> {
    const { report, errors } = await this.#fixtures.close(test, test.errors.length > 0)
    if (report !== undefined) addReport(test, report)
    test.errors.push(...errors)
  }
}

/**
 * Returns the exports of `samsa/jest`.
 * @param load returns Jest's modules, which do not yet work in the files of `setupFiles`
 */
export function connectJest(
  onStart: (brokers: Brokers) => void,
  load: () => { readonly jest: Jest; readonly circus: Circus },
): RunnerExports {
  let jest: Jest | undefined
  const fixtures = new Fixtures<Test>({
    onStart,
    callingTest: () => jest?.expect.getState().currentTestIdentity?.(),
  })
  const events = new JestEvents(fixtures)

  function subscribe(): Jest {
    const { jest, circus } = load()
    if (circus.addEventHandler === undefined)
      throw new Error('samsa/jest requires Jest 30 or later')
    circus.addEventHandler((event, state) => events.handle(event, state))
    jest.afterEach(() => events.afterEach(), HOOK_TIMEOUT_MS)
    return jest
  }

  function useBroker(options?: FixtureOptions): object {
    const { handle, beforeAll, afterAll } = fixtures.add(options)
    jest ??= subscribe()
    jest.afterAll(afterAll, HOOK_TIMEOUT_MS)
    const block = events.currentBlock
    jest.beforeAll(() => beforeAll((test) => isIn(block, test)), HOOK_TIMEOUT_MS)
    return handle
  }

  return { bootstrapServers: fixtures.address.bootstrapServers, useBroker }
}

function isIn(block: Block, { parent }: Block | Test): boolean {
  return parent !== undefined && (parent === block || isIn(block, parent))
}

/** Jest rewrites the message of some errors, so the report is an error of its own. */
function addReport({ errors }: Test, report: string): void {
  const text = `samsa's report:\n${report}`
  errors.push(Object.assign(new Error(text), { stack: text }))
}
