// The browser's system time is virtual, so everything that runs on it can be paused and slowed down.
import type { Timer } from '../../time/clock.ts'
import type * as Node from '../../time/machine-time.ts'
import { Timeline } from './timeline.ts'

const startMs = Date.now()
/** Browsers delay nested timers by 4 ms, but not messages. */
const { port1, port2 } = new MessageChannel()
let isPosted = false
let delayed: ReturnType<typeof globalThis.setTimeout> | undefined

function wake(delayMs: number): void {
  if (isPosted) return
  globalThis.clearTimeout(delayed)
  isPosted = delayMs === 0
  if (isPosted) port2.postMessage(0)
  else delayed = globalThis.setTimeout(() => timeline.run(), delayMs)
}

export const timeline = new Timeline({ nowMs: () => performance.now(), wake })

port1.addEventListener('message', () => {
  isPosted = false
  timeline.run()
})
port1.start()
wake(0)

class VirtualTimer implements Node.TimerHandle {
  timer!: Timer

  /** Has no effect, because no timer keeps a page open. */
  unref(): this {
    return this
  }
}

/** As in Node, the minimum delay is 1 ms. */
const after = (delayMs: number, callback: () => void): Timer =>
  timeline.clock.after(Math.max(1, Math.ceil(delayMs) || 0), callback)

export const setTimeout: typeof Node.setTimeout = (callback, delayMs) => {
  const handle = new VirtualTimer()
  handle.timer = after(delayMs, callback)
  return handle
}

export const setInterval: typeof Node.setInterval = (callback, delayMs) => {
  const handle = new VirtualTimer()
  const repeat = (): void => {
    handle.timer = after(delayMs, repeat)
    callback()
  }
  handle.timer = after(delayMs, repeat)
  return handle
}

export const clearTimeout: typeof Node.clearTimeout = (handle) => {
  if (handle instanceof VirtualTimer) handle.timer.cancel()
}

export const clearInterval: typeof Node.clearInterval = clearTimeout
export const setImmediate: typeof Node.setImmediate = (task) => timeline.enqueue(task)
export const queueMicrotask: typeof Node.queueMicrotask = (task) => globalThis.queueMicrotask(task)
/** A browser has only the microtask queue. */
export const nextTick = queueMicrotask
export const monotonicMs: typeof Node.monotonicMs = () => timeline.clock.now()
export const wallClockMs: typeof Node.wallClockMs = () => startMs + timeline.clock.now()
