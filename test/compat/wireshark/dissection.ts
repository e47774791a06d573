import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** A field as dissected by Wireshark. */
export interface DissectedField {
  /** `kafka.partition_id`, for example. */
  readonly name: string
  /** The offset in the packet. */
  readonly offset: number
  readonly length: number
  /** The displayed value. */
  readonly displayed: string
}

/** Wireshark's dissection of a packet. */
export interface Dissection {
  /** The non-empty Kafka fields, in order. */
  readonly fields: readonly DissectedField[]
  /** Warning names, such as `kafka.unsupported_api_version` or `_ws.malformed`. */
  readonly warnings: readonly string[]
}

const WARNING = /^(_ws\.malformed|kafka\.(bad_|ei_|un(known|supported)_|pdu_|request_missing).*)$/

/** Dissects a capture file with tshark. */
export function dissect(capture: Buffer): Dissection[] {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-tshark-'))
  try {
    const file = join(folder, 'frames.pcapng')
    writeFileSync(file, capture)
    const options = ['-r', file, '-d', 'tcp.port==9092,kafka', '-T', 'pdml']
    const { stdout, status, stderr } = spawnSync('tshark', options, {
      encoding: 'utf8',
      maxBuffer: 1 << 30,
    })
    if (status !== 0) throw new Error(`tshark has failed: ${stderr}`)
    return stdout.split('<packet>').slice(1).map(dissectionOf)
  } finally {
    rmSync(folder, { recursive: true })
  }
}

function dissectionOf(packet: string): Dissection {
  const fields: DissectedField[] = []
  const warnings = new Set<string>()
  for (const [, tag] of packet.matchAll(/<(?:field|proto) ([^>]*)>/g)) {
    const attributes = Object.fromEntries(
      [...tag!.matchAll(/(\w+)="([^"]*)"/g)].map(([, name, value]) => [name, unescaped(value!)]),
    )
    const { name = '', pos, size, show: displayed = '' } = attributes
    if (WARNING.test(name)) warnings.add(name)
    else if (name.startsWith('kafka.') && Number(size) > 0) {
      fields.push({ name, offset: Number(pos), length: Number(size), displayed })
    }
  }
  return { fields, warnings: [...warnings] }
}

const ENTITIES: Readonly<Record<string, string>> = {
  lt: '<',
  gt: '>',
  quot: '"',
  amp: '&',
  apos: "'",
}

function unescaped(text: string): string {
  return text.replace(/&(\w+);/g, (entity, name) => ENTITIES[name] ?? entity)
}
