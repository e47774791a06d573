import fs from 'node:fs'
import { dirname } from 'node:path'
import { RUNTIME } from '../process/runtime.ts'
import { setImmediate, setTimeout } from '../time/machine-time.ts'
import { AsyncFileDeleter, RM_OPTIONS } from './async-file-deleter.ts'
import type {
  Disk,
  DiskCallback,
  DiskEntry,
  DiskFile,
  DiskLock,
  DiskSpace,
  DiskStat,
  RenameOptions,
} from './disk.ts'
import { attempt, diskError } from './disk.ts'
import { lockDirectory } from './disk-lock.ts'
import { DurableChanges } from './durable-changes.ts'
import { FileSharing } from './file-sharing.ts'
import { restrictToOwner, writePrivateFile } from './host-files.ts'
import { NodeFile, WritePace } from './node-file.ts'
import { OpenFiles } from './open-files.ts'
import { OpenRegions, type RegionOptions } from './open-regions.ts'
import { PageCache } from './page-cache.ts'
import { Sendfile } from './sendfile.ts'
import { IS_WINDOWS, systemRetryHost } from './sharing-retry.ts'

/** An open file prevents renames on Windows. Other runtimes have not been measured. */
const HAS_REGIONS = !IS_WINDOWS && RUNTIME === 'Node'
const REGION_LIMITS = { minBytes: 128 * 1024, maxBufferedBytes: 2 * 1024 * 1024, holdMs: 5000 }

function isAbsent(error: unknown): boolean {
  const code = (error as NodeJS.ErrnoException).code
  return code === 'ENOENT' || code === 'ENOTDIR'
}

/** Works like `mkdir -p`. Node's recursive `mkdir` loops forever on file systems such as /proc. */
function makeDirectories(path: string): void {
  try {
    fs.mkdirSync(path)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT' && dirname(path) !== path) {
      makeDirectories(dirname(path))
      fs.mkdirSync(path)
    } else if (!fs.statSync(path, { throwIfNoEntry: false })?.isDirectory()) throw error
  }
}

/** The real file system. */
export class NodeDisk implements Disk {
  readonly #pace = new WritePace()
  readonly #openFiles: OpenFiles
  readonly #pageCache = new PageCache()
  readonly #openRegions: OpenRegions | undefined
  readonly #sendfile: Sendfile
  readonly #durable: DurableChanges
  readonly #deleter: AsyncFileDeleter
  readonly #sharing: FileSharing

