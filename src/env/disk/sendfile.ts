/*
 * sendfile(2) does not copy. The socket refers to pages of the page cache until the bytes have been received, which on
 * the same machine means until the client reads them, even after the broker has closed the connection or exited.
 *
 * A truncation drops the pages after the new end, which then stay intact. But it keeps the one that contains the new
 * end, and zeroes its rest, which later appends overwrite. On ext4, that is a folio of up to 2 MB.
 *
 * A direct write (O_DIRECT) removes the folio of its block from the page cache. A truncation therefore first rewrites
 * that block with the same bytes. As this depends on the file system, sendfile is used only where a probe confirms it.
 */
import fs from 'node:fs'
import { promisify } from 'node:util'
import { type Libc, loadLibc } from '../process/libc.ts'
import type { OpenFiles } from './open-files.ts'

/** The size and alignment of a direct write. */
const BLOCK_BYTES = 4096

const blockStart = (position: number): number => position - (position % BLOCK_BYTES)

/**
 * Returns the position up to which sendfile may send a range that ends at `end`. Its last block may be incomplete,
 * and a direct write could not rewrite that without extending the file.
 */
export const sendfileEnd = (end: number): number => blockStart(end - 1)

/** An open file. */
export interface SentFile {
  readonly path: string
  /** Identifies its file system. */
  readonly device: number
}

/** Decides for each file system whether sendfile is safe, and keeps truncations from changing sent bytes. */
export class Sendfile {
  #libc: Libc | undefined | 'unloaded' = 'unloaded'
  /** The result of the probe, by device. */
  readonly #isSafe = new Map<number, boolean | Promise<boolean>>()
  /** The devices on which {@link protect} has failed. It still runs, for the bytes that were sent before. */
  readonly #disabled = new Set<number>()
  private readonly openFiles: OpenFiles

  constructor(openFiles: OpenFiles) {
    this.openFiles = openFiles
  }

  /** Returns libc if sendfile is known to be safe for the file. The first call starts the probe. */
  libcFor(file: SentFile): Libc | undefined {
    if (this.#disabled.has(file.device)) return undefined
    return this.#isSafeFor(file) === true ? (this.#libc as Libc) : undefined
  }

  /** Returns whether a truncation can keep the sent bytes of the file intact, so that sendfile may be used. */
  #isSafeFor({ path, device }: SentFile): boolean | Promise<boolean> {
    if (this.#libc === 'unloaded') this.#libc = loadLibc()
    if (this.#libc === undefined) return false
    const known = this.#isSafe.get(device)
    if (known !== undefined) return known
    let fd: number
    try {
      fd = createUnnamed(path)
    } catch {
      // The directory may have been renamed, so another file tries again.
      return false
    }
    const probed = this.#probe(this.#libc, fd)
      .catch(() => false)
      .then((isSafe) => {
        fs.close(fd, () => {})
        this.#isSafe.set(device, isSafe)
        return isSafe
      })
    this.#isSafe.set(device, probed)
    return probed
  }

  /**
   * Keeps a truncation to `length` from changing sent bytes. No write to the file may be in flight. A failure disables
   * sendfile for its file system.
   */
  async protect(file: SentFile, fd: number, length: number): Promise<void> {
    if (!(await this.#isSafeFor(file))) return
    try {
      await this.#detach(fd, length)
    } catch (error) {
      this.#disabled.add(file.device)
      throw error
    }
  }

  /** Removes the folio that contains `position` from the page cache. */
  async #detach(fd: number, position: number): Promise<void> {
    const block = (this.#libc as Libc).alignedBuffer(BLOCK_BYTES)
    const start = blockStart(position)
    const { bytesRead } = await promisify(fs.read)(fd, block, 0, BLOCK_BYTES, start)
    // Only complete blocks are sent with sendfile.
    if (bytesRead < BLOCK_BYTES) return
    const flags = fs.constants.O_WRONLY | fs.constants.O_DIRECT
    const direct = await this.openFiles.attemptAsync(() =>
      fs.promises.open(`/proc/self/fd/${fd}`, flags),
    )
    try {
      await direct.write(block, 0, BLOCK_BYTES, start)
    } finally {
      await direct.close()
    }
  }

  /** Returns whether bytes that are queued in a socket survive a truncation of their file. */
  async #probe(libc: Libc, fd: number): Promise<boolean> {
    const sent = Buffer.alloc(2 * BLOCK_BYTES, 1)
    const received = Buffer.alloc(sent.length)
    const sockets = libc.socketPair()
    if (sockets === undefined) return false
    try {
      await promisify(fs.write)(fd, sent, 0, sent.length, 0)
      if (libc.sendfile(sockets[0], fd, 0, sent.length) !== sent.length) return false
      await this.#detach(fd, 1)
      await promisify(fs.ftruncate)(fd, 1)
      fs.readSync(sockets[1], received)
      return received.equals(sent)
    } finally {
      for (const socket of sockets) libc.close(socket)
    }
  }
}

/** Creates a file without a name beside `path`. If a crash leaves it, a start deletes it, also in Apache Kafka. */
function createUnnamed(path: string): number {
  const name = `${path}.probe.deleted`
  const fd = fs.openSync(name, 'w+')
  try {
    fs.unlinkSync(name)
  } catch (error) {
    fs.closeSync(fd)
    throw error
  }
  return fd
}
