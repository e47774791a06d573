import { create, createFileRegistry, type DescFile, type FileRegistry } from '@bufbuild/protobuf'
import { type FileDescriptorProto, FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt'
import { builtIn } from './built-in.ts'
import { link } from './link.ts'
import { mapEntries } from './map-entries.ts'
import { MissingImportError } from './missing-import-error.ts'
import { interpretOptions } from './options.ts'
import { isBase64, type Parsed, parse } from './parse.ts'
import { printFile } from './print/index.ts'
import { newSourceDetails, type SourceDetails } from './source-details.ts'
import { Symbols } from './symbols.ts'
import { validate } from './validate/index.ts'

/** The registry's `SchemaSource`. */
export interface Source {
  readonly schema: string
  readonly references: readonly { readonly name: string; readonly schema: string }[]
}

export interface Schema {
  readonly file: DescFile
  /** The file and all its imports. */
  readonly registry: FileRegistry
  readonly details: SourceDetails
}

/** The name of the schema's own file, which no other file imports. */
const OWN_NAME = 'default'
const IMPORT_DEPTH_MAX = 500
const MESSAGE_MAX = 500

/** Cached because records are decoded one at a time with the same source. */
const loaded = new WeakMap<Source, Schema>()

/**
 * Loads a schema and its imports.
 *
 * @throws SyntaxError if protoc would reject it
 */
export function load(source: Source): Schema {
  const schema = loaded.get(source) ?? read(source)
  loaded.set(source, schema)
  return schema
}

function read({ schema, references }: Source): Schema {
  const files = new Files(new Map(references.map(({ name, schema }) => [name, schema])))
  try {
    files.add(OWN_NAME, schema)
    const registry = files.described()
    const file = registry.getFile(OWN_NAME)!
    const { details } = files
    if (!isBase64(schema)) return { file, registry, details }
    // Descriptors can express things that source text cannot, so the printed text must be valid too.
    return read({ schema: printFile(file.proto, registry, details), references })
  } catch (cause) {
    // Names in the message can be as long as the schema.
    const { message } = cause as Error
    if (!(cause instanceof SyntaxError) || message.length <= MESSAGE_MAX) throw cause
    throw new SyntaxError(`${message.slice(0, MESSAGE_MAX)}…`)
  }
}

class Files {
  readonly details = newSourceDetails()
  readonly #texts: ReadonlyMap<string, string>
  /** In dependency order. */
  readonly #files = new Map<string, FileDescriptorProto>()
  readonly #parsed: (Parsed & { readonly visible: ReadonlySet<string> })[] = []
  /** The entry types that `map<>` fields generate, by full name. */
  readonly #generatedEntries = new Set<string>()
  readonly #descriptors = new Set<FileDescriptorProto>()
  readonly #symbols = new Symbols()
  /** The chain of imports currently being loaded. */
  readonly #path: string[] = []

  constructor(texts: ReadonlyMap<string, string>) {
    this.#texts = texts
  }

  add(name: string, schema: string): void {
    const parsed = parse(schema)
    const { file } = parsed
    file.name = name
    this.#path.push(name)
    for (const dependency of file.dependency) this.#import(dependency)
    for (const dependency of file.optionDependency) this.#import(dependency)
    this.#path.pop()
    this.#symbols.addFile(file)
    const visible = this.#visibleTo(file)
    link(file, this.#symbols, visible, this.details)
    if (isBase64(schema)) this.#descriptors.add(file)
    // Options are not applied yet, so this finds no declared entry types.
    else for (const { typeName } of mapEntries(file)) this.#generatedEntries.add(typeName)
    for (const dependency of file.optionDependency) visible.add(dependency)
    this.#files.set(name, file)
    this.#parsed.push({ ...parsed, visible })
  }

  /**
   * Interprets options and validates the files. This requires all files that define options to be
   * loaded.
   */
  described(): FileRegistry {
    interpretOptions(this.#parsed, this.#symbols, this.details, () => this.#registry())
    for (const { file } of this.#parsed) this.#addDeclaredEntries(file)
    const registry = this.#registry()
    const files = this.#parsed.map(({ file }) => registry.getFile(file.name)!)
    validate(files, registry)
    return registry
  }

  /** Confluent's Java client declares entry types in text too, with `option map_entry = true`. */
  #addDeclaredEntries(file: FileDescriptorProto): void {
    for (const { typeName, isWellFormed, precedesMessage } of mapEntries(file)) {
      if (this.#generatedEntries.has(typeName)) continue
      if (isWellFormed && precedesMessage) this.details.indexedEntries.add(typeName)
      if (!isWellFormed && !this.#descriptors.has(file)) {
        throw new SyntaxError(
          `message ${typeName.slice(1)} sets map_entry but is not the entry type of a map field: use map<KEY, VALUE>`,
        )
      }
    }
  }

  #registry(): FileRegistry {
    const set = create(FileDescriptorSetSchema, { file: [...this.#files.values()] })
    try {
      return createFileRegistry(set)
    } catch (cause) {
      throw new SyntaxError((cause as Error).message)
    }
  }

  #import(name: string): void {
    if (this.#files.has(name)) return
    if (this.#path.includes(name)) {
      throw new SyntaxError(`"${name}" imports itself: ${[...this.#path, name].join(' -> ')}`)
    }
    if (this.#path.length > IMPORT_DEPTH_MAX) throw new SyntaxError('imports are nested too deeply')
    const file = this.#texts.get(name) ?? builtIn(name)
    if (file === undefined) throw new MissingImportError(name)
    if (typeof file === 'string') this.add(name, file)
    else {
      for (const dependency of file.dependency) this.#import(dependency)
      this.#symbols.addFile(file)
      this.#files.set(name, file)
    }
  }

  /** Returns the file itself, its imports, and their transitive public imports. */
  #visibleTo(file: FileDescriptorProto): Set<string> {
    const visible = new Set(file.dependency)
    for (const name of visible) {
      const { dependency, publicDependency } = this.#files.get(name)!
      for (const index of publicDependency) visible.add(dependency[index]!)
    }
    return visible.add(file.name)
  }
}
