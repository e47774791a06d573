import { globalThis as nodeGlobal } from '../process/node-global.ts'
import { clearTimeout, setTimeout } from './machine-time.ts'

/** A real tick precedes every timer. Fake timers that advance by themselves run it within about 20 ms. */
const TICK_TIMEOUT_MS = 1000

/**
 * Checks that `process.nextTick` works, on which Node's servers depend. Jest replaces only its own copy of `process`.
 * @throws Error
 */
export function requireTicks(): Promise<void> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => {
      reject(
        new Error(
          "Cannot start a broker: fake timers have replaced process.nextTick, which Node's servers need. With Sinon, pass toNotFake: ['nextTick', 'queueMicrotask'] to useFakeTimers",
        ),
      )
    }, TICK_TIMEOUT_MS)
    nodeGlobal.process.nextTick(() => {
      clearTimeout(timer)
      resolve()
    })
  })
}
