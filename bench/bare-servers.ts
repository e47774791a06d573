import { type ChildProcess, fork, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync } from 'node:fs'
import { encodeResponseFrame } from '../src/protocol/codec/headers.js'
import type { CompressionType } from '../src/protocol/records/index.js'
import { MetadataResponse } from '../src/protocol/schema/metadata.js'
import { freePort } from '../test/support/ports.js'
import { type Contender, contender, ENVIRONMENT, terminate } from './brokers.js'
import { endWithUs } from './children.js'
import { METADATA_VERSION } from './load/requests.js'
import { WITH_PROBE } from './longest-turn.js'

const BARE_NAME = 'bare Node server'
const CHECKING_NAME = 'one that checks'

/** Whether it is one of these, which have no topics. */
export const isBare = ({ name }: Contender): boolean => name === BARE_NAME || name === CHECKING_NAME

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
  const stop = () => terminate(child)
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
/** The same for groups that read a topic of so many partitions. */
export const startBareGroups = (directory: string, partitions: number) =>
  startBare('bare-groups.js', directory, [], [String(partitions)])

/** A server that only answers Metadata, timed as brokers are. */
export async function startBareListener(): Promise<Contender> {
  const port = await freePort()
  const body = { brokers: [{ nodeId: 1, host: 'localhost', port }], topics: [] }
  const answer = Buffer.concat(encodeResponseFrame(MetadataResponse, METADATA_VERSION, 1, body))
  const args = ['bench/bare-listener.cjs', String(port), answer.toString('hex')]
  const startedNs = process.hrtime.bigint()
  const child = spawn(process.execPath, args, { stdio: 'ignore', env: ENVIRONMENT })
  return contender(BARE_NAME, startedNs, child, port, () => terminate(child))
}
