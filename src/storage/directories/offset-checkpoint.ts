import type { Disk } from '../../env/disk/disk.ts'
import { completed } from '../../util/completed.ts'
import { logDirectoryName } from '../file-names.ts'

const FORMAT_VERSION = 0

export interface CheckpointEntry {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

/**
 * A file with one offset per log (Kafka's `OffsetCheckpointFile`): a version, a count, and one line per log
 * with its topic, partition and offset.
 */
export class OffsetCheckpoint {
  /** The file's content as last read or written; empty if there is no file. */
  #content = ''
  /** The highest offset that the file may list for each partition, including those of a write in flight. */
  #offsets = new Map<string, number>()
  private readonly disk: Disk
  readonly path: string

  constructor(disk: Disk, path: string) {
    this.disk = disk
    this.path = path
  }

  get isEmpty(): boolean {
    return this.#content === ''
  }

  /** Returns whether a restart could find an offset above 0 for the partition in this file. */
  has(topic: string, partition: number): boolean {
    return (this.#offsets.get(logDirectoryName(topic, partition)) ?? 0) > 0
  }

  /** Returns whether a restart could find the partition in this file, with any offset. */
  lists(topic: string, partition: number): boolean {
    return this.#offsets.has(logDirectoryName(topic, partition))
  }

  /**
   * Returns the offsets by log directory name. A missing file counts as empty.
   *
   * @throws DiskError; Error if the file is malformed
   */
  read(): Map<string, number> {
    const text = this.disk.readFile(this.path)?.toString('utf8') ?? ''
    this.#content = text
    const offsets = parse(text, this.path)
    this.#offsets = new Map(offsets)
    return offsets
  }

  /**
   * Replaces the file if its content changes. Only one write may be in flight.
   *
   * @throws DiskError
   */
  async write(entries: readonly CheckpointEntry[]): Promise<void> {
    const content = format(entries)
    if (content === this.#content) return
    const offsets = new Map<string, number>()
    for (const { topic, partition, offset } of entries) {
      const name = logDirectoryName(topic, partition)
      offsets.set(name, offset)
      this.#offsets.set(name, Math.max(offset, this.#offsets.get(name) ?? 0))
    }
    await completed((done) => this.disk.replaceFile(this.path, Buffer.from(content), done))
    this.#content = content
    this.#offsets = offsets
  }
}

function format(entries: readonly CheckpointEntry[]): string {
  let lines = ''
  for (const { topic, partition, offset } of entries) lines += `${topic} ${partition} ${offset}\n`
  return `${FORMAT_VERSION}\n${entries.length}\n${lines}`
}

function parse(text: string, path: string): Map<string, number> {
  const offsets = new Map<string, number>()
  // Apache Kafka creates these files empty and first writes them a minute later.
  if (text === '') return offsets
  const [version, count, ...lines] = text.split('\n').filter((line) => line.trim() !== '')
  if (Number(version) !== FORMAT_VERSION)
    throw new Error(`${path} has unsupported version ${version}`)
  if (Number(count) !== lines.length) {
    throw new Error(`${path} should have ${count} entries, but has ${lines.length}`)
  }
  for (const line of lines) {
    const match = /^(\S+)\s+(\d+)\s+(\d+)$/.exec(line.trim())
    if (match === null) throw new Error(`${path} has a malformed line: '${line}'`)
    offsets.set(logDirectoryName(match[1]!, Number(match[2])), Number(match[3]))
  }
  return offsets
}
