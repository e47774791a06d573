import type { Disk, DiskFile } from '../env/disk/disk.ts'
import type { OffsetAndEpoch } from './client.ts'
import type { Done, SnapshotFile, SnapshotStore } from './storage.ts'

const SUFFIX = '.checkpoint'
const PART_SUFFIX = '.checkpoint.part'
const NAME = /^(\d{20})-(\d{10})\.checkpoint$/

/** Returns a snapshot's file name (Kafka's `Snapshots.filenameFromSnapshotId`). */
export function snapshotFileName(id: OffsetAndEpoch): string {
  return `${String(id.offset).padStart(20, '0')}-${String(id.epoch).padStart(10, '0')}${SUFFIX}`
}

/** Lists the complete snapshots in a directory, oldest first. */
export function listSnapshots(disk: Disk, directory: string): OffsetAndEpoch[] {
  return (disk.list(directory) ?? [])
    .map(({ name }) => NAME.exec(name))
    .filter((match) => match !== null)
    .map((match) => ({ offset: Number(match[1]), epoch: Number(match[2]) }))
    .sort((a, b) => a.offset - b.offset || a.epoch - b.epoch)
}

/** The snapshots in the metadata log's directory. */
export class SnapshotFiles implements SnapshotStore {
  /** Makes part files unique: a snapshot may be written locally and fetched concurrently. */
  #lastPart = 0
  private readonly disk: Disk
  private readonly directory: string

  /** Removes the part files that a crash left behind. */
  constructor(disk: Disk, directory: string) {
    this.disk = disk
    this.directory = directory
    for (const { name } of disk.list(directory) ?? []) {
      if (name.endsWith(PART_SUFFIX)) disk.remove(`${directory}/${name}`)
    }
  }

  list(): OffsetAndEpoch[] {
    return listSnapshots(this.disk, this.directory)
  }

  #path(id: OffsetAndEpoch): string {
    return `${this.directory}/${snapshotFileName(id)}`
  }

  size(id: OffsetAndEpoch): number | undefined {
    return this.disk.stat(this.#path(id))?.size
  }

  read(id: OffsetAndEpoch, position: number, maxBytes: number): Buffer {
    const file = this.disk.open(this.#path(id))
    try {
      const length = Math.max(0, Math.min(maxBytes, file.length - position))
      const bytes = Buffer.allocUnsafe(length)
      return bytes.subarray(0, file.readSync(bytes, 0, length, position))
    } finally {
      file.close()
    }
  }

  create(id: OffsetAndEpoch): SnapshotFile {
    this.disk.makeDirectory(this.directory)
    return new PartFile(this.disk, this.directory, this.#path(id), ++this.#lastPart, id)
  }

  remove(id: OffsetAndEpoch): void {
    this.disk.remove(this.#path(id))
  }
}

/** A snapshot written under a temporary name, then synced and renamed. */
class PartFile implements SnapshotFile {
  readonly #partPath: string
  readonly #file: DiskFile
  #size = 0
  #error: Error | null = null
  #closed = false
  private readonly disk: Disk
  private readonly directory: string
  private readonly path: string
  readonly id: OffsetAndEpoch

  constructor(disk: Disk, directory: string, path: string, part: number, id: OffsetAndEpoch) {
    this.disk = disk
    this.directory = directory
    this.path = path
    this.id = id
    this.#partPath = `${path.slice(0, -SUFFIX.length)}-${part}${PART_SUFFIX}`
    disk.remove(this.#partPath)
    this.#file = disk.open(this.#partPath, { create: true })
  }

  get size(): number {
    return this.#size
  }

  append(bytes: Buffer): void {
    this.#file.write([bytes], this.#size, (error) => {
      this.#error ??= error
    })
    this.#size += bytes.length
  }

  freeze(done: Done): void {
    this.#file.sync((error) => {
      if (this.#closed) return
      this.#closed = true
      this.#file.close()
      const failure = this.#error ?? error
      if (failure) {
        done(failure)
        return
      }
      try {
        // Keep an existing file, so that a replica fetching it in chunks sees consistent bytes.
        if (this.disk.stat(this.path)) this.disk.remove(this.#partPath)
        else this.disk.rename(this.#partPath, this.path)
      } catch (cause) {
        done(cause as Error)
        return
      }
      this.disk.flushDirectory(this.directory, done)
    })
  }

  discard(): void {
    if (this.#closed) return
    this.#closed = true
    this.#file.close()
    this.disk.remove(this.#partPath)
  }
}
