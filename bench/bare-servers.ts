import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync } from 'node:fs'
import type { CompressionType } from '../src/protocol/records/index.js'
import { type Contender, ENVIRONMENT } from './brokers.js'
import { endWithUs } from './children.js'
import { WITH_PROBE } from './longest-turn.js'

export const BARE_NAME = 'bare Node server'
export const CHECKING_NAME = 'one that checks'

export interface BareServer extends Contender {
  /** Has it decompress batches from now on, and compress those anew that have another compression. */
  readonly compressAs: (type: CompressionType) => void
  readonly process: ChildProcess
}

async function startBare(
  script: string,
  directory: string,
  execArgv: string[] = [],
  args: string[] = [],
): Promise<BareServer> {
  mkdirSync(directory)
  const startedMs = performance.now()
  const path = new URL(script, import.meta.url).pathname
  const child = endWithUs(fork(path, [directory, ...args], { env: ENVIRONMENT, execArgv }))
  const [port] = (await once(child, 'message')) as [number]
  const startMs = performance.now() - startedMs
  const stop = async () => {
    const ended = once(child, 'exit')
    child.kill()
    await ended
  }
  const compressAs = (type: CompressionType) => void child.send(type)
  return { name: BARE_NAME, startMs, port, pid: child.pid!, stop, compressAs, process: child }
}

/** A server that only does what producing can't avoid. */
export const startBareServer = (directory: string) => startBare('bare-server.js', directory)
/** The same, which can be asked for its longest turn. */
export const startProbedBareServer = (directory: string) =>
  startBare('bare-server.js', directory, WITH_PROBE)
/** The same, which also does to each request what the protocol asks of a broker. */
export const startCheckingServer = async (directory: string): Promise<BareServer> => ({
  ...(await startBare('bare-server.js', directory, [], ['checks'])),
  name: CHECKING_NAME,
})
/** The same for fetching, with logs that can be produced to. */
export const startBareLog = (directory: string) => startBare('bare-log.js', directory)
