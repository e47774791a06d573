import type { NetworkAddress } from '../../../env/net/network.ts'
import type { Packet } from './packets.ts'

/** A TCP segment. */
export interface Segment {
  readonly from: NetworkAddress
  readonly to: NetworkAddress
  readonly atMs: number
  /** The sequence number of the first byte, modulo 2^32. SYN counts as one byte. */
  readonly sequence: number
  /** The acknowledgement number; undefined without the ACK flag. */
  readonly acknowledged: number | undefined
  readonly isSyn: boolean
  /** FIN or RST. */
  readonly isEnd: boolean
  /** The captured payload. */
  readonly payload: Buffer
  /** The number of further payload bytes that were not captured. */
  readonly missing: number
}

/** Finds the offset of the IP header, by link type. Returns -1 for non-IP packets. */
const LINKS: Readonly<Record<number, (bytes: Buffer) => number>> = {
  // BSD loopback, in either byte order.
  0: () => 4,
  108: () => 4,
  1: ethernet,
  // Raw IP, whose number differs between systems.
  12: () => 0,
  14: () => 0,
  101: () => 0,
  228: () => 0,
  229: () => 0,
  // Linux cooked capture (the `any` interface), versions 1 and 2.
  113: (bytes) => tagged(bytes, 14),
  276: (bytes) => (isIp(uint16(bytes, 0)) ? 20 : -1),
}
const ETHER_TYPE_AT = 12
const IPV4 = 0x0800
const IPV6 = 0x86dd
const VLAN_TAGS: ReadonlySet<number> = new Set([0x8100, 0x88a8, 0x9100])
const TCP = 6
/** IPv6 extension headers that give their length in units of 8 bytes. */
const EXTENSIONS: ReadonlySet<number> = new Set([0, 43, 60, 135])
const Flag = { FIN: 1, SYN: 2, RST: 4, ACK: 16 } as const

/** @returns undefined if the packet is not TCP or its headers are truncated */
export function segmentOf(packet: Packet): Segment | undefined {
  const begin = LINKS[packet.linkType]?.(packet.bytes) ?? -1
  if (begin < 0 || begin >= packet.bytes.length) return undefined
  const bytes = packet.bytes.subarray(begin)
  const datagram = (bytes[0]! >> 4 === 6 ? ipv6 : ipv4)(bytes, packet.length - begin)
  if (datagram === undefined) return undefined
  const { headerLength, totalLength, addresses } = datagram
  const tcp = bytes.subarray(headerLength, Math.min(totalLength, bytes.length))
  if (tcp.length < 20) return undefined
  const flags = tcp[13]!
  const payloadAt = (tcp[12]! >> 4) * 4
  const payload = tcp.subarray(payloadAt)
  const [from, to] = addresses
  return {
    from: { host: from, port: uint16(tcp, 0) },
    to: { host: to, port: uint16(tcp, 2) },
    atMs: packet.atMs,
    sequence: tcp.readUInt32BE(4),
    acknowledged: flags & Flag.ACK ? tcp.readUInt32BE(8) : undefined,
    isSyn: (flags & Flag.SYN) !== 0,
    isEnd: (flags & (Flag.FIN | Flag.RST)) !== 0,
    payload,
    missing: Math.max(0, totalLength - headerLength - payloadAt - payload.length),
  }
}

interface Datagram {
  readonly headerLength: number
  readonly totalLength: number
  readonly addresses: readonly [string, string]
}

function ipv4(bytes: Buffer, available: number): Datagram | undefined {
  if (bytes.length < 20 || bytes[0]! >> 4 !== 4 || bytes[9] !== TCP) return undefined
  // Ignore IP fragments, which TCP avoids.
  if ((uint16(bytes, 6) & 0x3fff) !== 0) return undefined
  return {
    headerLength: (bytes[0]! & 0x0f) * 4,
    // The length is 0 with TCP segmentation offload.
    totalLength: uint16(bytes, 2) || available,
    addresses: [bytes.subarray(12, 16).join('.'), bytes.subarray(16, 20).join('.')],
  }
}

function ipv6(bytes: Buffer, available: number): Datagram | undefined {
  if (bytes.length < 40) return undefined
  let next = bytes[6]!
  let headerLength = 40
  while (EXTENSIONS.has(next) && headerLength + 8 <= bytes.length) {
    next = bytes[headerLength]!
    headerLength += 8 * (bytes[headerLength + 1]! + 1)
  }
  if (next !== TCP) return undefined
  const payloadLength = uint16(bytes, 4)
  return {
    headerLength,
    totalLength: payloadLength === 0 ? available : 40 + payloadLength,
    addresses: [address(bytes.subarray(8, 24)), address(bytes.subarray(24, 40))],
  }
}

const address = (bytes: Buffer): string =>
  new URL(`http://[${bytes.toString('hex').match(/..../g)!.join(':')}]`).hostname.slice(1, -1)

function ethernet(bytes: Buffer): number {
  return tagged(bytes, ETHER_TYPE_AT)
}

/** @param at the offset of the EtherType, or of the first VLAN tag */
function tagged(bytes: Buffer, at: number): number {
  let typeAt = at
  while (VLAN_TAGS.has(uint16(bytes, typeAt))) typeAt += 4
  return isIp(uint16(bytes, typeAt)) ? typeAt + 2 : -1
}

const isIp = (type: number): boolean => type === IPV4 || type === IPV6

const uint16 = (bytes: Buffer, at: number): number =>
  at + 2 > bytes.length ? 0 : bytes.readUInt16BE(at)
