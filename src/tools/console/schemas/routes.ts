import { HttpError, withBadRequestErrors } from '../../http/http-error.ts'
import { type Route, route } from '../../http/route.ts'
import { flag, integer, list, type Of, object, oneOf, text } from '../../http/schema.ts'
import type { GeneratorSchema } from '../../record-io/generate/model.ts'
import { PARTS } from '../../record-io/schemas/schema-id-evidence.ts'
import { schemaSerializer } from '../../record-io/schemas/schema-serializer.ts'
import { parseReference, requireNoOtherWriter } from '../../schema-registry/administration.ts'
import {
  SCHEMA_TYPES,
  type SchemaContent,
  type SubjectSchema,
} from '../../schema-registry/model.ts'
import type { SchemaRegistry } from '../../schema-registry/registry.ts'
import { ReferencedSchemaError, RegistryError } from '../../schema-registry/registry-error.ts'
import { registerReviewed } from '../../schema-registry/review.ts'
import type { ConsoleContext } from '../context.ts'
import { targetChanged } from '../target.ts'
import { resolverOf } from '../topics/schema-routes.ts'
import { checkSchema, comparison, formatSchema, type SchemaComparison } from './comparison.ts'
import type { ExampleGenerator } from './example.ts'
import type { SchemaExample } from './example-job.ts'
import { subjectDetail, subjectsOverview } from './overview.ts'
import { serializeText } from './serialize-text.ts'

/** A schema version, optionally compared with another version. */
export interface SchemaDetail extends SubjectSchema {
  /** The schema formatted for display. */
  readonly text: string
  readonly comparison?: SchemaComparison
}

/** The limit of the registry's own API. */
const MAX_SCHEMA_MIB = 2

const NewSchema = object({
  schemaType: oneOf(SCHEMA_TYPES),
  schema: text(),
  references: text('One NAME=SUBJECT:VERSION per line.'),
})

export const schemasRoutes = (): readonly Route<ConsoleContext>[] => [
  ...viewRoutes(),
  ...exampleRoutes(),
  ...changeRoutes(),
]

const viewRoutes = (): readonly Route<ConsoleContext>[] => [
  route({
    method: 'GET',
    path: '/schemas',
    query: { search: text(), all: flag() },
    handle: ({ context, query }) =>
      withRegistry(context, (registry) => subjectsOverview(registry, query.search, query.all)),
  }),
  route({
    method: 'GET',
    path: '/schemas/{subject}',
    handle: ({ context, params }) =>
      withRegistry(context, (registry) => subjectDetail(registry, params.subject!)),
  }),
  route({
    method: 'GET',
    path: '/schemas/{subject}/{version}',
    query: { since: integer('Version to compare with.', 1) },
    handle: ({ context, params, query: { since } }) =>
      withRegistry(context, async (registry): Promise<SchemaDetail> => {
        const version = (which: string | number) =>
          registry.version(params.subject!, which, { deleted: true })
        const schema = await version(params.version!)
        const shown = { ...schema, text: formatSchema(schema) }
        if (since === undefined) return shown
        return { ...shown, comparison: await comparison(registry, await version(since), schema) }
      }),
  }),
]

function exampleRoutes(): readonly Route<ConsoleContext>[] {
  let generator: Promise<ExampleGenerator> | undefined
  const exampleOf = async (schema: GeneratorSchema, nowMs: number): Promise<SchemaExample> => {
    // The module contains the worker's script, which is large.
    generator ??= import('./example.ts').then(({ ExampleGenerator }) => new ExampleGenerator())
    return (await generator).generate(schema, nowMs)
  }
  return [
    route({
      method: 'GET',
      path: '/schemas/{subject}/{version}/example',
      handle: ({ context, params }) =>
        withRegistry(context, async (registry) => {
          const schema = await registry.version(params.subject!, params.version!)
          const source = await registry.source(schema)
          return exampleOf({ type: schema.schemaType, source }, context.nowMs())
        }),
    }),
    route({
      method: 'GET',
      path: '/topics/{topic}/example',
      handle: ({ context, params }) =>
        withRegistry(context, async (registry) => {
          const choice = await resolverOf(context, params.topic!).resolve('value')
          if (choice === undefined) return { problem: 'the topic has no schema' }
          const { schema, source, message } = await schemaSerializer(
            registry,
            registry.formats,
            choice,
          )
          return exampleOf({ type: schema.schemaType, source, message }, context.nowMs())
        }),
    }),
  ]
}

