import type { Server } from 'node:net'
import { RUNTIME } from '../process/runtime.js'

/** The address family of the hosts that a broker binds by default. */
const FAMILIES: ReadonlyMap<string, 4 | 6> = new Map([
  ['127.0.0.1', 4],
  ['0.0.0.0', 4],
  ['::1', 6],
  ['::', 6],
])
/** libuv's `UV_TCP_IPV6ONLY`. */
const IPV6_ONLY = 1

type Listen = (
  host: string,
  port: number,
  family: number,
  backlog: undefined,
  descriptor: undefined,
  flags: number,
) => void

/**
 * Binds a loopback or wildcard address with the undocumented method that `listen` calls after its lookup. That
 * lookup loads `node:dns` and `node:cluster`, and compiles a pattern for IPv6 addresses, which takes over 10 ms.
 *
 * @returns false if the caller must use `listen`
 */
export function listenWithoutLookup(
  server: Server & { _listen2?: Listen },
  host: string,
  port: number,
  ipv6Only: boolean,
): boolean {
  const family = FAMILIES.get(host)
  const isValidPort = port === (port & 0xffff)
  // Node's permission model checks `listen`.
  if (family === undefined || !isValidPort || RUNTIME !== 'Node' || 'permission' in process)
    return false
  if (server._listen2?.length !== 6) return false
  server._listen2(
    host,
    port,
    family,
    undefined,
    undefined,
    ipv6Only && family === 6 ? IPV6_ONLY : 0,
  )
  return true
}
