import { DiskError } from '../disk/disk.ts'
import type { SimulatedFile } from './simulated-file.ts'

/** The access that a handle grants to others (`dwShareMode` of CreateFile). */
export type ShareMode = 'all' | 'read-write' | 'none'

interface Scan {
  readonly file: SimulatedFile
  readonly shares: ShareMode
  readonly untilMs: number
}

const violation = (code: string, path: string): DiskError =>
  new DiskError(code, `${code}: ${path} is in use`)

/**
 * The restrictions that Windows places on open files.
 *
 * - libuv opens files with FILE_SHARE_READ, FILE_SHARE_WRITE and FILE_SHARE_DELETE, so they can be renamed and
 *   deleted. A handle without those modes causes ERROR_SHARING_VIOLATION, or EBUSY (CreateFile).
 * - An open file cannot be replaced, and a directory that contains one cannot be renamed
 *   (FILE_RENAME_INFORMATION). Both cause ERROR_ACCESS_DENIED, or EPERM.
 * - A deleted file keeps its name until its last handle is closed, and opening it causes ERROR_ACCESS_DENIED
 *   (DeleteFile).
 */
export class WindowsRules {
  /** The number of this process's handles for each file. */
  readonly #handles = new Map<SimulatedFile, number>()
  /** The handles of other processes. */
  #scans: Scan[] = []
  /** Deleted files that may still be open, by lowercase path. */
  readonly #deletePending = new Map<string, SimulatedFile>()
  private readonly nowMs: () => number

  constructor(nowMs: () => number) {
    this.nowMs = nowMs
  }

  opened(file: SimulatedFile): void {
    this.#handles.set(file, (this.#handles.get(file) ?? 0) + 1)
  }

  closed(file: SimulatedFile): void {
    const count = this.#handles.get(file)! - 1
    if (count === 0) this.#handles.delete(file)
    else this.#handles.set(file, count)
  }

  /** Opens a file in another process, such as a virus scanner. */
  scan(file: SimulatedFile, shares: ShareMode, durationMs: number): void {
    const nowMs = this.nowMs()
    this.#scans = this.#scans.filter(({ untilMs }) => untilMs > nowMs)
    // That process is subject to the same rules.
    if (shares === 'none' && this.#isOpen(file)) return
    this.#scans.push({ file, shares, untilMs: nowMs + durationMs })
  }

  /** Rejects any access to the name of a deleted file that is still open. */
  checkName(path: string): void {
    const file = this.#deletePending.get(path.toLowerCase())
    if (file === undefined) return
    if (this.#isOpen(file)) throw violation('EPERM', path)
    this.#deletePending.delete(path.toLowerCase())
  }

  checkOpen(path: string, file: SimulatedFile | undefined): void {
    this.checkName(path)
    if (this.#scansOf(file).some(({ shares }) => shares === 'none')) throw violation('EBUSY', path)
  }

  /** Checks that a file can be deleted or renamed, which need the same access. */
  checkDelete(path: string, file: SimulatedFile): void {
    if (this.#scansOf(file).some(({ shares }) => shares !== 'all')) throw violation('EBUSY', path)
  }

  deleted(path: string, file: SimulatedFile): void {
    if (this.#isOpen(file)) this.#deletePending.set(path.toLowerCase(), file)
  }

  checkReplace(path: string, file: SimulatedFile | undefined): void {
    this.checkName(path)
    if (file !== undefined && this.#isOpen(file)) throw violation('EPERM', path)
  }

  /** Checks that a directory with these files can be renamed or removed. */
  checkDirectory(path: string, files: readonly SimulatedFile[]): void {
    const prefix = `${path.toLowerCase()}/`
    for (const name of this.#deletePending.keys()) if (name.startsWith(prefix)) this.checkName(name)
    if (files.some((file) => this.#isOpen(file))) throw violation('EPERM', path)
  }

  #isOpen(file: SimulatedFile): boolean {
    return this.#handles.has(file) || this.#scansOf(file).length > 0
  }

  #scansOf(file: SimulatedFile | undefined): readonly Scan[] {
    return this.#scans.filter((scan) => scan.file === file && scan.untilMs > this.nowMs())
  }
}
