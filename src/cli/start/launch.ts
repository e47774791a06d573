import { NodeDisk } from '../../env/disk/node-disk.js'
import { startDetached } from '../../env/process/child-processes.js'
import { randomUuid, systemRandom } from '../../env/random.js'
import { pause, systemClock } from '../../env/time/clock.js'
import {
  BACKGROUND_VARIABLE,
  BackgroundBroker,
  type BackgroundState,
} from '../discovery/background-broker.js'
import { createStateDirectory } from '../discovery/state-directory.js'
import type { Environment } from '../parsing/environment.js'
import { printWarning } from '../terminal/terminal.js'

const POLL_MS = 10
/** A log line about a seed. It often asks for an action, so the user must see it without `samsa logs`. */
const SEED_WARNING = / WARN: (.*) \{(?:"node":\d+,)?"seed":true\}$/gm

/**
 * Starts a background broker and resolves when it is ready.
 *
 * @param args its command line, without `--background`
 * @throws Error with the broker's own message if it fails to start
 */
export async function launch(
  args: readonly string[],
  environment: Environment,
): Promise<BackgroundState> {
  const disk = new NodeDisk()
  const directory = createStateDirectory(disk, randomUuid(systemRandom), environment)
  const broker = new BackgroundBroker(disk, directory)
  const child = startDetached(args, broker.logFile, { [BACKGROUND_VARIABLE]: directory })
  const readLog = (): string => disk.readFile(broker.logFile)?.toString('utf8') ?? ''
  for (;;) {
    const { state } = broker
    if (state !== undefined) {
      await removeCrashed(disk, environment, state)
      child.release()
      for (const [, warning] of readLog().matchAll(SEED_WARNING)) printWarning(warning!)
      return state
    }
    if (child.exitCode !== undefined) {
      const log = readLog()
      broker.remove()
      throw new Error(
        /^samsa: (.*)$/m.exec(log)?.[1] ?? (log.trim() || 'the broker exited during startup'),
      )
    }
    await pause(systemClock, POLL_MS)
  }
}

/** Removes the state of crashed brokers that used the same address. */
async function removeCrashed(
  disk: NodeDisk,
  environment: Environment,
  { pid, addresses }: BackgroundState,
) {
  for (const each of BackgroundBroker.all(disk, environment)) {
    const { state } = each
    if (state?.addresses !== addresses || state.pid === pid) continue
    if (!(await each.isRunning())) each.remove()
  }
}
