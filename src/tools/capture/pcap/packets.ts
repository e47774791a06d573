/** A captured packet. */
export interface Packet {
  /** The libpcap link-layer type: 1 is Ethernet. */
  readonly linkType: number
  /** Fractional ms since the Unix epoch. */
  readonly atMs: number
  readonly bytes: Buffer
  /** The original length. The captured bytes may be fewer. */
  readonly length: number
}

/** An invalid pcap or pcapng file. The message is shown to the user. */
export class CaptureFileError extends Error {
  constructor(message: string) {
    super(message)
    this.name = 'CaptureFileError'
  }
}

/** Upper bound for a block. IP packets have at most 64 KiB, but offloaded ones can be larger. */
const MAX_BLOCK_BYTES = 16 * 1024 * 1024
const SECTION_HEADER = 0x0a0d0d0a
const BYTE_ORDER = 0x1a2b3c4d
const PCAP_MICROS = 0xa1b2c3d4
const PCAP_NANOS = 0xa1b23c4d
const PCAP_HEADER = 24
const RECORD_HEADER = 16
/** A pcapng block starts with its type and length, and repeats the length at its end. */
const BLOCK_HEADER = 8
const BLOCK_FRAME = 12

const Block = { INTERFACE: 1, OLD_PACKET: 2, SIMPLE_PACKET: 3, PACKET: 6 } as const
const InterfaceOption = { END: 0, TIME_RESOLUTION: 9, TIME_OFFSET: 14 } as const
const MICROS = 1e6

/** Parses one record or block. @returns the number of bytes consumed; 0 if more input is needed */
type Take = (bytes: Buffer, onPacket: (packet: Packet) => void) => number

/** A streaming parser for pcap and pcapng, in either byte order. */
export class PacketReader {
  #rest = Buffer.alloc(0)
  #take: Take | undefined
  private readonly onPacket: (packet: Packet) => void

  constructor(onPacket: (packet: Packet) => void) {
    this.onPacket = onPacket
  }

  /** Whether the input so far ends at a packet boundary. */
  get isComplete(): boolean {
    return this.#take !== undefined && this.#rest.length === 0
  }

  /** @throws CaptureFileError */
  push(chunk: Buffer): void {
    let bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk])
    if (this.#take === undefined && bytes.length >= PCAP_HEADER) {
      const { take, length } = formatOf(bytes)
      this.#take = take
      bytes = bytes.subarray(length)
    }
    let taken = this.#take?.(bytes, this.onPacket) ?? 0
    while (taken > 0) {
      bytes = bytes.subarray(taken)
      taken = this.#take!(bytes, this.onPacket)
    }
    this.#rest = Buffer.from(bytes)
  }
}

/** @throws CaptureFileError */
function formatOf(bytes: Buffer): { readonly take: Take; readonly length: number } {
  if (bytes.readUInt32BE(0) === SECTION_HEADER) return { take: new PcapngBlocks().take, length: 0 }
  for (const isLittle of [true, false]) {
    const integers = new Integers(bytes, isLittle)
    const magic = integers.uint32(0)
    if (magic !== PCAP_MICROS && magic !== PCAP_NANOS) continue
    const perSecond = magic === PCAP_NANOS ? 1e9 : MICROS
    // The upper bits hold the length of the frame check sequence.
    const linkType = integers.uint32(20) & 0x0fffffff
    return { take: pcapRecords(isLittle, linkType, perSecond), length: PCAP_HEADER }
  }
  throw new CaptureFileError('the file is neither pcap nor pcapng')
}

function pcapRecords(isLittle: boolean, linkType: number, perSecond: number): Take {
  return (bytes, onPacket) => {
    if (bytes.length < RECORD_HEADER) return 0
    const integers = new Integers(bytes, isLittle)
    const end = RECORD_HEADER + within(integers.uint32(8))
    if (bytes.length < end) return 0
    const atMs = integers.uint32(0) * 1000 + (integers.uint32(4) * 1000) / perSecond
    const packet = bytes.subarray(RECORD_HEADER, end)
    onPacket({ linkType, atMs, bytes: packet, length: integers.uint32(12) })
    return end
  }
}

interface Interface {
  readonly linkType: number
  /** Timestamp ticks per second. */
  readonly perSecond: number
  readonly offsetSeconds: number
}

