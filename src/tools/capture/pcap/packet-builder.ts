const TCP = 6
const TTL = 64
const TCP_HEADER_BYTES = 20
const TCP_HEADER_WORDS = 5
const WINDOW = 0xffff
const Flag = { FIN: 1, PUSH: 8, ACK: 16 } as const

/** One endpoint of a synthesized TCP connection. */
export interface Endpoint {
  /** The IP address: 4 bytes on both ends, or 16 on both. */
  readonly address: Buffer
  readonly port: number
  /** The sequence number of the next byte that it sends. */
  sequence: number
}

/**
 * Builds a packet with IP and TCP headers, and advances `sequence` by the untruncated length. A packet without
 * data closes the connection.
 */
export function packetOf(from: Endpoint, to: Endpoint, payload: Buffer, length: number): Buffer {
  const tcp = Buffer.alloc(TCP_HEADER_BYTES + payload.length)
  tcp.writeUInt16BE(from.port, 0)
  tcp.writeUInt16BE(to.port, 2)
  tcp.writeUInt32BE(from.sequence, 4)
  tcp.writeUInt32BE(to.sequence, 8)
  tcp[12] = TCP_HEADER_WORDS << 4
  tcp[13] = (length === 0 ? Flag.FIN : Flag.PUSH) | Flag.ACK
  tcp.writeUInt16BE(WINDOW, 14)
  payload.copy(tcp, TCP_HEADER_BYTES)
  const tcpLength = TCP_HEADER_BYTES + length
  const addresses = Buffer.concat([from.address, to.address])
  const pseudo = Buffer.alloc(4)
  pseudo.writeUInt16BE(TCP, 0)
  pseudo.writeUInt16BE(tcpLength, 2)
  // The checksum of a truncated packet cannot be computed.
  if (payload.length === length) tcp.writeUInt16BE(checksum(addresses, pseudo, tcp), 16)
  from.sequence = (from.sequence + length) >>> 0
  const ip = from.address.length === 4 ? ipv4(addresses, tcpLength) : ipv6(addresses, tcpLength)
  return Buffer.concat([ip, tcp])
}

function ipv4(addresses: Buffer, length: number): Buffer {
  const header = Buffer.alloc(20)
  header[0] = 0x45
  header.writeUInt16BE(header.length + length, 2)
  header[8] = TTL
  header[9] = TCP
  addresses.copy(header, 12)
  header.writeUInt16BE(checksum(header), 10)
  return header
}

function ipv6(addresses: Buffer, length: number): Buffer {
  const header = Buffer.alloc(40)
  header[0] = 0x60
  header.writeUInt16BE(length, 4)
  header[6] = TCP
  header[7] = TTL
  addresses.copy(header, 8)
  return header
}

/** Computes the Internet checksum (RFC 1071). All pieces but the last must have an even length. */
function checksum(...pieces: readonly Buffer[]): number {
  let sum = 0
  for (const piece of pieces) {
    for (let at = 0; at < piece.length; at += 2) {
      sum += (piece[at]! << 8) | (piece[at + 1] ?? 0)
    }
  }
  while (sum > 0xffff) sum = (sum % 0x10000) + Math.floor(sum / 0x10000)
  return ~sum & 0xffff
}

/** Parses an IP address. An IPv4-mapped IPv6 address yields 4 bytes. */
export function addressBytes(text: string): Buffer {
  const v4 = /(?:^|:)(\d+\.\d+\.\d+\.\d+)$/.exec(text)?.[1]
  if (v4 !== undefined) return Buffer.from(v4.split('.').map(Number))
  const [begin = '', end] = text.split('%')[0]!.split('::')
  const groups = (part: string) =>
    part === '' ? [] : part.split(':').map((each) => parseInt(each, 16))
  const [first, last] = [groups(begin), groups(end ?? '')]
  const zeros = Array<number>(Math.max(0, 8 - first.length - last.length)).fill(0)
  const bytes = Buffer.alloc(16)
  for (const [i, group] of [...first, ...zeros, ...last].entries())
    bytes.writeUInt16BE(group, 2 * i)
  return bytes
}
