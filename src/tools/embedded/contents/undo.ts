import { DiskError } from '../../../env/disk/disk.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { Image } from '../image/image.ts'
import { readImageFile, writeImageFile } from '../image/image-file.ts'
import { toSnapshot } from '../image/snapshot.ts'
import {
  allowRollback,
  type ContentDirectory,
  contentDirectories,
  PENDING_UNDO_FILE,
  TEMPORARY_UNDO_FILE,
  UNDO_FILE,
} from '../nodes/content-files.ts'
import { recordBytes } from './capture.ts'

/** Stores the contents before the last reset, and those before the reset that is in progress. */
export interface UndoStore {
  /** @throws TypeError if the stored image is damaged */
  saved(): Promise<Image | undefined>
  /** @throws TypeError if the stored image is damaged */
  pending(): Promise<Image | undefined>
  /**
   * Copies the current contents as the pending image.
   * @param reservedBytes the space that must remain free
   * @returns false if the disk has too little space
   */
  stage(image: Image, reservedBytes: number): Promise<boolean>
  /** Makes the pending image the saved one. Without one, nothing is saved. */
  settle(): void
  /** Deletes the pending image. */
  unstage(): void
}

/** The store of an in-memory broker. It does not count towards `memoryBytes`. */
export class MemoryUndo implements UndoStore {
  #saved: Image | undefined
  #pending: Image | undefined

  async saved(): Promise<Image | undefined> {
    return this.#saved
  }

  async pending(): Promise<Image | undefined> {
    return this.#pending
  }

  async stage(image: Image): Promise<boolean> {
    this.#pending = await toSnapshot(image)
    return true
  }

  settle(): void {
    this.#saved = this.#pending
    this.unstage()
  }

  unstage(): void {
    this.#pending = undefined
  }
}

/** The store in a data directory. In a cluster, any running broker can have the files. */
export class FileUndo implements UndoStore {
  private readonly running: () => LocalBrokers

  constructor(running: () => LocalBrokers) {
    this.running = running
  }

  saved(): Promise<Image | undefined> {
    return this.#read(UNDO_FILE)
  }

  pending(): Promise<Image | undefined> {
    return this.#read(PENDING_UNDO_FILE)
  }

  async stage(image: Image, reservedBytes: number): Promise<boolean> {
    const running = this.running()
    const directory = this.#directories()[0]!
    const { disk, path } = directory
    const names = image.topics.map(({ name }) => name)
    if (recordBytes(running, names) + reservedBytes > disk.space(path).usableBytes) return false
    const temporary = `${path}/${TEMPORARY_UNDO_FILE}`
    try {
      allowRollback(directory)
      await writeImageFile(disk, temporary, image)
    } catch (error) {
      disk.remove(temporary)
      if (error instanceof DiskError && error.code === 'ENOSPC') return false
      throw error
    }
    disk.rename(temporary, `${path}/${PENDING_UNDO_FILE}`)
    disk.syncDirectory(path)
    return true
  }

  settle(): void {
    for (const { disk, path } of this.#directories()) {
      const pending = `${path}/${PENDING_UNDO_FILE}`
      if (disk.stat(pending) === undefined) disk.remove(`${path}/${UNDO_FILE}`)
      else {
        disk.rename(pending, `${path}/${UNDO_FILE}`)
        disk.syncDirectory(path)
      }
    }
  }

  unstage(): void {
    for (const { disk, path } of this.#directories()) {
      if (disk.stat(`${path}/${PENDING_UNDO_FILE}`) === undefined) continue
      disk.remove(`${path}/${PENDING_UNDO_FILE}`)
      disk.syncDirectory(path)
    }
  }

  /** Reads the newest file, because a broker that was stopped during a reset has an older one. */
  async #read(name: string): Promise<Image | undefined> {
    const files = this.#directories().flatMap(({ disk, path }) => {
      const stat = disk.stat(`${path}/${name}`)
      return stat === undefined ? [] : { disk, path: `${path}/${name}`, timeMs: stat.modifiedMs }
    })
    const [newest] = files.sort((a, b) => b.timeMs - a.timeMs)
    return newest && readImageFile(newest.disk, newest.path)
  }

  #directories(): readonly ContentDirectory[] {
    return contentDirectories(this.running())
  }
}
