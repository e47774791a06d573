// The schemas with which the console writes to a topic.

import { withBadRequestErrors } from '../../http/http-error.ts'
import { type Route, route } from '../../http/route.ts'
import { object, oneOf, text } from '../../http/schema.ts'
import { PARTS, type Part } from '../../record-io/schemas/schema-id-evidence.ts'
import { fileSerializer } from '../../record-io/schemas/schema-serializer.ts'
import {
  isFileSchema,
  type SchemaOverrides,
  SchemaResolver,
} from '../../record-io/schemas/topic-binding.ts'
import { hasSubject } from '../../record-io/schemas/topic-schemas.ts'
import type { ConsoleContext } from '../context.ts'
import { serializeText } from '../schemas/serialize-text.ts'

/** Has either a subject or a file. */
export interface SchemaName {
  readonly subject?: string
  readonly file?: string
  readonly message?: string | undefined
}

export type TopicSchemaNames = { readonly [P in Part]?: SchemaName }

export const resolverOf = (
  context: ConsoleContext,
  topic: string,
  overrides: SchemaOverrides = {},
): SchemaResolver =>
  new SchemaResolver({
    topic,
    binding: context.bindings?.().get(topic),
    overrides,
    hasSubject: async (subject) => hasSubject(await context.schemas(), subject),
  })

export const schemaRoutes = (): readonly Route<ConsoleContext>[] => [
  route({
    method: 'GET',
    path: '/topics/{topic}/schemas',
    handle: async ({ context, params }): Promise<TopicSchemaNames> => {
      const resolver = resolverOf(context, params.topic!)
      const names: { [P in Part]?: SchemaName } = {}
      for (const part of PARTS) {
        const schema = await resolver.resolve(part)
        if (schema === undefined) continue
        names[part] = isFileSchema(schema) ? { file: schema.file, message: schema.message } : schema
      }
      return names
    },
  }),
  // Converts text to bytes with the topic's schema file.
  route({
    method: 'POST',
    path: '/topics/{topic}/serialize',
    body: object({ json: text(), part: oneOf(PARTS) }, { message: text() }),
    handle: ({ context, params, body: { json, part, message } }) =>
      withBadRequestErrors(async () => {
        const file = resolverOf(context, params.topic!, { [part]: { message } }).fileOf(part)
        if (file === undefined)
          throw new TypeError(`Topic ${params.topic} has no schema file for its ${part}s`)
        const { formats } = await context.schemas()
        return serializeText(await fileSerializer(formats, file), json, part)
      }),
  }),
]
