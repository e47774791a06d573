// Runs its arguments as samsa exec does, with a clock that stops before the time for a cleanup has passed.
// It prints a dot for each timer that has fired.

import { runInForeground } from '../../../src/env/process/foreground-command.ts'
import { CLEANUP_MS } from '../../../src/env/process/leftover-processes.ts'
import { exitProcess } from '../../../src/env/process/signals.ts'
import { type Clock, systemClock } from '../../../src/env/time/clock.ts'

let endMs = Number.POSITIVE_INFINITY
process.once('SIGINT', () => {
  endMs = systemClock.monotonicMs() + CLEANUP_MS / 2
})
const clock: Clock = Object.assign(Object.create(systemClock), {
  monotonicMs: () => Math.min(systemClock.monotonicMs(), endMs),
  after: (delayMs: number, callback: () => void) =>
    systemClock.after(delayMs, () => {
      callback()
      process.stdout.write('.')
    }),
})
const options = { environment: {}, clock, stopRequested: undefined }
exitProcess((await runInForeground(process.argv.slice(2), options)).status)
