import {
  type Disk,
  type DiskCallback,
  type DiskEntry,
  DiskError,
  type DiskFile,
  type DiskLock,
  type DiskReadCallback,
  type DiskSpace,
  type DiskStat,
  type RenameOptions,
} from '../disk/disk.ts'
import { FileSharing, type SharingHost } from '../disk/file-sharing.ts'
import { type Evictable, OpenFiles } from '../disk/open-files.ts'
import { OpenRegions, type RegionFile, RegionsOfFile } from '../disk/open-regions.ts'
import { retryWhileInUse } from '../disk/sharing-retry.ts'
import type { Random } from '../random.ts'
import type { Clock } from '../time/clock.ts'
import { randomCrashModel } from './crash-model.ts'
import { SimulatedFile } from './simulated-file.ts'
import { Namespace, parentOf } from './simulated-namespace.ts'
import { type ShareMode, WindowsRules } from './windows-rules.ts'

/**
 * The file system that a disk simulates.
 *
 * - `linux`: case-sensitive. A change of a directory is durable once that directory is synced.
 * - `macos`: APFS in its default format, which preserves but ignores case. libuv syncs with F_FULLFSYNC, which
 *   waits for the drive to flush its cache.
 * - `windows`: NTFS, which also ignores case, with {@link WindowsRules} and a virus scanner. Directories cannot
 *   be synced: their changes become durable in journal order, or when a lock file is synced.
 */
export type DiskPlatform = 'linux' | 'macos' | 'windows'

/** Maximum additional duration in ms of a sync on macOS. */
const FULL_SYNC_MS = 20
/** The virus scanner opens one in this many files that are created, closed or renamed. */
const SCAN_ONE_IN = 20
const MAX_SCAN_MS = 100
const SHARE_MODES: readonly ShareMode[] = ['all', 'read-write', 'none']

/** The latency and failure rate of a simulated disk. */
export interface DiskBehaviour {
  /** Maximum duration in ms of a write, sync or uncached read. */
  readonly slowestMs: number
  /** Probability that a write or sync fails. */
  readonly failure: number
}

const HEALTHY: DiskBehaviour = { slowestMs: 2, failure: 0 }

/** The thresholds of regions, small enough for a simulation to reach. */
export interface SimulatedRegions {
  readonly minBytes: number
  readonly holdMs: number
  readonly maxFiles: number
}

/** A simulated disk. Synced data and directory entries survive a crash; unsynced changes may survive in part. */
export class SimulatedDisk {
  readonly #names: Namespace
  #process: SimulatedProcessDisk | undefined
  behaviour: DiskBehaviour = HEALTHY
  /** Enables regions from the next mount on. As with a real disk, Windows has none. */
  regions: SimulatedRegions | undefined
  private readonly random: Random
  readonly platform: DiskPlatform

  constructor(random: Random, platform: DiskPlatform = 'linux') {
    this.random = random
    this.platform = platform
    const options = { ignoresCase: platform !== 'linux', hasJournal: platform === 'windows' }
    this.#names = new Namespace(options)
  }

  /** Opens a file in another process. Only Windows restricts the mounted disk's access then. */
  holdOpen(path: string, shares: ShareMode, durationMs: number): void {
    this.#process!.rules?.scan(this.#names.file(path)!, shares, durationMs)
  }

  /** Returns the disk for a new process. If the previous process is still running, the machine crashes first. */
  mount(clock: Clock): Disk {
    this.crash()
    this.#process = new SimulatedProcessDisk(this.#names, clock, this.random, this)
    return this.#process
  }

  /** Kills the process. Written data is kept, because the machine stays up. */
  kill(): void {
    this.#process?.end(this.random)
    this.#process = undefined
  }

  /** Simulates a power loss. Operations in flight never complete, and unsynced changes may be lost. */
  crash(): void {
    if (this.#process === undefined) return
    this.kill()
    this.#names.crash(randomCrashModel(this.random))
  }
}

class SimulatedProcessDisk implements Disk {
  #ended = false
  /** Completion time of the last operation on each file or path, which keeps completions in order. */
  readonly #busyUntilMs = new Map<SimulatedFile | string, number>()
  /** File replacements in flight. */
  readonly #replacing = new Map<() => void, string>()
  #locked = new Set<string>()
  /** Time spent in blocking retries. It passes for other processes, but the clock cannot advance. */
  #blockedMs = 0
  readonly #host: SharingHost
  readonly #sharing: FileSharing
  readonly openFiles: OpenFiles = new OpenFiles(Number.POSITIVE_INFINITY)
  /** Undefined on other platforms than Windows. */
  readonly rules: WindowsRules | undefined
  readonly openRegions: OpenRegions | undefined
  private readonly names: Namespace
  private readonly clock: Clock
  readonly random: Random
  private readonly machine: SimulatedDisk

