import { errorAt, type Problem, withKeyName } from '../../../util/key-path.ts'
import { textOf } from '../../../util/text.ts'
import { schemaTypeOfFile } from '../../schema-registry/file-type.ts'
import type { SchemaContent, SchemaReference, SchemaType } from '../../schema-registry/model.ts'
import { importsOf, topLevelAvroNames } from '../../schema-registry/schema-imports.ts'
import {
  LATEST_VERSION,
  type SchemaSeed,
  type SubjectSeed,
  type SubjectSeeds,
  schemaContent,
  schemaPathOf,
} from './schema-seed.ts'
import { directoryOf, pathIn, type SchemaStorage } from './seed-storage.ts'

export const MAX_SCHEMA_MIB = 32
const ABSOLUTE_URI = /^(\/|[a-z][a-z\d+.-]*:)/i

/** Some projects write a relative path as `file://address.json`. */
const relativeName = (name: string): string => name.replace(/^file:(\/\/)?(?!\/)/, '')

/** A registered schema has no file name, so its references to itself must be fragments. */
function withoutOwnName(schema: string, name: string): string {
  if (schema.includes('"$id"')) return schema
  return schema.replace(/("\$ref"\s*:\s*")([^"#]*)#?/g, (all, start: string, file: string) =>
    file === name ? `${start}#` : all,
  )
}

/**
 * Replaces the paths in a seed's subjects with the files' text. Each imported file becomes a reference
 * to the subject that has it as its last version, or else to a new subject with the name of the import.
 */
export class SchemaFiles {
  /** The finished subjects, each after those that it imports. */
  readonly #resolved = new Map<string, SubjectSeed>()
  readonly #declared: ReadonlyMap<string, SubjectSeed>
  /** The subject of each path. */
  readonly #owners = new Map<string, string>()
  /** The path of each subject that only an import defines. */
  readonly #imported = new Map<string, string>()
  readonly #texts = new Map<string, string | undefined>()
  private readonly directory: string
  private readonly storage: SchemaStorage
  private readonly protoPaths: readonly string[]

  /**
   * @param directory the prefix of relative paths
   * @param protoPaths further directories of Protobuf imports, which are searched first
   */
  constructor(
    subjects: SubjectSeeds,
    directory: string,
    storage: SchemaStorage,
    protoPaths: readonly string[] = [],
  ) {
    this.directory = directory
    this.storage = storage
    this.protoPaths = protoPaths
    this.#declared = new Map(Object.entries(subjects))
    for (const [subject, { versions = [] }] of this.#declared) {
      const path = this.#pathOf(versions.at(-1))
      if (path !== undefined && !this.#owners.has(path)) this.#owners.set(path, subject)
    }
  }

  /** @throws TypeError that names the subject and the file */
  async resolve(): Promise<SubjectSeeds> {
    for (const subject of this.#declared.keys()) {
      try {
        await this.#resolveSubject(subject, [])
      } catch (error) {
        throw errorAt(`schemas.${subject}`, (error as Error).message, { cause: error })
      }
    }
    return Object.fromEntries(this.#resolved)
  }

  /**
   * Finds the imports of one file that the caller has read.
   *
   * @param provided the imports that need no file
   * @returns its text and references, and the subjects of all imported files
   * @throws TypeError that names the file
   */
  async resolveFile(
    file: string,
    { schema, schemaType }: Pick<SchemaContent, 'schema' | 'schemaType'>,
    provided: readonly string[],
  ): Promise<{ content: SchemaContent; subjects: SubjectSeeds }> {
    const path = pathIn(this.directory, file)
    this.#texts.set(path, schema)
    const content = schemaContent(await this.#load(path, { schemaType }, [], provided))
    return { content, subjects: Object.fromEntries(this.#resolved) }
  }

  /** The paths of the files that were loaded as imports. */
  get importPaths(): readonly string[] {
    return [...this.#imported.values()]
  }

  /** Adds the schema's file to a problem with a subject, or with one of its versions. */
  withFile(problem: Problem): Problem {
    const { keyPath } = problem
    for (const [subject, file] of this.#imported) {
      const keys = [`schemas.${subject}`, `schemas.${subject}.versions[0]`]
      if (!keys.some((key) => key === keyPath)) continue
      return { message: withKeyName(problem, `${file}, imported as the subject ${subject}`) }
    }
    const file = this.#pathOf(this.#versionAt(keyPath))
    if (file === undefined) return problem
    return { keyPath, message: withKeyName(problem, `${keyPath}: ${file}`) }
  }

  /** Returns the declared version with this path. A subject's path selects its last version. */
  #versionAt(keyPath: string | undefined): SchemaSeed | undefined {
    for (const [subject, { versions = [] }] of this.#declared) {
      if (keyPath === `schemas.${subject}`) return versions.at(-1)
      const version = versions.find((_, i) => keyPath === `schemas.${subject}.versions[${i}]`)
      if (version !== undefined) return version
    }
    return undefined
  }

  /** @param importers the chain of files that has led to this subject */
  async #resolveSubject(subject: string, importers: readonly string[]): Promise<void> {
    if (this.#resolved.has(subject)) return
    const seed = this.#declared.get(subject)!
    const versions: SchemaSeed[] = []
    for (const version of seed.versions ?? []) {
      const path = this.#pathOf(version)
      versions.push(path === undefined ? version : await this.#load(path, version, importers))
    }
    this.#resolved.set(subject, { ...seed, versions })
  }

  async #load(
    path: string,
    given: Omit<SchemaSeed, 'schema'>,
    importers: readonly string[],
    provided: readonly string[] = [],
  ): Promise<SchemaSeed> {
    let schema = this.#text(path)
    if (schema === undefined) throw new TypeError(`${path}: no such file`)
    const schemaType = given.schemaType ?? schemaTypeOfFile(path, schema)!
    if (given.references !== undefined) return { ...given, schema, schemaType }
    const references: SchemaReference[] = []
    for (const name of await importsOf(schemaType, schema)) {
      if (provided.includes(name)) continue
      if (schemaType === 'JSON' && ABSOLUTE_URI.test(relativeName(name))) continue
      // The registry reports a name that nothing defines.
      const found = this.#find(schemaType, name, path)
      if (found === path && schemaType === 'JSON') schema = withoutOwnName(schema, name)
      if (found === undefined || found === path) continue
      const subject = await this.#import(found, name, schemaType, [...importers, path])
      // One Avro file can define several types, which must not be defined twice.
      if (schemaType === 'AVRO' && references.some((each) => each.subject === subject)) continue
      references.push({ name, subject, version: LATEST_VERSION })
    }
    return { ...given, schema, schemaType, references }
  }

  /** Resolves an imported file, and returns its subject. */
  async #import(
    path: string,
    name: string,
    schemaType: SchemaType,
    importers: readonly string[],
  ): Promise<string> {
    if (importers.includes(path)) {
      throw new TypeError(
        `a schema registry cannot store the circular imports ${[...importers, path].join(' -> ')}. Move these types into one file`,
      )
    }
    const owner = this.#owners.get(path)
    if (owner !== undefined) {
      await this.#resolveSubject(owner, importers)
      return owner
    }
    const version = await this.#load(path, { schemaType }, importers)
    const subject = this.#unusedSubject(relativeName(name).replace(/^(\.\.?\/)+/, ''))
    this.#owners.set(path, subject)
    this.#imported.set(subject, path)
    // The seed may list the subject only to set its compatibility level.
    this.#resolved.delete(subject)
    this.#resolved.set(subject, { ...this.#declared.get(subject), versions: [version] })
    return subject
  }

  /** Adds a number if different files are imported by the same name. */
  #unusedSubject(name: string): string {
    for (let number = 1; ; number++) {
      const subject = number === 1 ? name : `${name}-${number}`
      const seed = this.#resolved.get(subject) ?? this.#declared.get(subject)
      if (!seed?.versions?.length) return subject
    }
  }

  #find(type: SchemaType, name: string, importer: string): string | undefined {
    if (type === 'AVRO') return this.#findAvroType(name, importer)
    const roots = type === 'JSON' ? [directoryOf(importer)] : this.#protobufRoots(importer)
    const paths = roots.map((root) => pathIn(root, relativeName(name)))
    const found = paths.find((path) => this.#text(path) !== undefined)
    // A JSON reference can also name an `$id` inside the schema.
    if (found !== undefined || type === 'JSON') return found
    throw new TypeError(
      `${importer} imports ${name}, but none of these files exists: ${paths.join(', ')}`,
    )
  }

  /** Returns the file's directory and its parents, up to the first that contains the seed. */
  #protobufRoots(importer: string): string[] {
    const seedDirectory = pathIn(this.directory, '')
    let root = directoryOf(importer)
    const roots = [root]
    while (!seedDirectory.startsWith(root) && !root.endsWith('../')) {
      root = directoryOf(root.slice(0, -1))
      roots.push(root)
    }
    return [...this.protoPaths.map((each) => `${each}/`), ...roots]
  }

  /** Avro has no import statement, so this searches the seed's files, and then the importer's directory. */
  #findAvroType(name: string, importer: string): string | undefined {
    const defines = (path: string): boolean =>
      topLevelAvroNames(this.#text(path) ?? '').includes(name)
    const known = [...this.#owners.keys()].find(defines)
    if (known !== undefined) return known
    const siblings = this.storage.list(directoryOf(importer))
    const found = siblings.filter((path) => /\.avsc$/i.test(path) && defines(path))
    if (found.length <= 1) return found[0]
    throw new TypeError(
      `${importer} uses ${name}, which ${found.sort().join(' and ')} define. Add the right file to the seed as a subject`,
    )
  }

  #pathOf(version: SchemaSeed | undefined): string | undefined {
    const path = version && schemaPathOf(version)
    return path && pathIn(this.directory, path)
  }

  #text(path: string): string | undefined {
    if (this.#texts.has(path)) return this.#texts.get(path)
    const content = this.storage.read(path, MAX_SCHEMA_MIB)
    try {
      this.#texts.set(path, content && textOf(content).replaceAll(/\r\n?/g, '\n'))
    } catch (error) {
      throw new TypeError(`${path}: ${(error as Error).message}`, { cause: error })
    }
    return this.#texts.get(path)
  }
}