  /**
   * @param maxOpenFiles number of open files above which idle ones are closed until their next use (default:
   *   derived from the process limit)
   */
  constructor(
    maxOpenFiles?: number,
    regionLimits: Omit<RegionOptions, 'canHold' | 'after'> = REGION_LIMITS,
  ) {
    this.#openFiles = new OpenFiles(maxOpenFiles)
    this.#openRegions = HAS_REGIONS
      ? new OpenRegions({
          ...regionLimits,
          canHold: (files) => this.#openFiles.canHoldForRegions(files),
          after: (delayMs, task) => setTimeout(task, delayMs).unref(),
        })
      : undefined
    this.#sendfile = new Sendfile(this.#openFiles)
    this.#durable = new DurableChanges(this.#openFiles)
    this.#deleter = new AsyncFileDeleter(this.#openFiles)
    this.#sharing = new FileSharing(this.#openFiles, {
      ...systemRetryHost,
      rename: (from, to) => fs.renameSync(from, to),
      discard: (path) => this.#deleter.add(path, () => {}),
    })
  }

  open(path: string, options: { readonly create?: boolean } = {}): DiskFile {
    return new NodeFile(
      path,
      options.create === true,
      this.#pace,
      this.#openFiles,
      this.#pageCache,
      this.#openRegions,
      this.#sendfile,
    )
  }

  readFile(path: string): Buffer | undefined {
    return this.#unlessAbsent(() => fs.readFileSync(path))
  }

  writeFile(path: string, content: Buffer): void {
    this.#openFiles.attemptAt(path, () => fs.writeFileSync(path, content))
  }

  replaceFile(path: string, content: Buffer, done: DiskCallback): void {
    this.#durable.replaceFile(path, content, done)
  }

  replaceFileSync(path: string, content: Buffer): void {
    const temporary = `${path}.tmp`
    this.#openFiles.attemptAt(path, () => {
      const fd = fs.openSync(temporary, 'w')
      try {
        fs.writeFileSync(fd, content)
        fs.fsyncSync(fd)
      } finally {
        fs.closeSync(fd)
      }
    })
    this.#openFiles.attemptAt(path, () => fs.renameSync(temporary, path))
    this.syncDirectory(dirname(path))
  }

  makePrivate(path: string, options: { readonly create?: boolean } = {}): void {
    this.#openFiles.attemptAt(path, () =>
      options.create ? writePrivateFile(path, '') : restrictToOwner(path),
    )
  }

  list(path: string): DiskEntry[] | undefined {
    return this.#unlessAbsent(() =>
      fs
        .readdirSync(path, { withFileTypes: true })
        .map((entry) => ({ name: entry.name, isDirectory: entry.isDirectory() })),
    )
  }

  stat(path: string): DiskStat | undefined {
    const options = { throwIfNoEntry: false } as const
    const own = this.#openFiles.attempt(() => fs.lstatSync(path, options))
    const isLink = own?.isSymbolicLink()
    const stat = isLink ? this.#openFiles.attempt(() => fs.statSync(path, options)) : own
    if (stat === undefined) return undefined
    const isDirectory = stat.isDirectory()
    return {
      isDirectory,
      size: isDirectory ? 0 : stat.size,
      modifiedMs: stat.mtimeMs,
      ...(isLink && { isLink }),
    }
  }

  space(path: string): DiskSpace {
    const { blocks, bavail, bsize } = attempt(() => fs.statfsSync(path))
    return { totalBytes: blocks * bsize, usableBytes: bavail * bsize }
  }

  makeDirectory(path: string): void {
    this.#openFiles.guards.require(path)
    attempt(() => makeDirectories(path))
  }

  rename(from: string, to: string, options?: RenameOptions): void {
    this.#openFiles.guards.require(from)
    attempt(() => this.#sharing.rename(from, to, options))
    this.#durable.directoryLost(from)
  }

  remove(path: string): void {
    this.#openFiles.guards.require(path)
    this.#durable.directoryLost(path)
    if (attempt(() => this.#sharing.deferDeletion(path))) return
    this.#openFiles.attempt(() => fs.rmSync(path, RM_OPTIONS))
  }

  discard(path: string, done: DiskCallback): void {
    this.#durable.directoryLost(path)
    let isDeferred: boolean
    try {
      this.#openFiles.guards.require(path)
      isDeferred = this.#sharing.deferDeletion(path)
    } catch (error) {
      done(diskError(error))
      return
    }
    if (isDeferred) done(null)
    else this.#deleter.add(path, done)
  }

  syncDirectory(path: string): void {
    this.#durable.syncDirectory(path)
  }

  flushDirectory(path: string, done: DiskCallback): void {
    this.#durable.flushDirectory(path, done)
  }

  async lock(path: string): Promise<DiskLock> {
    const lock = await lockDirectory(path)
    const files = this.#openFiles
    const cleanups = IS_WINDOWS ? [this.#durable.addLockFile(path, lock.descriptor!)] : []
    return {
      guard: (fileName, onLost) => {
        cleanups.push(files.attempt(() => files.guards.add(path, fileName, onLost)))
      },
      release: () => {
        for (const cleanup of cleanups) cleanup()
        lock.release()
      },
    }
  }

  atTurnEnd(task: () => void): void {
    setImmediate(task)
  }

  #unlessAbsent<T>(read: () => T): T | undefined {
    return this.#openFiles.attempt(() => {
      try {
        return read()
      } catch (error) {
        if (isAbsent(error)) return undefined
        throw error
      }
    })
  }
}
