import type { Job } from '../../../env/threads/executor.ts'
import { textOf } from '../../../util/text.ts'
import { HttpError } from '../../http/http-error.ts'
import { type JsonSchema, validate } from '../../http/schema.ts'
import { configRequest, modeRequest, schemaRequest } from './bodies.ts'

/** The schema of each kind of request body. */
export const BODIES = { schema: schemaRequest, config: configRequest, mode: modeRequest } as const
export type BodyKind = keyof typeof BODIES

export interface BodyWork {
  readonly kind: BodyKind
  readonly bytes: Buffer
}

/** Either a value or an error message, because errors lose their class when they leave a worker. */
export interface BodyResult {
  readonly value?: unknown
  /** The validation error. */
  readonly error?: string
}

/**
 * Maximum size of the body without the schema text. That part is cloned between threads value by
 * value.
 */
const MAX_REST_LENGTH = 256 * 1024

/**
 * Parses a request body. A small body can contain a million arrays, which take hundreds of
 * milliseconds.
 */
export const bodyJob: Job<BodyWork, BodyResult> = {
  name: 'schema-registry-body',
  run: ({ kind, bytes }) => {
    try {
      return { value: parseValue(BODIES[kind], bytes) }
    } catch (error) {
      if (error instanceof HttpError) return { error: error.message }
      return { error: `the body is not valid JSON: ${(error as Error).message}` }
    }
  },
}

function parseValue(schema: JsonSchema, bytes: Buffer): unknown {
  const value = stripUnknownFields(schema, validate(schema, JSON.parse(textOf(bytes)), 'the body'))
  const { schema: _, ...rest } = value as { readonly schema?: string }
  if (JSON.stringify(rest).length <= MAX_REST_LENGTH) return value
  throw new HttpError(400, '', 'the body exceeds 256 KiB, not counting the schema')
}

/** Removes unknown fields, which would otherwise be stored and served. */
function stripUnknownFields(schema: JsonSchema, value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  const { items, properties, additionalProperties } = schema.anyOf?.[0] ?? schema
  if (Array.isArray(value)) {
    return items === undefined ? value : value.map((each) => stripUnknownFields(items, each))
  }
  if (properties === undefined || additionalProperties !== true) return value
  const entries = Object.entries(value).filter(([name]) => Object.hasOwn(properties, name))
  return Object.fromEntries(
    entries.map(([name, each]) => [name, stripUnknownFields(properties[name]!, each)]),
  )
}