const changeRoutes = (): readonly Route<ConsoleContext>[] => [
  route({
    method: 'POST',
    path: '/schemas/{subject}/register',
    body: NewSchema,
    handle: ({ context, params, body }) =>
      withRegistry(context, async (registry) => {
        await requireNoOtherWriter(context.brokers())
        const store = { schemas: registry, formats: registry.formats }
        const content = await requestOf(body)
        const { id, version } = await registerReviewed(store, params.subject!, content)
        return { id, version }
      }),
  }),
  route({
    method: 'POST',
    path: '/schemas/{subject}/check',
    body: NewSchema,
    handle: ({ context, params, body }) =>
      withRegistry(context, async (registry) =>
        checkSchema(registry, params.subject!, await requestOf(body)),
      ),
  }),
  // Deletes one version, or the whole subject.
  route({
    method: 'POST',
    path: '/schemas/{subject}/delete',
    body: object(
      { permanent: flag() },
      { version: integer(undefined, 1), versions: list(integer()) },
    ),
    handle: ({ context, params, body: { version, versions, permanent } }) =>
      withRegistry(context, async (registry) => {
        await requireNoOtherWriter(context.brokers())
        const current = versions && (await registry.versions(params.subject!, { deleted: true }))
        if (current?.some((each) => !versions!.includes(each)))
          throw targetChanged(`Subject ${params.subject} has got a new version`)
        if (version === undefined) await registry.deleteSubject(params.subject!, { permanent })
        else await registry.deleteVersion(params.subject!, version, { permanent })
        return {}
      }),
  }),
  // Converts JSON to the bytes that a Confluent serializer would produce.
  route({
    method: 'POST',
    path: '/schemas/{subject}/serialize',
    body: object(
      { json: text() },
      { version: integer(undefined, 1), message: text(), part: oneOf(PARTS) },
    ),
    handle: ({ context, params, body: { json, part = 'value', ...choice } }) =>
      withRegistry(context, (registry) =>
        withBadRequestErrors(async () => {
          const target = { subject: params.subject!, ...choice }
          // An edited record keeps its schema, even if that version is soft-deleted.
          const schemas: Parameters<typeof schemaSerializer>[0] = {
            version: (subject, version) =>
              registry.version(subject, version, { deleted: version !== 'latest' }),
            source: (schema) => registry.source(schema),
          }
          return serializeText(
            await schemaSerializer(schemas, registry.formats, target),
            json,
            part,
          )
        }),
      ),
  }),
]

const requestOf = ({ references, ...schema }: Of<typeof NewSchema>): Promise<SchemaContent> =>
  withBadRequestErrors(() => {
    if (schema.schema.length + references.length > MAX_SCHEMA_MIB * 2 ** 20) {
      throw new TypeError(`The schema exceeds the limit of ${MAX_SCHEMA_MIB} MiB`)
    }
    const lines = references.split('\n').filter((line) => line.trim() !== '')
    return { ...schema, references: lines.map(parseReference) }
  })

/** @throws HttpError converted from a RegistryError */
async function withRegistry<T>(
  { schemas }: ConsoleContext,
  operation: (registry: SchemaRegistry) => Promise<T>,
): Promise<T> {
  try {
    return await operation(await schemas())
  } catch (error) {
    if (!(error instanceof RegistryError)) throw error
    const { status, errorCode } = error
    const message = error instanceof ReferencedSchemaError ? error.explanation : error.message
    throw new HttpError(status, `${errorCode}`, message, undefined, { cause: error })
  }
}