/** The blocks of a pcapng file. Each section has its own byte order and interfaces. */
class PcapngBlocks {
  #isLittle = true
  #interfaces: Interface[] = []

  readonly take: Take = (bytes, onPacket) => {
    if (bytes.length < BLOCK_FRAME) return 0
    if (bytes.readUInt32BE(0) === SECTION_HEADER) {
      this.#isLittle = bytes.readUInt32LE(BLOCK_HEADER) === BYTE_ORDER
      this.#interfaces = []
    }
    const integers = new Integers(bytes, this.#isLittle)
    const length = within(integers.uint32(4))
    if (length < BLOCK_FRAME)
      throw new CaptureFileError(`invalid pcapng block length: ${length} bytes`)
    if (bytes.length < length) return 0
    const body = bytes.subarray(BLOCK_HEADER, length - 4)
    const packet = this.#read(integers.uint32(0), body)
    if (packet !== undefined) onPacket(packet)
    return length
  }

  #read(type: number, body: Buffer): Packet | undefined {
    const integers = new Integers(body, this.#isLittle)
    switch (type) {
      case Block.INTERFACE:
        this.#interfaces.push(interfaceOf(integers))
        return undefined
      case Block.PACKET:
        return this.#packet(integers, integers.uint32(0), 4, 20)
      case Block.OLD_PACKET:
        return this.#packet(integers, integers.uint16(0), 4, 20)
      case Block.SIMPLE_PACKET: {
        const [linkType] = this.#interfaces.map((each) => each.linkType)
        const length = integers.uint32(0)
        const bytes = body.subarray(4, 4 + length)
        return linkType === undefined ? undefined : { linkType, atMs: 0, bytes, length }
      }
      default:
        return undefined
    }
  }

  #packet(integers: Integers, index: number, timeAt: number, begin: number): Packet | undefined {
    const source = this.#interfaces[index]
    if (source === undefined) return undefined
    const ticks = integers.uint32(timeAt) * 2 ** 32 + integers.uint32(timeAt + 4)
    return {
      linkType: source.linkType,
      atMs: (ticks / source.perSecond + source.offsetSeconds) * 1000,
      bytes: integers.bytes.subarray(begin, begin + integers.uint32(12)),
      length: integers.uint32(16),
    }
  }
}

function interfaceOf(integers: Integers): Interface {
  let perSecond = MICROS
  let offsetSeconds = 0
  for (let at = 8; at + 4 <= integers.bytes.length;) {
    const [code, length] = [integers.uint16(at), integers.uint16(at + 2)]
    if (code === InterfaceOption.END) break
    const value = integers.bytes[at + 4] ?? 0
    if (code === InterfaceOption.TIME_RESOLUTION) {
      perSecond = value >= 0x80 ? 2 ** (value & 0x7f) : 10 ** value
    }
    if (code === InterfaceOption.TIME_OFFSET && length === 8) {
      offsetSeconds = integers.int64(at + 4)
    }
    at += 4 + length + ((4 - (length % 4)) % 4)
  }
  return { linkType: integers.uint16(0), perSecond, offsetSeconds }
}

/** Reads integers in the file's byte order. Returns 0 past the end. */
class Integers {
  readonly bytes: Buffer
  private readonly isLittle: boolean

  constructor(bytes: Buffer, isLittle: boolean) {
    this.bytes = bytes
    this.isLittle = isLittle
  }

  uint16(at: number): number {
    if (at + 2 > this.bytes.length) return 0
    return this.isLittle ? this.bytes.readUInt16LE(at) : this.bytes.readUInt16BE(at)
  }

  uint32(at: number): number {
    if (at + 4 > this.bytes.length) return 0
    return this.isLittle ? this.bytes.readUInt32LE(at) : this.bytes.readUInt32BE(at)
  }

  int64(at: number): number {
    if (at + 8 > this.bytes.length) return 0
    return Number(this.isLittle ? this.bytes.readBigInt64LE(at) : this.bytes.readBigInt64BE(at))
  }
}

/** @throws CaptureFileError */
function within(length: number): number {
  if (length <= MAX_BLOCK_BYTES) return length
  throw new CaptureFileError(`the capture file is corrupt: a block of ${length} bytes is too large`)
}
