import { absolutePath } from '../../../env/disk/absolute-path.ts'
import { fileChunks, isNamedDirectory, namedPathType } from '../../../env/disk/host-files.ts'
import { NodeDisk } from '../../../env/disk/node-disk.ts'
import { type ReadLimits, UPLOAD_LIMITS } from '../../record-io/read/read-limits.ts'

const MIB = 1024 * 1024

/** The place from which a seed reads its files: this machine's disk, or an upload. */
export interface SeedStorage {
  /** The limits on its data files (default: those of `samsa import`). */
  readonly limits?: ReadLimits
  /**
   * @returns undefined if the file does not exist
   * @throws TypeError if it is unreadable or too large
   */
  read(path: string, maxMib: number): Buffer | undefined
  /** Returns the paths in a directory. @param directory a result of {@link directoryOf} */
  list(directory: string): readonly string[]
  isDirectory(path: string): boolean
  /** Returns a function that reads a file of any size in chunks, or undefined if it does not exist. */
  open(path: string): (() => Iterable<Buffer> | AsyncIterable<Buffer>) | undefined
}

/** The part that the search for a schema's imports uses. */
export type SchemaStorage = Pick<SeedStorage, 'read' | 'list'>

export const diskStorage: SeedStorage = {
  read(path, maxMib) {
    const disk = new NodeDisk()
    try {
      requireSize(path, disk.stat(absolutePath(path))?.size ?? 0, maxMib)
      return disk.readFile(absolutePath(path))
    } catch (error) {
      if (error instanceof TypeError) throw error
      throw new TypeError(`${path}: ${(error as Error).message}`, { cause: error })
    }
  },
  list(directory) {
    const entries = new NodeDisk().list(absolutePath(directory)) ?? []
    return entries.map(({ name }) => directory + name)
  },
  isDirectory: (path) => isNamedDirectory(path),
  open(path) {
    const absolute = absolutePath(path)
    return namedPathType(absolute) === 'file' ? () => fileChunks(absolute) : undefined
  },
}

/** @param files the content by path */
export const memoryStorage = (files: ReadonlyMap<string, Buffer>): SeedStorage => ({
  limits: UPLOAD_LIMITS,
  read(path, maxMib) {
    requireSize(path, files.get(path)?.length ?? 0, maxMib)
    return files.get(path)
  },
  list: (directory) => [...files.keys()].filter((path) => directoryOf(path) === directory),
  isDirectory: (path) =>
    [...files.keys()].some((each) => directoryOf(each) === pathIn(`${path}/`, '')),
  open(path) {
    const content = files.get(path)
    return content && (() => chunksOf(content))
  },
})

function* chunksOf(content: Buffer): Generator<Buffer> {
  for (let start = 0; start < content.length; start += MIB)
    yield content.subarray(start, start + MIB)
}

function requireSize(path: string, bytes: number, maxMib: number): void {
  if (bytes <= maxMib * MIB) return
  throw new TypeError(
    `${path}: the file exceeds the limit of ${maxMib} MiB for this format; load large JSONL or CSV files with samsa import`,
  )
}

/** @throws TypeError that names the file */
export function requireFile(storage: SeedStorage, path: string, maxMib: number): Buffer {
  const content = storage.read(path, maxMib)
  if (content === undefined) throw new TypeError(`${path}: no such file`)
  return content
}

/** Returns a path up to and including its last separator; empty for the working directory. */
export const directoryOf = (path: string): string => path.replace(/[^/\\]*$/, '')

/**
 * Resolves a path that a file contains. The result is the same on every platform, because files are
 * shared, and an upload can come from another platform.
 *
 * @param directory a result of {@link directoryOf}
 */
export function pathIn(directory: string, path: string): string {
  const isAbsolute = /^([a-z]:)?[/\\]/i.test(path)
  const steps: string[] = []
  // Repeated separators have a meaning only at the start, in a UNC path.
  const whole = (isAbsolute ? path : directory + path).replace(/(?<=[^/\\])[/\\]+/g, '/')
  for (const step of whole.split(/[/\\]/)) {
    const hasParent = Boolean(steps.at(-1)) && steps.at(-1) !== '..'
    if (step === '..' && hasParent) steps.pop()
    else if (step !== '.') steps.push(step)
  }
  return steps.join('/')
}
