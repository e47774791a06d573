// A copy of a data directory stands in for kill -9: both keep all completed writes, and nothing else.

import fs from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { isDeepStrictEqual } from 'node:util'

/** The functions of `node:fs` before which a process can be killed. */
const WRITES = [
  'ftruncateSync',
  'mkdirSync',
  'rename',
  'renameSync',
  'rmSync',
  'unlinkSync',
  'writeFileSync',
  'writeSync',
  'writev',
  'writevSync',
] as const

/** Reads all files and, as nulls, directories. Returns undefined if one disappears meanwhile. */
function readTree(directory: string): Map<string, Buffer | null> | undefined {
  const tree = new Map<string, Buffer | null>()
  if (!fs.existsSync(directory)) return tree
  try {
    for (const entry of fs.readdirSync(directory, { recursive: true, withFileTypes: true })) {
      const path = join(entry.parentPath, entry.name)
      if (entry.isDirectory()) tree.set(relative(directory, path), null)
      if (entry.isFile()) tree.set(relative(directory, path), fs.readFileSync(path))
    }
    return tree
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
}

/** The files that a killed process leaves. */
export class Remains {
  readonly #tree: ReadonlyMap<string, Buffer | null>
  private readonly directory: string

  /** Reads until two results agree, because Node's thread pool completes the writes in flight. */
  constructor(directory: string) {
    this.directory = directory
    let [earlier, later] = [readTree(directory), readTree(directory)]
    while (later === undefined || !isDeepStrictEqual(earlier, later)) {
      earlier = later
      later = readTree(directory)
    }
    this.#tree = later
  }

  /** Replaces the directory, whose broker must be closed. */
  putBack(): void {
    fs.rmSync(this.directory, { recursive: true, force: true })
    for (const [name, content] of this.#tree) {
      const path = join(this.directory, name)
      fs.mkdirSync(content === null ? path : dirname(path), { recursive: true })
      if (content !== null) fs.writeFileSync(path, content)
    }
  }
}

export interface Kill {
  readonly remains: Remains
  /** False if the operation ended before the kill. */
  readonly isInterrupted: boolean
}

/** Runs an operation to its end, and copies the directory before its nth write. */
export async function killDuring(
  directory: string,
  nth: number,
  operation: () => Promise<unknown>,
): Promise<Kill> {
  const originals = Object.fromEntries(WRITES.map((name) => [name, fs[name]]))
  let remains: Remains | undefined
  let writes = 0
  for (const name of WRITES) {
    const counted = (...args: unknown[]): unknown => {
      if (++writes === nth) remains = new Remains(directory)
      return Reflect.apply(originals[name]!, fs, args)
    }
    Object.assign(fs, { [name]: counted })
  }
  await operation().finally(() => Object.assign(fs, originals))
  return { remains: remains ?? new Remains(directory), isInterrupted: remains !== undefined }
}
