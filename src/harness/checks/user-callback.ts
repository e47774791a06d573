import { nextTick } from '../../env/time/machine-time.js'

/**
 * Wraps a user's callback, so that its exceptions do not affect the broker. Each is thrown again as an uncaught
 * exception, with which test runners fail the test.
 *
 * This applies to journal listeners, the logger's methods and `onFailure`. The API's other callbacks, `match` and
 * `onTrial`, run outside requests, and their exceptions reject the call that received them.
 */
export function isolateCallback<Args extends readonly unknown[]>(
  callback: (...args: Args) => void,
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

  void rethrowErrors()
  return (...args) => {
    try {
      callback(...args)
    } catch (error) {
      errors.push(error)
      wake()
    }
  }
}
