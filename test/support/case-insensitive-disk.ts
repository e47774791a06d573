import type { DiskEntry, DiskFile, DiskStat } from '../../src/env/disk/disk.ts'
import { MemoryDisk } from '../../src/env/disk/memory-disk.ts'

/** An in-memory disk that preserves but ignores the case of names, like APFS and NTFS. */
export class CaseInsensitiveDisk extends MemoryDisk {
  constructor() {
    super(64 * 1024 * 1024)
  }

  override open(path: string, options?: { readonly create?: boolean }): DiskFile {
    return super.open(this.#resolve(path), options)
  }

  override readFile(path: string): Buffer | undefined {
    return super.readFile(this.#resolve(path))
  }

  override writeFile(path: string, bytes: Buffer): void {
    super.writeFile(this.#resolve(path), bytes)
  }

  override list(path: string): DiskEntry[] | undefined {
    return super.list(this.#resolve(path))
  }

  override stat(path: string): DiskStat | undefined {
    return super.stat(this.#resolve(path))
  }

  override makeDirectory(path: string): void {
    super.makeDirectory(this.#resolve(path))
  }

  override rename(from: string, to: string): void {
    super.rename(this.#resolve(from), this.#resolve(to))
  }

  override remove(path: string): void {
    super.remove(this.#resolve(path))
  }

  /** Replaces each existing path component with its stored spelling. */
  #resolve(path: string): string {
    let resolved = ''
    for (const component of path.split('/').slice(1)) {
      const entries = super.list(resolved || '/')
      const entry = entries?.find(({ name }) => name.toLowerCase() === component.toLowerCase())
      resolved += `/${entry?.name ?? component}`
    }
    return resolved
  }
}
