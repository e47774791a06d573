import type { CrashModel } from './crash-model.ts'
import { SimulatedFile } from './simulated-file.ts'

type Node = SimulatedFile | Directory
/** Entries by name, or by lowercase name on a case-insensitive file system. */
type Entries = Map<string, { readonly name: string; readonly node: Node }>
type Change = (entries: Entries) => void

export function parentOf(path: string): string {
  return path.slice(0, Math.max(1, path.lastIndexOf('/')))
}

function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1)
}

/** A directory's entries, independent of its own name. */
class Directory {
  /** The entries that processes see. */
  entries: Entries = new Map()
  #durable: Entries = new Map()
  #unsynced: Change[] = []

  change(apply: Change): void {
    apply(this.entries)
    this.#unsynced.push(apply)
  }

  /** Makes the oldest unsynced changes durable. */
  sync(count = this.#unsynced.length): void {
    for (const apply of this.#unsynced.splice(0, count)) apply(this.#durable)
  }

  /** Keeps a prefix of the unsynced changes, or any subset if the model does not preserve order. */
  crash(model: CrashModel): void {
    for (const apply of this.#unsynced) {
      if (model.entry()) apply(this.#durable)
      else if (model.keepsOrder) break
    }
    this.#unsynced = []
    this.entries = new Map(this.#durable)
    for (const { node } of this.entries.values()) node.crash(model)
  }
}

export interface NamespaceOptions {
  readonly ignoresCase?: boolean
  /** Whether the changes of all directories become durable in one order, through `syncJournal`. */
  readonly hasJournal?: boolean
}

/** The visible and durable names of files and directories. */
export class Namespace {
  readonly #root = new Directory()
  /** The last path looked up, already split. Simulations poll one file after every event. */
  #last = { path: '', names: [''] }
  /** The directory of each unsynced change, in order. */
  readonly #journal: Directory[] = []
  private readonly options: NamespaceOptions

  constructor(options: NamespaceOptions = {}) {
    this.options = options
  }

  file(path: string): SimulatedFile | undefined {
    const node = this.#node(path)
    return node instanceof SimulatedFile ? node : undefined
  }

  isDirectory(path: string): boolean {
    return this.#node(path) instanceof Directory
  }

  list(path: string): { name: string; isDirectory: boolean }[] | undefined {
    const directory = this.#node(path)
    if (!(directory instanceof Directory)) return undefined
    return [...directory.entries.values()].map(({ name, node }) => ({
      name,
      isDirectory: node instanceof Directory,
    }))
  }

  /** Returns the files in a directory and its subdirectories. */
  filesIn(path: string): SimulatedFile[] {
    return (this.list(path) ?? []).flatMap(
      ({ name }) => this.file(`${path}/${name}`) ?? this.filesIn(`${path}/${name}`),
    )
  }

  /** Links a file into an existing directory. */
  link(path: string, file: SimulatedFile): void {
    const directory = this.#directory(parentOf(path))
    if (directory !== undefined) this.#set(directory, nameOf(path), file)
  }

  makeDirectory(path: string): void {
    if (this.isDirectory(path)) return
    this.makeDirectory(parentOf(path))
    this.#set(this.#directory(parentOf(path))!, nameOf(path), new Directory())
  }

  /** Returns false if the source or the target directory does not exist. */
  rename(from: string, to: string): boolean {
    const node = this.#node(from)
    const source = this.#directory(parentOf(from))
    const target = this.#directory(parentOf(to))
    if (node === undefined || source === undefined || target === undefined) return false
    const [oldKey, name] = [this.#key(nameOf(from)), nameOf(to)]
    if (source !== target) {
      this.#change(source, (entries) => entries.delete(oldKey))
      this.#set(target, name, node)
      return true
    }
    this.#change(source, (entries) => {
      const moved = entries.get(oldKey)
      if (moved === undefined) return
      entries.delete(oldKey)
      entries.set(this.#key(name), { name, node: moved.node })
    })
    return true
  }

  remove(path: string): void {
    if (this.#node(path) === undefined) return
    const key = this.#key(nameOf(path))
    this.#change(this.#directory(parentOf(path))!, (entries) => entries.delete(key))
  }

  syncDirectory(path: string): void {
    this.#directory(path)?.sync()
  }

  /** Makes the oldest changes in the journal durable, by default all. */
  syncJournal(count: number = this.#journal.length): void {
    for (const directory of this.#journal.splice(0, count)) directory.sync(1)
  }

  /** Applies a crash. The content of a lost directory is lost with it. */
  crash(model: CrashModel): void {
    if (this.options.hasJournal !== true) {
      this.#root.crash(model)
      return
    }
    while (this.#journal.length > 0 && model.entry()) this.syncJournal(1)
    this.#journal.length = 0
    this.#root.crash({ ...model, entry: () => false })
  }

  #key(name: string): string {
    return this.options.ignoresCase ? name.toLowerCase() : name
  }

  #set(directory: Directory, name: string, node: Node): void {
    this.#change(directory, (entries) => entries.set(this.#key(name), { name, node }))
  }

  #change(directory: Directory, apply: Change): void {
    directory.change(apply)
    if (this.options.hasJournal) this.#journal.push(directory)
  }

  #directory(path: string): Directory | undefined {
    const node = this.#node(path)
    return node instanceof Directory ? node : undefined
  }

  #node(path: string): Node | undefined {
    let node: Node | undefined = this.#root
    if (path !== this.#last.path) this.#last = { path, names: this.#key(path).split('/') }
    for (const name of this.#last.names) {
      if (name === '') continue
      node = node instanceof Directory ? node.entries.get(name)?.node : undefined
    }
    return node
  }
}
