// Loads a schema file with its imports, for every command that takes one.

import { absolutePath } from '../../../../env/disk/absolute-path.ts'
import { SchemaFiles } from '../../../embedded/seed/schema-files.ts'
import { LATEST_VERSION, schemaContent } from '../../../embedded/seed/schema-seed.ts'
import { diskStorage } from '../../../embedded/seed/seed-storage.ts'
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
}

export interface FileOptions {
  /** Returns the type, given the one that the file's name or text shows. @throws UsageError */
  readonly typeOf: (shown: SchemaType | undefined) => SchemaType
  readonly protoPaths: readonly string[]
  /** Registered schemas that replace imported files. */
  readonly overrides?: Overrides | undefined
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
  { typeOf, protoPaths, overrides }: FileOptions,
): Promise<SchemaFile> {
  const schema = readSchemaFile(file)
  const schemaType = typeOf(schemaTypeOfFile(file, schema))
  const given = { schema, schemaType, references: overrides?.references ?? [] }
  const assemble = async (
    content: SchemaContent,
    imports: SchemaFile['imports'],
  ): Promise<SchemaFile> => {
    const source = await fetchSource(overrides?.subject ?? '', content, ({ subject, version }) =>
      version === LATEST_VERSION
        ? imports.get(parseSubject(subject).name)!
        : overrides!.schemas.version(subject, version),
    )
    await formats.print(schemaType, source)
    return { name: file, schemaType, source, content, imports }
  }
  const resolved = given.references.map(({ name }) => name)
  try {
    // A referenced schema can define more types than the one that names it.
    const complete = resolved.length > 0 && (await unlessInvalid(assemble(given, new Map())))
    if (complete) return complete
    const files = new SchemaFiles({}, '', diskStorage, protoPaths.map(absolutePath))
    const found = await files.resolveFile(absolutePath(file), given, resolved)
    resolved.push(...found.content.references.map(({ name }) => name))
    const imports = Object.entries(found.subjects).map(
      ([name, { versions }]) => [name, schemaContent(versions![0]!)] as const,
    )
    const references = [...given.references, ...found.content.references]
    return await assemble({ ...found.content, references }, new Map(imports))
  } catch (error) {
    const { message } = error as Error
    const named = message.startsWith(absolutePath(file)) ? message : `${file}: ${message}`
    const lacksImport = (await importsOf(schemaType, schema)).some(
      (name) => !resolved.includes(name),
    )
    if (!lacksImport) throw new Error(named, { cause: error })
    const remedy = `${FILE_ADVICE[schemaType]}${overrides ? `, or register it and add ${REFERENCE}` : ''}`
    throw new Error(`${named}. ${remedy}`, { cause: error })
  }
}

const REFERENCE = '--reference NAME=SUBJECT:VERSION'
const FILE_ADVICE: Readonly<Record<SchemaType, string>> = {
  // An unknown Avro type can also be a misspelling.
  AVRO: 'If another .avsc file defines the type, put that file into the same directory',
  JSON: 'Refer to the other file by its relative path',
  PROTOBUF: "Specify the imported file's root directory with --proto-path",
}

const isInvalid = (error: unknown): boolean =>
  error instanceof RegistryError && error.status === 422

const unlessInvalid = <T>(result: Promise<T>): Promise<T | undefined> =>
  result.catch((error: unknown) => (isInvalid(error) ? undefined : Promise.reject(error)))
