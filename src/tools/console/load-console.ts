import { yieldToEventLoop } from '../../env/time/scheduler.ts'
import type { ConsoleLoader } from '../embedded/control/context.ts'

/** Imports the console lazily, so that starting a broker does not load it. */
export const loadConsole: ConsoleLoader = async () => {
  // In a bundle, an import does not yield, and the steps around this one are also long.
  await yieldToEventLoop()
  const { localConsole } = await import('./local-console.ts')
  await yieldToEventLoop()
  return localConsole
}
