// A warning that a test has not asserted fails it. Otherwise, a new one would go unnoticed.
import type { Test } from 'tap'

/** The start of a warning that the library or a command writes to stderr itself. */
const PRINTED = /^(SamsaWarning|samsa: warning): /
/** The progress of a command in this process. It appears only if the machine is slow, so it is dropped. */
const PROGRESS =
  /^((checked|exported|generated|imported) \d+( of \d+)? records|copied .* of about )/
/** kafkajs 2.2 sets timers with negative delays. */
const KAFKAJS_TIMER = 'TimeoutNegativeWarning'
/** kafkajs 2.2 unreferences a closed socket at each failed request, and Node adds a listener for each call. */
const KAFKAJS_UNREF = /at Socket\.unref .*\n.*at Connection\.disconnect .*kafkajs/

interface Expectation {
  readonly pattern: RegExp
  readonly messages: string[]
}

const expectations = new Set<Expectation>()

/**
 * Asserts that a matching warning occurs, once or more, before the test ends. That includes the teardown handlers that
 * are added after this call.
 *
 * @returns the matching messages so far
 */
export function expectWarning(t: Pick<Test, 'teardown'>, pattern: RegExp): readonly string[] {
  const expectation: Expectation = { pattern, messages: [] }
  expectations.add(expectation)
  t.teardown(async () => {
    // Node delivers a process warning in the next tick.
    await new Promise((resolve) => process.nextTick(resolve))
    expectations.delete(expectation)
    if (expectation.messages.length === 0) throw new Error(`No warning matched ${pattern}`)
  })
  return expectation.messages
}

function innermostTest(t: Test): Test {
  // At the start of a test, its predecessor is still in the set.
  const subtest = [...t.activeSubtests].at(-1)
  return subtest === undefined ? t : innermostTest(subtest as Test)
}

export function failOnWarnings(root: Test): void {
  function onWarning(message: string, stack = ''): void {
    const matching = [...expectations].filter(({ pattern }) => pattern.test(message))
    for (const { messages } of matching) messages.push(message)
    if (matching.length > 0) return
    const test = innermostTest(root)
    const failure = `Unexpected warning (assert it with expectWarning): ${message}`
    // A test that is in its teardown takes no more assertions.
    const where = `the teardown of "${test.name}" in ${test.options.at?.fileName}`
    if (test.ended) root.fail(`${failure}, during ${where}`, { diagnostic: false })
    else test.fail(failure, { diagnostic: stack !== '', origin: stack })
  }

  // Node's own listener prints the warning.
  process.removeAllListeners('warning')
  process.on('warning', ({ name, message, stack }) => {
    if (name !== KAFKAJS_TIMER && !KAFKAJS_UNREF.test(stack ?? '')) onWarning(message, stack)
  })

  const { write } = process.stderr
  process.stderr.write = function (this: typeof process.stderr, chunk, ...rest: never[]) {
    const text = typeof chunk === 'string' ? chunk : ''
    if (PRINTED.test(text)) onWarning(text.replace(PRINTED, '').trimEnd())
    else if (!PROGRESS.test(text)) return write.call(this, chunk, ...rest)
    return true
  }
}
