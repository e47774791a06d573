// The files of a git revision, under the paths that they would have in the working tree.

import { absolutePath } from '../../../../env/disk/absolute-path.ts'
import { git } from '../../../../env/process/git.ts'
import { withAdvice } from '../../../../util/error-message.ts'
import {
  directoryOf,
  diskStorage,
  type SchemaStorage,
} from '../../../embedded/seed/seed-storage.ts'

const partsOf = (output: Buffer): string[] => output.toString().split('\0').slice(0, -1)

export class Revision implements SchemaStorage {
  readonly name: string
  /** The absolute paths of its files. */
  readonly files: ReadonlySet<string>
  /** The absolute paths of the files that git tracks now. */
  readonly tracked: ReadonlySet<string>
  /** The path in the revision of each file that has been renamed since. */
  readonly #earlierPaths = new Map<string, string>()
  readonly #contents = new Map<string, Buffer | undefined>()
  readonly #directories: ReadonlyMap<string, readonly string[]>
  readonly #root: string
  readonly #commit: string

  /** @param directory any directory of the working tree @throws Error if the revision is unknown */
  constructor(name: string, directory: string) {
    this.name = name
    const toRoot = git(directory, ['rev-parse', '--show-cdup']).toString().trim()
    this.#root = absolutePath(`${directory}/${toRoot}`).replace(/\/?$/, '/')
    this.#commit = this.#branchPoint(this.#resolve())
    const inTree = (...args: string[]): string[] =>
      partsOf(git(this.#root, args)).map((path) => this.#root + path)
    this.files = new Set(inTree('ls-tree', '-r', '-z', '--name-only', this.#commit))
    this.tracked = new Set(inTree('ls-files', '-z'))
    this.#directories = Map.groupBy(this.files, directoryOf)
    // Each rename has a status and two paths.
    const renames = inTree(
      'diff',
      '-z',
      '-M',
      '--name-status',
      '--diff-filter=R',
      this.#commit,
      '--',
    )
    for (let i = 0; i < renames.length; i += 3)
      this.#earlierPaths.set(renames[i + 2]!, renames[i + 1]!)
  }

  #resolve(): string {
    try {
      const args = ['rev-parse', '--verify', '--end-of-options', `${this.name}^{commit}`]
      return git(this.#root, args).toString().trim()
    } catch (cause) {
      throw withAdvice(
        new Error(`the repository ${this.#root} has no revision ${this.name}`, { cause }),
        'Name one branch, tag or commit. A CI checkout often has only one commit, so fetch it first',
      )
    }
  }

  /** Omits what the revision has gained since the current branch left it. A shallow clone may not show that. */
  #branchPoint(commit: string): string {
    try {
      return git(this.#root, ['merge-base', commit, 'HEAD']).toString().trim()
    } catch {
      return commit
    }
  }

  contains(path: string): boolean {
    return `${path}/`.startsWith(this.#root)
  }

  /** Returns the path that a file had in the revision, or undefined if the file is new. */
  earlierPathOf(path: string): string | undefined {
    return this.files.has(path) ? path : this.#earlierPaths.get(path)
  }

  /** Returns git's name for a file of the revision. */
  nameOf(path: string): string {
    return `${this.name}:${path.slice(this.#root.length)}`
  }

  /** Reads a file that git does not know, such as a downloaded dependency, from the disk. */
  read(given: string, maxMib: number): Buffer | undefined {
    const path = absolutePath(given)
    if (this.files.has(path))
      return this.#contents.getOrInsertComputed(path, () => this.#blob(path))
    return this.tracked.has(path) ? undefined : diskStorage.read(path, maxMib)
  }

  list(directory: string): readonly string[] {
    return this.#directories.get(directory) ?? diskStorage.list(directory)
  }

  #blob(path: string): Buffer | undefined {
    const object = `${this.#commit}:${path.slice(this.#root.length)}\0`
    const args = ['cat-file', '-z', '--follow-symlinks', '--batch=%(objecttype)']
    const output = git(this.#root, args, object)
    const start = output.indexOf('\n') + 1
    return output.toString('latin1', 0, start) === 'blob\n' ? output.subarray(start, -1) : undefined
  }
}
