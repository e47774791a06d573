// Loads a schema file with its imports, for every command that takes one.

import { absolutePath } from '../../../../env/disk/absolute-path.ts'
import { textOf } from '../../../../util/text.ts'
import { MAX_SCHEMA_MIB, SchemaFiles } from '../../../embedded/seed/schema-files.ts'
import { LATEST_VERSION, schemaContent } from '../../../embedded/seed/schema-seed.ts'
import { diskStorage, type SchemaStorage } from '../../../embedded/seed/seed-storage.ts'
import { schemaTypeOfFile } from '../../../schema-registry/file-type.ts'
import type { Formats } from '../../../schema-registry/formats.ts'
import type { SchemaContent, SchemaReference, SchemaType } from '../../../schema-registry/model.ts'
import { fetchSource } from '../../../schema-registry/references.ts'
import { RegistryError } from '../../../schema-registry/registry-error.ts'
import type { Registry, ReviewedSchema } from '../../../schema-registry/review.ts'
import { importsOf } from '../../../schema-registry/schema-imports.ts'
import { parseSubject } from '../../../schema-registry/state/subject-name.ts'
import { readSchemaFile } from '../../context/schema-store.ts'

export interface SchemaFile extends ReviewedSchema {
  /** A reference to an imported file has the version `LATEST_VERSION`, and a key of {@link imports}. */
  readonly content: SchemaContent
  /** The imported files by their proposed subjects, each after those that it imports. */
  readonly imports: ReadonlyMap<string, SchemaContent>
  /** The absolute paths of those files. */
  readonly importPaths: readonly string[]
}

export interface FileOptions {
  /** Returns the type, given the one that the file's name or text shows. @throws UsageError */
  readonly typeOf: (shown: SchemaType | undefined) => SchemaType
  readonly protoPaths: readonly string[]
  /** Registered schemas that replace imported files. */
  readonly overrides?: Overrides | undefined
  /** Replaces the disk, and the file's name in messages. */
  readonly tree?: { readonly storage: SchemaStorage; readonly name: string } | undefined
  /** Replaces the advice about a missing import. The working directory is then not searched. */
  readonly foreignAdvice?: string | undefined
}

export interface Overrides {
  readonly references: readonly SchemaReference[]
  /** Supplies their context. */
  readonly subject: string
  readonly schemas: Registry['schemas']
}

/** @throws Error that names the file, if it is invalid or an import is missing */
export async function loadSchemaFile(
  formats: Formats,
  file: string,
  { typeOf, protoPaths, overrides, tree, foreignAdvice }: FileOptions,
): Promise<SchemaFile> {
  const name = tree?.name ?? file
  const schema = tree ? readFrom(tree, file) : readSchemaFile(file)
  const schemaType = typeOf(schemaTypeOfFile(file, schema))
  const given = { schema, schemaType, references: overrides?.references ?? [] }
  const assemble = async (
    content: SchemaContent,
    imports: SchemaFile['imports'],
    importPaths: readonly string[] = [],
  ): Promise<SchemaFile> => {
    const source = await fetchSource(overrides?.subject ?? '', content, ({ subject, version }) =>
      version === LATEST_VERSION
        ? imports.get(parseSubject(subject).name)!
        : overrides!.schemas.version(subject, version),
    )
    await formats.print(schemaType, source)
    return { name, schemaType, source, content, imports, importPaths }
  }
  const resolved = given.references.map(({ name }) => name)
  try {
    // A referenced schema can define more types than the one that names it.
    const complete = resolved.length > 0 && (await unlessInvalid(assemble(given, new Map())))
    if (complete) return complete
    const directory = foreignAdvice === undefined ? '' : absolutePath('/')
    const files = new SchemaFiles(
      {},
      directory,
      tree?.storage ?? diskStorage,
      protoPaths.map(absolutePath),
    )
    const found = await files.resolveFile(absolutePath(file), given, resolved)
    resolved.push(...found.content.references.map(({ name }) => name))
    const imports = Object.entries(found.subjects).map(
      ([name, { versions }]) => [name, schemaContent(versions![0]!)] as const,
    )
    const references = [...given.references, ...found.content.references]
    return await assemble({ ...found.content, references }, new Map(imports), files.importPaths)
  } catch (error) {
    const { message } = error as Error
    const named = !tree && message.startsWith(absolutePath(file)) ? message : `${name}: ${message}`
    const lacksImport = (await importsOf(schemaType, schema)).some(
      (name) => !resolved.includes(name),
    )
    if (!lacksImport) throw new Error(named, { cause: error })
    const remedy = `${foreignAdvice ?? FILE_ADVICE[schemaType]}${overrides ? `, or register it and add ${REFERENCE}` : ''}`
    throw new Error(`${named}. ${remedy}`, { cause: error })
  }
}

function readFrom({ storage, name }: NonNullable<FileOptions['tree']>, file: string): string {
  const content = storage.read(file, MAX_SCHEMA_MIB)
  if (content === undefined) throw new Error(`${name}: no such file`)
  return textOf(content)
}

const REFERENCE = '--reference NAME=SUBJECT:VERSION'
const FILE_ADVICE: Readonly<Record<SchemaType, string>> = {
  // An unknown Avro type can also be a misspelling.
  AVRO: 'If another .avsc file defines the type, put that file into the same directory',
  JSON: 'Refer to the other file by its relative path',
  PROTOBUF: "Specify the imported file's root directory with --proto-path",
}

export const isInvalid = (error: unknown): boolean =>
  error instanceof RegistryError && error.status === 422

const unlessInvalid = <T>(result: Promise<T>): Promise<T | undefined> =>
  result.catch((error: unknown) => (isInvalid(error) ? undefined : Promise.reject(error)))
