import { performance } from 'node:perf_hooks'
import timers from 'node:timers'
import { runInNewContext } from 'node:vm'
import { RUNTIME } from '../process/runtime.ts'

/*
 * The system time and timers, captured at load time. Fake timers in test runners replace them on
 * the global object and in these modules, but an in-process broker must keep running in real time.
 * If a captured timer is a fake itself, `useRealTimers` replaces it.
 */

/**
 * Returns a timer function, or its original if fake timers are already installed. Jest, Vitest and Sinon all use
 * `@sinonjs/fake-timers`, which stores the original of a fake `f` in `f.clock._f`.
 */
function real<Owner, Name extends keyof Owner & string>(owner: Owner, name: Name): Owner[Name] {
  const current = owner[name] as Owner[Name] & { clock?: Record<string, Owner[Name]> }
  return current.clock?.[`_${name}`] ?? current
}

export interface TimerHandle {
  /** Lets the process exit while the timer is pending. */
  unref(): this
}

// The types are the subset that the browser also implements.
type SetTimer = (callback: () => void, delayMs: number) => TimerHandle
type ClearTimer = (handle: TimerHandle | undefined) => void

export let setTimeout: SetTimer = real(timers, 'setTimeout')
export let clearTimeout = real(timers, 'clearTimeout') as ClearTimer
export let setInterval: SetTimer = real(timers, 'setInterval')
export let clearInterval = real(timers, 'clearInterval') as ClearTimer
export let setImmediate: (task: () => void) => void = real(timers, 'setImmediate')
export const nextTick = real(process, 'nextTick')
export const queueMicrotask = real(globalThis, 'queueMicrotask')

/** Returns whether a function creates a timer that Node's event loop knows. */
function isReal(set: (task: () => void, delayMs: number) => unknown, clear?: ClearTimer): boolean {
  const before = process.getActiveResourcesInfo().length
  const handle = set(() => {}, 1)
  const after = process.getActiveResourcesInfo().length
  clear?.(handle as TimerHandle)
  return after > before
}

const setTimeoutByInterval: SetTimer = (callback, delayMs) => {
  const handle = setInterval(() => {
    clearInterval(handle)
    callback()
  }, delayMs)
  return handle
}

/**
 * Replaces the captured timers that are fakes, such as those of node:test, which do not expose their originals.
 * @param needsTimeouts if false, a fake `setTimeout` causes only a warning
 * @returns a warning, if any
 * @throws Error if a timer that a broker needs is still a fake
 */
export function useRealTimers(needsTimeouts = true): string | undefined {
  // Other runtimes do not list their timers.
  if (RUNTIME !== 'Node') return undefined
  if (!isReal(setImmediate)) setImmediate = real(timers, 'setImmediate')
  if (!isReal(setInterval, clearInterval)) {
    setInterval = real(timers, 'setInterval')
    clearInterval = real(timers, 'clearInterval') as ClearTimer
  }
  if (!isReal(setTimeout, clearTimeout)) {
    setTimeout = setTimeoutByInterval
    clearTimeout = (handle) => clearInterval(handle)
  }
  if (!isReal(setImmediate)) throw new Error(`Cannot start a broker: ${stillFake('setImmediate')}`)
  if (isReal(setTimeout, clearTimeout)) return undefined
  if (needsTimeouts) throw new Error(`Cannot start a broker: ${stillFake('setTimeout')}`)
  return `Waits and requests that depend on a timeout can hang: ${stillFake('setTimeout')}`
}

const stillFake = (name: string): string =>
  `fake timers were active when samsa was loaded, and still replace ${name}. Load samsa before you enable them, or restore them before the start`

/** A new context has the real `Date`, whichever library has replaced this one. A proxy has no name in its source. */
const dateNow: () => number = /^function now\(\) \{\s+\[native code\]/.test(String(Date.now))
  ? Date.now
  : runInNewContext('Date.now')
/** Milliseconds since the Unix epoch. */
export const wallClockMs = (): number => dateNow()

/** A stub is a property of the instance. */
const performanceNow: () => number = Object.getPrototypeOf(performance).now ?? performance.now
/** Monotonic time in fractional milliseconds, from an arbitrary origin. */
export const monotonicMs: () => number = performanceNow.bind(performance)
