import { clearTimeout, setTimeout } from './machine-time.ts'

/** Calls `task` once: when the returned function is called, or after the delay. The timer lets the process exit. */
export function callWithin(delayMs: number, task: () => void): () => void {
  let isCalled = false
  const call = (): void => {
    if (isCalled) return
    isCalled = true
    clearTimeout(timer)
    task()
  }
  const timer = setTimeout(call, delayMs).unref()
  return call
}
