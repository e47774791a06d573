import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer } from 'node:net'

const HOST = '127.0.0.1'
/** Above the ports that system services usually use. */
const FIRST = 12_000
/** Each process starts in its own range of this size, so that processes do not pick the same port. */
const PORTS_PER_PROCESS = 128

/** Returns the first ephemeral port, which the system uses for `listen(0)` and outgoing connections. */
function firstEphemeralPort(): number {
  try {
    return Number(readFileSync('/proc/sys/net/ipv4/ip_local_port_range', 'utf8').split(/\s+/)[0])
  } catch {
    return 49_152 // The IANA default, used by macOS and Windows.
  }
}

const end = firstEphemeralPort()
const rangeCount = Math.floor((end - FIRST) / PORTS_PER_PROCESS)
let next = FIRST + (process.pid % Math.max(rangeCount, 1)) * PORTS_PER_PROCESS

/**
 * Returns a free port on 127.0.0.1, for servers whose port must be known before they start or must survive a
 * restart. Unlike a port from `listen(0)`, it is outside the ephemeral range, so the system does not assign
 * it to another socket.
 */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = rangeCount > 0 ? next++ : 0
    if (next === end) next = FIRST
    const server = createServer().listen(port, HOST)
    try {
      await once(server, 'listening')
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EADDRINUSE') continue
      throw error
    }
    const found = (server.address() as { port: number }).port
    await once(server.close(), 'close')
    return found
  }
}

/** Returns `count` distinct free ports. */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = []
  while (ports.length < count) ports.push(await freePort())
  return ports
}
