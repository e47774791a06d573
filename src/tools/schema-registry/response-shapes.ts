// The fields of a registry's responses on which the client relies. Other fields are allowed.

import type { JsonSchema } from '../http/schema.ts'
import { COMPATIBILITY_LEVELS } from './model.ts'

const TEXT: JsonSchema = { type: 'string' }
export const INTEGER: JsonSchema = { type: 'integer' }

const listOf = (items: JsonSchema): JsonSchema => ({ type: 'array', items })

function fields(
  required: Readonly<Record<string, JsonSchema>>,
  optional: Readonly<Record<string, JsonSchema>> = {},
): JsonSchema {
  return {
    type: 'object',
    properties: { ...optional, ...required },
    required: Object.keys(required),
  }
}

const SCHEMA_DETAILS = {
  id: INTEGER,
  subject: TEXT,
  version: INTEGER,
  schemaType: TEXT,
  references: listOf(fields({ name: TEXT, subject: TEXT, version: INTEGER })),
}

export const SCHEMA = fields({ schema: TEXT }, SCHEMA_DETAILS)
export const VERSION = fields({ schema: TEXT, id: INTEGER, version: INTEGER }, SCHEMA_DETAILS)
export const REGISTERED = fields({ id: INTEGER }, SCHEMA_DETAILS)
export const SUBJECTS = listOf(TEXT)
export const VERSION_NUMBERS = listOf(INTEGER)
export const SUBJECT_VERSIONS = listOf(fields({ subject: TEXT, version: INTEGER }))
export const CONTEXT_IDS = listOf(fields({ context: TEXT, id: INTEGER }))
export const CONFIG = fields({}, { compatibilityLevel: { ...TEXT, enum: COMPATIBILITY_LEVELS } })
export const VERDICT = fields({ is_compatible: { type: 'boolean' } }, { messages: listOf(TEXT) })
