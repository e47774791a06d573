import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import type { Test } from '#tap'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { RequestHeader, requestHeaderVersion } from '../../../src/protocol/codec/headers.ts'
import { encode } from '../../../src/protocol/codec/index.ts'
import { Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { frame, WireClient } from '../../support/wire-client.ts'

export const MEGABYTE = 1024 * 1024
const MAX_GROWTH_MB = 256
/** Selects a young generation of 32 MB. The default can reach 128 MB, which is half of the limit. */
const NODE = [process.execPath, '--max-semi-space-size=16']
const MAX_MORE_FILES = 20
/** Maximum number of log lines. */
const MAX_LOGGED = 200
/** Response timeout under load on a busy machine. */
const TIMEOUT_MS = 20_000

/** The broker's memory, from the system. */
function residentMb(pid: number, what: 'VmRSS' | 'VmHWM'): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8')
  return Number(new RegExp(`${what}:\\s+(\\d+)`).exec(status)![1]) / 1024
}

/** Opens a socket that ignores responses and errors. */
export async function openRawSocket(port: number): Promise<Socket> {
  const socket = connect(port, '127.0.0.1')
  socket.on('error', () => {})
  socket.resume()
  await Promise.race([once(socket, 'connect'), once(socket, 'close')])
  return socket
}

/** Resolves when the socket drains or closes. */
export const waitForDrain = (socket: Socket): Promise<void> =>
  new Promise((resolve) => {
    const finish = (): void => {
      socket.off('drain', finish)
      socket.off('close', finish)
      resolve()
    }
    socket.once('drain', finish)
    socket.once('close', finish)
  })

/** Starts a well-behaved client that requests metadata until stopped. */
function startHealthyClient(port: number) {
  const client = new WireClient('127.0.0.1', port)
  const latenciesMs: number[] = []
  let isStopped = false
  const run = async (): Promise<string> => {
    while (!isStopped) {
      const sentMs = performance.now()
      const topics = { topics: null, allowAutoTopicCreation: false }
      const response = await client.send(
        ApiKey.Metadata,
        9,
        {
          ...topics,
          includeClusterAuthorizedOperations: false,
          includeTopicAuthorizedOperations: false,
        },
        { timeoutMs: TIMEOUT_MS },
      )
      if (response.kind !== 'response') return response.kind
      latenciesMs.push(performance.now() - sentMs)
      await new Promise((resolve) => setTimeout(resolve, 5))
    }
    return 'ok'
  }
  const ended = run()
  return {
    latenciesMs,
    /** Waits for a few more responses, stops, and returns the outcome. */
    async stop(): Promise<string> {
      const before = latenciesMs.length
      const more = until(() => latenciesMs.length > before + 2, 'two more responses', TIMEOUT_MS)
      await Promise.race([more.catch(String), ended])
      isStopped = true
      const result = await ended
      client.close()
      return result
    },
  }
}

export function withHeader(apiKey: number, version: number, body: Buffer): Buffer {
  const header = encode(RequestHeader, requestHeaderVersion(apiKey, version), {
    requestApiKey: apiKey,
    requestApiVersion: version,
    correlationId: 1,
    clientId: 'hostile',
  })
  return frame([...header, body])
}

export function sizeOnly(size: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(size)
  return bytes
}

const openFiles = (pid: number): number => readdirSync(`/proc/${pid}/fd`).length

function percentile(values: readonly number[], share: number): string {
  const sorted = [...values].sort((a, b) => a - b)
  return (sorted[Math.floor(sorted.length * share)] ?? 0).toFixed(1)
}

/**
 * Runs an attack on a new broker, then checks its responsiveness, memory, sockets and log.
 * @param args additional command-line arguments
 */
export async function assertSurvives(
  t: Test,
  attack: (port: number) => Promise<void>,
  args: readonly string[] = [],
): Promise<void> {
  const broker = new Samsa(t, temporaryDirectory(t), ['--memory', '--port', '0', ...args], {}, NODE)
  const { port } = await broker.ready()
  const isLinux = existsSync('/proc/self/status')
  const idleMb = isLinux ? residentMb(broker.pid, 'VmRSS') : 0
  const idleFiles = isLinux ? openFiles(broker.pid) : 0
  const other = startHealthyClient(port)
  await attack(port)
  t.equal(await other.stop(), 'ok', 'another client is unaffected')
  const [p50, p99] = [0.5, 0.99].map((share) => percentile(other.latenciesMs, share))
  t.comment(`latency: p50 ${p50} ms, p99 ${p99} ms`)
  if (isLinux) {
    const growthMb = residentMb(broker.pid, 'VmHWM') - idleMb
    t.ok(growthMb < MAX_GROWTH_MB, `memory grew by ${growthMb.toFixed(0)} MB at most`)
    const areSocketsClosed = () => openFiles(broker.pid) < idleFiles + MAX_MORE_FILES
    await until(areSocketsClosed, 'its sockets to be closed', TIMEOUT_MS)
  }
  t.equal(await broker.kill('SIGTERM'), 143, 'the broker stops cleanly')
  t.ok(broker.logged.length < MAX_LOGGED, `it has logged ${broker.logged.length} lines`)
  const errors = broker.logged.filter(({ level }) => Number(level) >= 50)
  t.strictSame(errors, [], 'the broker logs no errors')
}
