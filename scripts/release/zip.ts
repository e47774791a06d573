// Node's own zip API is experimental, and prints a warning.
import { type Zippable, zipSync } from 'fflate'

/** With this origin, the high half of an entry's attributes is its Unix mode. */
const UNIX = 3
const FILE_MODE = 0o100644
/** A fixed local time, so that the same files always produce the same archive. */
const MODIFIED = new Date(1980, 0, 1, 12)

export interface ZipEntry {
  /** The path in the archive, with forward slashes. */
  readonly name: string
  readonly content: Buffer | string
}

/** Creates a zip archive with the entries in the given order. */
export function zip(entries: readonly ZipEntry[]): Uint8Array {
  const files: Zippable = {}
  for (const { name, content } of entries) {
    files[name] = [Buffer.from(content), { os: UNIX, attrs: FILE_MODE << 16, mtime: MODIFIED }]
  }
  return zipSync(files)
}
