import { nextTick, setImmediate } from '../time/machine-time.ts'

/**
 * Fails the current test from its clean-up, without hiding an error that the test has thrown.
 *
 * A rejection would replace that error in a `finally` block. After `await using`, both would become a SuppressedError,
 * of which Vitest and Jest print neither.
 *
 * @throws the error, outside of a test of node:test, Vitest or Jest
 */
export async function failTest(error: unknown): Promise<void> {
  const rethrow = (): never => {
    throw error
  }
  const { VITEST, JEST_WORKER_ID } = process.env
  if (VITEST !== undefined || JEST_WORKER_ID !== undefined) {
    // Both report an uncaught exception in addition to the test's error, if the test is still running.
    nextTick(rethrow)
    return new Promise<void>((resolve) => setImmediate(resolve))
  }
  // Bun and Deno lack this function.
  const context = process.getBuiltinModule('node:test')?.getTestContext?.()
  // A hook has the context of its suite or file, and its error hides none.
  if (context === undefined || !('after' in context) || context.name === '<root>') throw error
  if (context.signal.aborted) throw error
  // An uncaught exception would end the test before its own error arrives.
  context.after(rethrow)
}
