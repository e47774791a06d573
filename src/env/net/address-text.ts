import type { NetworkAddress } from './network.ts'

export const MAX_PORT = 65_535
const ADDRESS = /^(?:\[([0-9a-fA-F:.]+)\]|([^\s:[\]/]+)):(\d{1,5})$/

/** Formats `host:port`, with an IPv6 address in brackets. */
export function addressText({ host, port }: NetworkAddress): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
}

/** @throws TypeError if the text is not `host:port` */
export function parseAddress(text: string): NetworkAddress {
  const [, ipv6, host, digits] = ADDRESS.exec(text) ?? []
  const port = Number(digits)
  if (!(port >= 1 && port <= MAX_PORT)) {
    throw new TypeError(`address ${text}: expected host:port`)
  }
  return { host: ipv6 ?? host!, port }
}
