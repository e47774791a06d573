import { randomUUID } from 'node:crypto'
import fs from 'node:fs'
import { dirname, join } from 'node:path'
import { addToMessage, withAdvice } from '../../util/error-message.ts'
import { type FileWriter, isDescriptorPath, OWNER_ONLY } from './host-files.ts'

const UNWRITABLE_CODES: readonly unknown[] = ['EACCES', 'EPERM', 'EROFS']
const COPY_BYTES = 1024 * 1024

/**
 * Collects the new content of a user's file beside it, so that a failure keeps the previous content. All file
 * operations are synchronous, so a signal listener never runs during one.
 */
export class FileReplacement implements FileWriter {
  #isPending = true
  private readonly target: string
  private readonly previous: fs.Stats
  private readonly temporary: string
  private readonly descriptor: number

  private constructor(target: string, previous: fs.Stats, temporary: string, descriptor: number) {
    this.target = target
    this.previous = previous
    this.temporary = temporary
    this.descriptor = descriptor
  }

  /**
   * @returns undefined if the path has no content to protect, or if its directory is not writable
   * @throws NodeJS.ErrnoException
   */
  static open(path: string): FileReplacement | undefined {
    // The process that has opened the descriptor would not see a new file.
    if (isDescriptorPath(path)) return undefined
    const previous = fs.statSync(path, { throwIfNoEntry: false })
    if (!previous?.isFile() || previous.size === 0) return undefined
    // A rename would also replace a read-only file.
    fs.closeSync(fs.openSync(path, fs.constants.O_WRONLY))
    const target = fs.realpathSync.native(path)
    const temporary = join(dirname(target), `samsa-${randomUUID()}.tmp`)
    try {
      const descriptor = fs.openSync(temporary, 'wx+', OWNER_ONLY)
      return new FileReplacement(target, previous, temporary, descriptor)
    } catch (error) {
      if (UNWRITABLE_CODES.includes((error as NodeJS.ErrnoException).code)) return undefined
      throw error
    }
  }

  /** Whether the file still has its previous content. */
  get isPending(): boolean {
    return this.#isPending
  }

  async write(data: string | Uint8Array): Promise<void> {
    try {
      fs.writeFileSync(this.descriptor, data)
    } catch (error) {
      const failure = error as NodeJS.ErrnoException
      if (failure.code === 'ENOSPC') {
        withAdvice(failure, 'To replace the file, free space for both versions, or delete it first')
      }
      throw error
    }
  }

  /** Replaces the file's content, and keeps its owner, mode and links. @throws NodeJS.ErrnoException */
  commit(): void {
    fs.fsyncSync(this.descriptor)
    this.#isPending = false
    if (this.previous.nlink === 1 && this.#tryRename()) return
    try {
      this.#copy()
    } catch (error) {
      addToMessage(error as Error, `; the complete new content is in ${this.temporary}`)
      throw error
    }
    fs.rmSync(this.temporary, { force: true })
  }

  /** Discards the new content unless it is committed. */
  async close(): Promise<void> {
    if (this.#isPending) fs.rmSync(this.temporary, { force: true })
    fs.closeSync(this.descriptor)
  }

  #tryRename(): boolean {
    const { uid, gid, mode } = this.previous
    try {
      fs.fchownSync(this.descriptor, uid, gid)
      fs.fchmodSync(this.descriptor, mode)
      fs.renameSync(this.temporary, this.target)
      return true
    } catch {
      // The file belongs to another user, is a mount point, or is open on Windows.
      return false
    }
  }

  /** Overwrites the file. `fs.copyFile` would change its mode, and delete it after a failure. */
  #copy(): void {
    const output = fs.openSync(this.target, 'w')
    try {
      const buffer = Buffer.allocUnsafe(COPY_BYTES)
      for (let position = 0; ;) {
        const length = fs.readSync(this.descriptor, buffer, 0, buffer.length, position)
        if (length === 0) break
        fs.writeFileSync(output, buffer.subarray(0, length))
        position += length
      }
      fs.fsyncSync(output)
    } finally {
      fs.closeSync(output)
    }
  }
}
