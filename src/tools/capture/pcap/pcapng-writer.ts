const SECTION_HEADER = 0x0a0d0d0a
const BYTE_ORDER = 0x1a2b3c4d
const INTERFACE = 1
const PACKET = 6
/** The link type for raw IPv4 or IPv6 packets. */
const LINK_RAW = 101
const APPLICATION_OPTION = 4
const COMMENT_OPTION = 1
const TWO_32 = 2 ** 32

/** Writes a single-section pcapng file with microsecond timestamps. */
export class PcapngWriter {
  readonly #blocks: Buffer[]

  /** @param application the application name stored in the section header */
  constructor(application: string) {
    const version = integers([BYTE_ORDER, 4], [1, 2], [0, 2], [0xffffffff, 4], [0xffffffff, 4])
    const link = integers([LINK_RAW, 2], [0, 2], [0, 4])
    this.#blocks = [
      block(SECTION_HEADER, version, options([APPLICATION_OPTION, application])),
      block(INTERFACE, link),
    ]
  }

  /**
   * @param length the original length, if `bytes` is truncated
   * @param comment a packet comment
   */
  packet(atMs: number, bytes: Buffer, length: number, comment?: string): void {
    const micros = Math.round(atMs * 1000)
    const head = integers(
      [0, 4],
      [Math.floor(micros / TWO_32), 4],
      [micros % TWO_32, 4],
      [bytes.length, 4],
      [length, 4],
    )
    const more = comment === undefined ? [] : [options([COMMENT_OPTION, comment])]
    this.#blocks.push(block(PACKET, head, padded(bytes), ...more))
  }

  get file(): Buffer {
    return Buffer.concat(this.#blocks)
  }
}

function block(type: number, ...parts: readonly Buffer[]): Buffer {
  const body = Buffer.concat(parts)
  const length = body.length + 12
  return Buffer.concat([integers([type, 4], [length, 4]), body, integers([length, 4])])
}

function options(...given: readonly (readonly [code: number, text: string])[]): Buffer {
  const written = given.flatMap(([code, text]) => {
    const bytes = Buffer.from(text)
    return [integers([code, 2], [bytes.length, 2]), padded(bytes)]
  })
  return Buffer.concat([...written, integers([0, 4])])
}

const padded = (bytes: Buffer): Buffer =>
  Buffer.concat([bytes, Buffer.alloc((4 - (bytes.length % 4)) % 4)])

function integers(...given: readonly (readonly [value: number, bytes: 2 | 4])[]): Buffer {
  const buffer = Buffer.alloc(given.reduce((sum, [, bytes]) => sum + bytes, 0))
  let at = 0
  for (const [value, bytes] of given) at = buffer.writeUIntLE(value, at, bytes)
  return buffer
}
