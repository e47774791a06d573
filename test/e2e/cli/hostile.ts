import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import type { Test } from 'tap'
import { ApiKey } from '../../../src/protocol/api-keys.js'
import { RequestHeader, requestHeaderVersion } from '../../../src/protocol/codec/headers.js'
import { encode } from '../../../src/protocol/codec/index.js'
import { Samsa } from '../../support/samsa-command.js'
import { temporaryDirectory } from '../../support/teardown.js'
import { until } from '../../support/until.js'
import { frame, WireClient } from '../../support/wire-client.js'

export const MEGABYTE = 1024 * 1024
const MAX_GROWTH_MB = 256
const MAX_MORE_FILES = 20
/** What an operator can still read. */
const MAX_LOGGED = 200
/** So long may an answer take while others do their worst, on a busy machine. */
const PATIENCE_MS = 20_000

/** The broker's memory, from the system. */
function residentMb(pid: number, what: 'VmRSS' | 'VmHWM'): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8')
  return Number(new RegExp(`${what}:\\s+(\\d+)`).exec(status)![1]) / 1024
}

/** A connection that says what it likes, and doesn't mind what becomes of it. */
export async function hostile(port: number): Promise<Socket> {
  const socket = connect(port, '127.0.0.1')
  socket.on('error', () => {})
  socket.resume()
  await Promise.race([once(socket, 'connect'), once(socket, 'close')])
  return socket
}

/** The next bytes may be written, or nobody will read them. */
export const drained = (socket: Socket): Promise<void> =>
  new Promise((resolve) => {
    const goOn = (): void => {
      socket.off('drain', goOn)
      socket.off('close', goOn)
      resolve()
    }
    socket.once('drain', goOn)
    socket.once('close', goOn)
  })

/** A well-behaved client that asks again and again, on one connection, until it is told to stop. */
function neighbour(port: number) {
  const client = new WireClient('127.0.0.1', port)
  const latenciesMs: number[] = []
  let isStopped = false
  const run = async (): Promise<string> => {
    while (!isStopped) {
      const askedMs = performance.now()
      const topics = { topics: null, allowAutoTopicCreation: false }
      const response = await client.send(
        ApiKey.Metadata,
        9,
        {
          ...topics,
          includeClusterAuthorizedOperations: false,
          includeTopicAuthorizedOperations: false,
        },
        { timeoutMs: PATIENCE_MS },
      )
      if (response.kind !== 'response') return response.kind
      latenciesMs.push(performance.now() - askedMs)
      await new Promise((resolve) => setTimeout(resolve, 5))
    }
    return 'content'
  }
  const ended = run()
  return {
    latenciesMs,
    /** How it fared; some of its requests came after the worst. */
    async stop(): Promise<string> {
      const before = latenciesMs.length
      const more = until(() => latenciesMs.length > before + 2, 'two more answers', PATIENCE_MS)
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
 * Starts a broker, lets the test do its worst, and looks at it again.
 *
 * @param args of the command, for what isn't in it by itself
 */
export async function survive(
  t: Test,
  attack: (port: number) => Promise<void>,
  args: readonly string[] = [],
): Promise<void> {
  const broker = new Samsa(t, temporaryDirectory(t), ['--memory', '--port', '0', ...args])
  const { port } = await broker.ready()
  const isLinux = existsSync('/proc/self/status')
  const idleMb = isLinux ? residentMb(broker.pid, 'VmRSS') : 0
  const idleFiles = isLinux ? openFiles(broker.pid) : 0
  const other = neighbour(port)
  await attack(port)
  t.equal(await other.stop(), 'content', 'another client notices nothing')
  const [half, most] = [0.5, 0.99].map((share) => percentile(other.latenciesMs, share))
  t.comment(`its answers took ${half} ms, 99 of 100 less than ${most} ms`)
  if (isLinux) {
    const growthMb = residentMb(broker.pid, 'VmHWM') - idleMb
    t.ok(growthMb < MAX_GROWTH_MB, `memory grew by ${growthMb.toFixed(0)} MB at most`)
    const isTidy = () => openFiles(broker.pid) < idleFiles + MAX_MORE_FILES
    await until(isTidy, 'its sockets to be closed', PATIENCE_MS)
  }
  t.equal(await broker.kill('SIGTERM'), 143, 'it lives, and stops cleanly')
  t.ok(broker.logged.length < MAX_LOGGED, `it has logged ${broker.logged.length} lines`)
  const errors = broker.logged.filter(({ level }) => Number(level) >= 50)
  t.strictSame(errors, [], 'and takes nothing of it for a fault of its own')
}
