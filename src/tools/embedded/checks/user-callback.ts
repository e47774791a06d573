import { nextTick } from '../../../env/time/machine-time.ts'
import { isPromise } from '../../../util/is-promise.ts'

/**
 * Wraps a user's callback, so that its exceptions do not affect the broker. Each is thrown again as an uncaught
 * exception, with which test runners fail the test.
 *
 * This applies to journal listeners, the logger's methods and `onFailure`. The API's other callbacks, `match` and
 * `onTrial`, run outside requests, and their exceptions reject the call that received them.
 */
export function isolateCallback<Args extends readonly unknown[]>(
  callback: (...args: Args) => unknown,
): (...args: Args) => void {
  const errors: unknown[] = []
  let wake = (): void => {}

  // This loop retains the current async context, by which node:test and tap find the test.
  async function rethrowErrors(): Promise<never> {
    for (;;) {
      await new Promise<void>((resolve) => {
        wake = resolve
      })
      for (const error of errors.splice(0)) {
        nextTick(() => {
          throw error
        })
      }
    }
  }

  function report(error: unknown): void {
    errors.push(error)
    wake()
  }

  void rethrowErrors()
  return (...args) => {
    try {
      const result = callback(...args)
      // Some test runners ignore an unhandled rejection.
      if (isPromise(result)) result.then(undefined, report)
    } catch (error) {
      report(error)
    }
  }
}
