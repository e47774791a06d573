import type { CrashModel } from '../../../src/env/simulated/crash-model.ts'
import { SimulatedFile } from '../../../src/env/simulated/simulated-file.ts'
import { Namespace } from '../../../src/env/simulated/simulated-namespace.ts'

/** One disk operation. Files are identified by number because they can be renamed. */
export type DiskChange =
  | { readonly kind: 'create'; readonly path: string; readonly file: number }
  | {
      readonly kind: 'write'
      readonly file: number
      readonly position: number
      readonly bytes: Buffer
    }
  | { readonly kind: 'truncate'; readonly file: number; readonly length: number }
  /** A completed sync, which covers the changes made before it started. */
  | { readonly kind: 'sync'; readonly file: number; readonly mark: number }
  | { readonly kind: 'makeDirectory'; readonly path: string }
  | { readonly kind: 'rename'; readonly from: string; readonly to: string }
  /** Removes one file or an empty directory. */
  | { readonly kind: 'remove'; readonly path: string }
  | { readonly kind: 'syncDirectory'; readonly path: string }

/** The content of a disk, and which parts of it are durable. */
export class DiskImage {
  readonly names = new Namespace()
  readonly #files: SimulatedFile[] = []
  readonly #numbers = new Map<SimulatedFile, number>()

  get nextFile(): number {
    return this.#files.length
  }

  file(number: number): SimulatedFile {
    return this.#files[number]!
  }

  numberOf(path: string): number | undefined {
    const file = this.names.file(path)
    return file && this.#numbers.get(file)
  }

  apply(change: DiskChange): void {
    switch (change.kind) {
      case 'create': {
        const file = new SimulatedFile()
        this.#files[change.file] = file
        this.#numbers.set(file, change.file)
        this.names.link(change.path, file)
        return
      }
      case 'write':
        this.file(change.file).write(change.bytes, change.position)
        return
      case 'truncate':
        this.file(change.file).truncate(change.length)
        return
      case 'sync':
        this.file(change.file).synced(change.mark)
        return
      case 'makeDirectory':
        this.names.makeDirectory(change.path)
        return
      case 'rename':
        this.names.rename(change.from, change.to)
        return
      case 'remove':
        this.names.remove(change.path)
        return
      case 'syncDirectory':
        this.names.syncDirectory(change.path)
    }
  }

  /** Simulates a power failure. */
  crash(crashModel: CrashModel): void {
    this.names.crash(crashModel)
  }
}
