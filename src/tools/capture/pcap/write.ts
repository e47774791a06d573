import { SIZE_BYTES } from '../../../protocol/big-endian.ts'
import type { CapturedConnection, Exchange, Frame } from '../exchange.ts'
import { addressBytes, type Endpoint, packetOf } from './packet-builder.ts'
import { PcapngWriter } from './pcapng-writer.ts'

/** Wireshark decodes traffic on this port as Kafka. */
const KAFKA_PORT = 9092
/** An IP packet holds at most 64 KiB. */
const MAX_PAYLOAD_BYTES = 65_000
const FIRST_PRIVATE_PORT = 49_152
const LAST_PORT = 0xffff

interface TimedFrame {
  readonly atMs: number
  readonly connection: CapturedConnection
  readonly isRequest: boolean
  /** Undefined for the end of the connection. */
  readonly frame: Frame | undefined
  /** False for non-Kafka data, which has no size prefix. */
  readonly isSized: boolean
  readonly comment: string | undefined
}

/**
 * Writes exchanges as synthesized TCP packets in a pcapng file for Wireshark. Traffic that used TLS appears
 * as plaintext.
 */
export function pcapngOf(exchanges: readonly Exchange[]): Buffer {
  const writer = new PcapngWriter('samsa')
  const ends = new SyntheticEndpoints()
  const frames = exchanges.flatMap(partsOf).sort((a, b) => a.atMs - b.atMs)
  for (const { connection, isRequest, ...each } of frames) {
    const { client, broker, note } = ends.of(connection)
    const comment = [note, each.comment].filter(Boolean).join('; ')
    write(writer, isRequest ? [client, broker] : [broker, client], { ...each, comment })
  }
  return writer.file
}

function partsOf({
  connection,
  content,
  request,
  response,
  atMs,
  ...rest
}: Exchange): TimedFrame[] {
  const { durationMs = 0, refusal } = rest
  const isSized = content !== 'unknown' || refusal === undefined
  const closed = refusal === undefined ? undefined : `the connection was closed: ${refusal}`
  const requestFrame = {
    atMs,
    connection,
    isRequest: true,
    frame: request,
    isSized,
    comment: closed,
  }
  if (rest.outcome === 'closed' && response === undefined) {
    const closedMs = Math.max(atMs, rest.closedMs ?? atMs)
    const end = { atMs: closedMs, isRequest: false, frame: undefined, comment: undefined }
    return [requestFrame, { ...requestFrame, ...end }]
  }
  if (response === undefined) return [requestFrame]
  const respondedMs = atMs + durationMs
  const responseFrame = {
    atMs: respondedMs,
    connection,
    isRequest: false,
    frame: response,
    isSized: true,
  }
  return [requestFrame, { ...responseFrame, comment: undefined }]
}

function write(
  writer: PcapngWriter,
  [from, to]: readonly [Endpoint, Endpoint],
  { atMs, frame, isSized, comment }: Pick<TimedFrame, 'atMs' | 'frame' | 'isSized' | 'comment'>,
): void {
  if (frame === undefined) {
    const packet = packetOf(from, to, Buffer.alloc(0), 0)
    writer.packet(atMs, packet, packet.length, undefined)
    return
  }
  const size = Buffer.alloc(isSized ? SIZE_BYTES : 0)
  if (isSized) size.writeInt32BE(frame.length)
  const bytes = Buffer.concat([size, frame.bytes])
  const length = size.length + frame.length
  for (let at = 0; at < length; at += MAX_PAYLOAD_BYTES) {
    const payloadLength = Math.min(MAX_PAYLOAD_BYTES, length - at)
    const payload = bytes.subarray(at, at + payloadLength)
    const packet = packetOf(from, to, payload, payloadLength)
    const wholeLength = packet.length + payloadLength - payload.length
    writer.packet(atMs, packet, wholeLength, at === 0 && comment ? comment : undefined)
  }
}

interface SyntheticConnection {
  readonly client: Endpoint
  readonly broker: Endpoint
  /** A comment for the connection's first packet. */
  note: string | undefined
}

/** Synthesizes endpoints with the original addresses and Kafka's default port. */
class SyntheticEndpoints {
  readonly #known = new Map<string, SyntheticConnection>()
  readonly #taken = new Set<string>()

  of(connection: CapturedConnection): Readonly<SyntheticConnection> {
    const known = this.#known.get(connection.id)
    if (known !== undefined) return { ...known, note: undefined }
    const { clientAddress, clientPort, brokerAddress, brokerPort } = connection
    const addresses = [clientAddress, brokerAddress].map(addressBytes)
    const [from, to] = addresses as [Buffer, Buffer]
    const port = this.#freePort(`${clientAddress} ${brokerAddress}`, clientPort)
    const note = brokerPort === KAFKA_PORT ? undefined : `the broker's port is ${brokerPort}`
    const created = {
      client: { address: from, port, sequence: 1 },
      broker: { address: to, port: KAFKA_PORT, sequence: 1 },
      note,
    }
    this.#known.set(connection.id, created)
    return created
  }

  /** Keeps connections distinct when brokers share an address and their clients share a port number. */
  #freePort(addresses: string, wanted: number): number {
    let port = wanted === 0 ? FIRST_PRIVATE_PORT : wanted
    for (let tries = 0; tries < LAST_PORT && this.#taken.has(`${addresses} ${port}`); tries++) {
      port = port === LAST_PORT ? FIRST_PRIVATE_PORT : port + 1
    }
    this.#taken.add(`${addresses} ${port}`)
    return port
  }
}
