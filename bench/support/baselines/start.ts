import { type ChildProcess, fork, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync } from 'node:fs'
import { encodeResponseFrame } from '../../../src/protocol/codec/headers.ts'
import type { CompressionType } from '../../../src/protocol/records/index.ts'
import { MetadataResponse } from '../../../src/protocol/schema/metadata.ts'
import { freePort } from '../../../test/support/ports.ts'
import { type Contender, contender, ENVIRONMENT, terminate } from '../brokers.ts'
import { killOnExit } from '../children.ts'
import { baselinePorts } from '../load/load.ts'
import { METADATA_VERSION } from '../load/requests.ts'
import { WITH_PROBE } from '../longest-pause.ts'

const BARE_NAME = 'bare Node server'

/** Whether the contender is a baseline server, which has no topic management. */
export const isBare = ({ name }: Contender): boolean => name === BARE_NAME

export interface BareServer extends Contender {
  /** Makes the server decompress batches and recompress those of another type. */
  readonly compressAs: (type: CompressionType) => void
  readonly process: ChildProcess
}

async function startBare(
  script: string,
  directory: string,
  execArgv: string[] = [],
): Promise<BareServer> {
  mkdirSync(directory)
  const startedMs = performance.now()
  const path = new URL(script, import.meta.url).pathname
  const child = killOnExit(fork(path, [directory], { env: ENVIRONMENT, execArgv }))
  const [port] = (await once(child, 'message')) as [number]
  const startMs = performance.now() - startedMs
  baselinePorts.add(port)
  child.once('exit', () => baselinePorts.delete(port))
  const stop = () => terminate(child)
  const compressAs = (type: CompressionType) => void child.send(type)
  return { name: BARE_NAME, startMs, port, pid: child.pid!, stop, compressAs, process: child }
}

/** Starts the Produce baseline. */
export const startBareServer = (directory: string) => startBare('bare-server.js', directory)
/** Starts the Produce baseline with the event-loop probe. */
export const startProbedBareServer = (directory: string) =>
  startBare('bare-server.js', directory, WITH_PROBE)
/** Starts the Fetch baseline. */
export const startBareLog = (directory: string) => startBare('bare-log.js', directory)

/** Starts the startup baseline, which only responds to Metadata and is timed like a broker. */
export async function startBareListener(): Promise<Contender> {
  const port = await freePort()
  const body = { brokers: [{ nodeId: 1, host: 'localhost', port }], topics: [] }
  const response = Buffer.concat(encodeResponseFrame(MetadataResponse, METADATA_VERSION, 1, body))
  const args = ['bench/support/baselines/bare-listener.cjs', String(port), response.toString('hex')]
  const startedNs = process.hrtime.bigint()
  const child = spawn(process.execPath, args, { stdio: 'ignore', env: ENVIRONMENT })
  return contender(BARE_NAME, startedNs, child, port, () => terminate(child))
}