  constructor(names: Namespace, clock: Clock, random: Random, machine: SimulatedDisk) {
    this.names = names
    this.clock = clock
    this.random = random
    this.machine = machine
    const isWindows = machine.platform === 'windows'
    const nowMs = (): number => clock.monotonicMs() + this.#blockedMs
    this.rules = isWindows ? new WindowsRules(nowMs) : undefined
    const regions = isWindows ? undefined : machine.regions
    this.openRegions =
      regions &&
      new OpenRegions({
        ...regions,
        canHold: (files) => files <= regions.maxFiles,
        after: (delayMs, task) => clock.after(delayMs, task),
      })
    this.#host = {
      isWindows,
      nowMs,
      sleep: (ms) => {
        this.#blockedMs += ms
      },
      rename: (from, to) => this.#renameOnce(from, to),
      discard: (path) => this.#retry(() => this.#removeOnce(path)),
    }
    this.#sharing = new FileSharing(this.openFiles, this.#host)
  }

  /** @param random decides whether each replacement in flight survives */
  end(random: Random): void {
    this.#ended = true
    for (const replace of this.#replacing.keys()) if (random.int(2) === 0) replace()
    this.#replacing.clear()
  }

  /** Calls `done` after a random delay, and after the earlier operations with the same key. */
  complete(key: SimulatedFile | string, done: DiskCallback, isSync = false): void {
    const { behaviour, platform } = this.machine
    const { slowestMs, failure } = behaviour
    const flushMs = isSync && platform === 'macos' ? FULL_SYNC_MS : 0
    const delayMs = this.random.fraction() * (slowestMs + flushMs)
    const now = this.clock.monotonicMs()
    const at = Math.max(this.#busyUntilMs.get(key) ?? now, now + delayMs)
    this.#busyUntilMs.set(key, at)
    const failed = failure > 0 && this.random.fraction() < failure
    this.clock.after(at - now, () => {
      if (this.#ended) return
      done(failed ? new DiskError('EIO', 'the simulated disk failed') : null)
    })
  }

  open(path: string, options: { readonly create?: boolean } = {}): DiskFile {
    this.#requireProcess()
    return new OpenFile(path, this.lookUp(path, options.create === true), this)
  }

  /** Finds or creates a file in order to open it. */
  lookUp(path: string, create: boolean): SimulatedFile {
    const file = this.#access(path)
    if (file !== undefined) return file
    if (!create) throw new DiskError('ENOENT', `no such file: ${path}`)
    return this.#create(path)
  }

  /** Lets the virus scanner open the file, with a small probability. */
  mayScan(file: SimulatedFile): void {
    const { rules, random } = this
    if (rules === undefined || random.int(SCAN_ONE_IN) !== 0) return
    rules.scan(file, SHARE_MODES[random.int(SHARE_MODES.length)]!, 1 + random.int(MAX_SCAN_MS))
  }

  readFile(path: string): Buffer | undefined {
    const file = this.#access(path)
    return file === undefined ? undefined : Buffer.from(file.view())
  }

  writeFile(path: string, content: Buffer): void {
    this.#requireProcess()
    this.#access(path)
    const file = this.#create(path)
    file.write(content, 0)
    this.mayScan(file)
  }

  replaceFile(path: string, content: Buffer, done: DiskCallback): void {
    this.#requireProcess()
    const copy = Buffer.from(content)
    const replace = (): void => this.#replaceNow(path, copy)
    this.#replacing.set(replace, path)
    const replaced: DiskCallback = (error) => {
      const isLost = !this.#replacing.delete(replace)
      if (error === null && (isLost || !this.names.isDirectory(parentOf(path)))) {
        done(new DiskError('ENOENT', `no such directory: ${parentOf(path)}`))
        return
      }
      if (error === null) replace()
      done(error)
    }
    this.complete(path, replaced, true)
  }

  replaceFileSync(path: string, content: Buffer): void {
    this.#requireProcess()
    this.#replaceNow(path, Buffer.from(content))
  }

  #replaceNow(path: string, content: Buffer): void {
    const file = new SimulatedFile()
    file.write(content, 0)
    file.synced(file.syncMark())
    file.modifiedMs = this.clock.now()
    this.#retry(() => this.rules?.checkReplace(path, this.names.file(path)))
    this.names.link(path, file)
    this.#syncDirectoryNow(parentOf(path))
    this.mayScan(file)
  }

  list(path: string): DiskEntry[] | undefined {
    return this.names.list(path)
  }

  stat(path: string): DiskStat | undefined {
    if (this.rules) this.#retry(() => this.rules!.checkName(path))
    if (this.names.isDirectory(path)) return { isDirectory: true, size: 0, modifiedMs: 0 }
    const file = this.names.file(path)
    if (file === undefined) return undefined
    return { isDirectory: false, size: file.length, modifiedMs: file.modifiedMs }
  }

  space(): DiskSpace {
    return { totalBytes: Number.MAX_SAFE_INTEGER, usableBytes: Number.MAX_SAFE_INTEGER }
  }

  makeDirectory(path: string): void {
    this.#requireProcess()
    this.names.makeDirectory(path)
  }

  rename(from: string, to: string, options?: RenameOptions): void {
    this.#requireProcess()
    this.#sharing.rename(from, to, options)
    this.#directoryLost(from)
  }

  discard(path: string, done: DiskCallback): void {
    this.remove(path)
    done(null)
  }

  remove(path: string): void {
    this.#requireProcess()
    this.#directoryLost(path)
    if (!this.#sharing.deferDeletion(path)) this.#retry(() => this.#removeOnce(path))
  }

  syncDirectory(path: string): void {
    this.#requireProcess()
    this.#syncDirectoryNow(path)
  }

  flushDirectory(path: string, done: DiskCallback): void {
    this.#requireProcess()
    const synced: DiskCallback = (error) => {
      if (error === null) this.#syncDirectoryNow(path)
      done(error)
    }
    this.complete(path, synced, true)
  }

  lock(path: string): Promise<DiskLock> {
    if (this.#locked.has(path)) {
      return Promise.reject(new DiskError('ELOCKED', `${path} is in use by another broker`))
    }
    this.#locked.add(path)
    return Promise.resolve({ release: () => this.#locked.delete(path) })
  }

  atTurnEnd(task: () => void): void {
    this.clock.after(0, () => {
      if (!this.#ended) task()
    })
  }

  now(): number {
    return this.clock.now()
  }

  #retry(operation: () => void): void {
    retryWhileInUse(operation, this.#host)
  }

  /** Waits until the path can be opened, and returns its file. */
  #access(path: string): SimulatedFile | undefined {
    const file = this.names.file(path)
    if (this.rules) this.#retry(() => this.rules!.checkOpen(path, file))
    return file
  }

  #renameOnce(from: string, to: string): void {
    const { names, rules } = this
    const file = names.file(from)
    if (file !== undefined) {
      rules?.checkDelete(from, file)
      rules?.checkReplace(to, names.file(to))
    } else if (rules !== undefined) {
      rules.checkDirectory(from, names.filesIn(from))
      // A replacement has its temporary file open. MoveFileEx never replaces a directory.
      const isReplacing = [...this.#replacing.values()].some((path) => path.startsWith(`${from}/`))
      if (isReplacing || names.isDirectory(to))
        throw new DiskError('EPERM', `cannot rename ${from}`)
    }
    if (!names.rename(from, to)) throw new DiskError('ENOENT', `no such file: ${from}`)
    if (file !== undefined) this.mayScan(file)
  }

  #removeOnce(path: string): void {
    const { names, rules } = this
    const file = names.file(path)
    if (file === undefined) rules?.checkDirectory(path, names.filesIn(path))
    else {
      rules?.checkDelete(path, file)
      rules?.deleted(path, file)
    }
    names.remove(path)
  }

  #syncDirectoryNow(path: string): void {
    if (this.rules === undefined) this.names.syncDirectory(path)
    else if ([...this.#locked].some((locked) => `${path}/`.startsWith(`${locked}/`))) {
      this.names.syncJournal()
    }
  }

  /** Cancels the replacements in a renamed or removed directory. Another directory may take its name. */
  #directoryLost(directory: string): void {
    for (const [replace, path] of this.#replacing) {
      if (path.startsWith(`${directory}/`)) this.#replacing.delete(replace)
    }
  }

  #create(path: string): SimulatedFile {
    if (!this.names.isDirectory(parentOf(path))) {
      throw new DiskError('ENOENT', `no such directory: ${parentOf(path)}`)
    }
    const file = new SimulatedFile()
    file.modifiedMs = this.clock.now()
    this.names.link(path, file)
    return file
  }

  #requireProcess(): void {
    if (this.#ended) throw new DiskError('EIO', 'the process has ended')
  }
}

/** An open file. Its handle is tracked only on Windows, where it restricts other operations. */
class OpenFile implements DiskFile, Evictable, RegionFile {
  readonly regions: RegionsOfFile | undefined
  wasUsed = true
  isPinned = false
  #hasHandle = false
  #isClosing = false
  #inFlight = 0
  #file: SimulatedFile
  readonly path: string
  private readonly disk: SimulatedProcessDisk

  constructor(path: string, file: SimulatedFile, disk: SimulatedProcessDisk) {
    this.path = path
    this.disk = disk
    this.#file = file
    this.regions = disk.openRegions && new RegionsOfFile(this, disk.openRegions)
    this.#openHandle()
  }

  get identity(): SimulatedFile {
    return this.#file
  }

  /** Returns true, but the reads of a region are still asynchronous, as if the pages had been evicted since. */
  isCached(): boolean {
    return true
  }

  // Only Windows has handles, and it has no regions.
  openDescriptor(): void {}

  onUnused(): void {}

  get length(): number {
    return this.#file.length
  }

  write(buffers: readonly Buffer[], position: number, done: DiskCallback): void {
    if (!this.#isUsable(done)) return
    let at = position
    for (const buffer of buffers) {
      this.#file.write(buffer, at)
      at += buffer.length
    }
    this.#file.modifiedMs = this.disk.now()
    this.#complete(done)
  }

  sync(done: DiskCallback): void {
    if (!this.#isUsable(done)) return
    const mark = this.#file.syncMark()
    this.#complete((error) => {
      if (error === null) this.#file.synced(mark)
      done(error)
    }, true)
  }

  read(
    buffer: Buffer,
    offset: number,
    length: number,
    position: number,
    likelyCached: boolean,
    done: DiskReadCallback,
  ): void {
    if (!this.#isUsable((error) => done(error, 0))) return
    const read = (): number => this.readSync(buffer, offset, length, position)
    if (likelyCached) {
      done(null, read())
      return
    }
    // An asynchronous read sees the file as it is either at its start or at its end.
    const early = this.disk.random.int(2) === 0 ? read() : undefined
    this.#complete((error) => done(error, error === null ? (early ?? read()) : 0))
  }

  readSync(buffer: Buffer, offset: number, length: number, position: number): number {
    this.#reopen()
    const end = Math.min(this.#file.length, position + length)
    return position >= end ? 0 : this.#file.view().copy(buffer, offset, position, end)
  }

  truncate(length: number): void {
    this.#reopen()
    this.disk.openRegions?.truncated(this, length)
    this.#file.truncate(length)
    this.#file.modifiedMs = this.disk.now()
  }

  close(): void {
    this.#isClosing = true
    this.release()
  }

  pin(): void {
    this.isPinned = true
  }

  release(): void {
    if (this.#inFlight > 0) return
    if (this.isPinned) this.#isClosing = true
    this.closeDescriptor()
  }

  closeDescriptor(): void {
    if (!this.#hasHandle) return
    this.#hasHandle = false
    this.disk.rules!.closed(this.#file)
    this.disk.openFiles.remove(this)
    // The scanner ignores a file that was only closed in order to rename its directory.
    if (this.#isClosing) this.disk.mayScan(this.#file)
  }

  #openHandle(): void {
    const { rules, openFiles } = this.disk
    if (rules === undefined) return
    this.#hasHandle = true
    rules.opened(this.#file)
    openFiles.add(this)
  }

  /** Reopens a released file by its path, as a real one does. */
  #reopen(): void {
    if (this.#hasHandle || this.disk.rules === undefined) return
    if (this.#isClosing) throw new DiskError('EBADF', `${this.path} is closed`)
    this.#file = this.disk.lookUp(this.path, false)
    this.#openHandle()
  }

  #isUsable(done: DiskCallback): boolean {
    try {
      this.#reopen()
      return true
    } catch (error) {
      done(error as DiskError)
      return false
    }
  }

  #complete(done: DiskCallback, isSync = false): void {
    this.#inFlight++
    const completed: DiskCallback = (error) => {
      done(error)
      this.#inFlight--
      if (this.#isClosing) this.release()
    }
    this.disk.complete(this.#file, completed, isSync)
  }
}
