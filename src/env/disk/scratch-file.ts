import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { randomBytes } from '../crypto.ts'
import { OWNER_ONLY } from './host-files.ts'

/** A temporary file without a name, so that it also disappears if the process is killed. */
export class ScratchFile {
  #size = 0
  private readonly file: fs.promises.FileHandle

  private constructor(file: fs.promises.FileHandle) {
    this.file = file
  }

  /** @throws NodeJS.ErrnoException */
  static async create(): Promise<ScratchFile> {
    const path = join(tmpdir(), `samsa-${randomBytes(8).toString('hex')}.tmp`)
    const file = await fs.promises.open(path, 'ax+', OWNER_ONLY)
    await fs.promises.unlink(path)
    return new ScratchFile(file)
  }

  /** Returns the position of the data. Calls must not overlap. @throws NodeJS.ErrnoException */
  async append(data: Uint8Array): Promise<number> {
    // appendFile would return to the event loop after every 512 KB.
    for (let at = 0; at < data.length;) at += (await this.file.write(data, at)).bytesWritten
    this.#size += data.length
    return this.#size - data.length
  }

  /** Fills a buffer with the data at a position. */
  async read(position: number, target: Buffer): Promise<void> {
    const { bytesRead } = await this.file.read(target, 0, target.length, position)
    if (bytesRead < target.length) throw new Error('A temporary file has been truncated')
  }

  close(): Promise<void> {
    return this.file.close()
  }
}
