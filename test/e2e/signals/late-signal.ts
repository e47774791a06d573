// Runs a command that interrupts its process group, and dispatches that signal only after the command's end.

import { runInForeground } from '../../../src/env/process/foreground-command.ts'
import { exitProcess } from '../../../src/env/process/signals.ts'
import { systemClock } from '../../../src/env/time/clock.ts'

const result = runInForeground(['sh', '-c', 'trap "exit 130" INT; kill -s INT 0'], {
  environment: {},
  clock: systemClock,
  stopRequested: undefined,
})
const dispatch = process.listeners('SIGINT')[0]!
process.on('SIGINT', () => {}).off('SIGINT', dispatch)
const { status } = await result
dispatch('SIGINT')
exitProcess(status)
