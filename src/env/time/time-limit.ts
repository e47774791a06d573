import { type Context, createContext, Script } from 'node:vm'

/** Bounds the elapsed time on a machine so busy that no attempt gets enough CPU time. */
const MAX_ATTEMPTS = 3
/** The share of a time limit that the process must have spent running, for a timeout to count. */
const MIN_CPU_SHARE = 0.25

let runner: { readonly script: Script; readonly context: Context } | undefined

/**
 * Runs synchronous work that cannot yield, such as a regular expression, and interrupts it after a time limit.
 * An interruption skips its `catch` and `finally` blocks. Each call starts a watchdog thread.
 *
 * @param work runs again if the process was paused, and must then discard the state that it was changing
 * @returns false if the work timed out
 */
export function finishesWithin(timeoutMs: number, work: (isRetry: boolean) => void): boolean {
  const start = process.cpuUsage()
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
    if (runWithWatchdog(timeoutMs, () => work(attempt > 0))) return true
    const { user, system } = process.cpuUsage(start)
    if ((user + system) / 1000 >= MIN_CPU_SHARE * timeoutMs) break
  }
  return false
}

function runWithWatchdog(timeoutMs: number, work: () => void): boolean {
  runner ??= { script: new Script('work()'), context: createContext({}) }
  const { script, context } = runner
  let isFinished = false
  context.work = () => {
    work()
    isFinished = true
  }
  try {
    script.runInContext(context, { timeout: Math.ceil(timeoutMs), displayErrors: false })
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error
  } finally {
    context.work = undefined
  }
  return isFinished
}
