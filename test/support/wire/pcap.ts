import { type Endpoint, packetOf } from '../../../src/tools/capture/pcap/packet-builder.ts'
import { PcapngWriter } from '../../../src/tools/capture/pcap/pcapng-writer.ts'

/** Bytes that one side of a connection sends in one packet. */
export interface Segment {
  /** A unique number for the connection. */
  readonly connection: number
  readonly isRequest: boolean
  readonly bytes: Buffer
}

/** The combined size of the IP and TCP headers. */
export const PACKET_HEADER = 40

const BROKER_PORT = 9092
const FIRST_CLIENT_PORT = 10_000
const LOCALHOST = Buffer.from([127, 0, 0, 1])

/** Builds a capture with one packet per segment. */
export function pcapngOf(segments: readonly Segment[]): Buffer {
  const writer = new PcapngWriter('samsa')
  const connections = new Map<number, readonly [client: Endpoint, broker: Endpoint]>()
  for (const [index, { connection, isRequest, bytes }] of segments.entries()) {
    const ends = connections.get(connection) ?? [
      { address: LOCALHOST, port: FIRST_CLIENT_PORT + connection, sequence: 1 },
      { address: LOCALHOST, port: BROKER_PORT, sequence: 1 },
    ]
    connections.set(connection, ends)
    const [client, broker] = ends
    const [from, to] = isRequest ? [client, broker] : [broker, client]
    const packet = packetOf(from, to, bytes, bytes.length)
    writer.packet(index, packet, packet.length)
  }
  return writer.file
}
