import { Ajv, type AnySchemaObject, type ErrorObject, type ValidateFunction } from 'ajv'
import { Ajv2019 } from 'ajv/dist/2019.js'
import { Ajv2020 } from 'ajv/dist/2020.js'
import { default as Ajv4 } from 'ajv-draft-04'

export type Draft = 4 | 6 | 7 | 2019 | 2020

const META_SCHEMAS = new Map<string, Draft>([
  ['json-schema.org/draft-04/schema', 4],
  ['json-schema.org/draft-06/schema', 6],
  ['json-schema.org/draft-07/schema', 7],
  ['json-schema.org/draft/2019-09/schema', 2019],
  ['json-schema.org/draft/2020-12/schema', 2020],
])

/**
 * @param uri the value of `$schema`
 * @returns undefined if it is not one of the five drafts
 */
export function draftOf(uri: unknown): Draft | undefined {
  if (typeof uri !== 'string') return undefined
  return META_SCHEMAS.get(uri.replace(/^https?:\/\//, '').replace(/#$/, ''))
}

const options = {
  strict: false,
  // `format` is only an annotation, and `pattern` is checked separately.
  validateFormats: false,
  logger: false,
} as const

function makeValidator(draft: Draft): ValidateFunction {
  if (draft === 4)
    return metaSchemaOf(new Ajv4.default(options), 'http://json-schema.org/draft-04/schema')
  if (draft === 2019) {
    return metaSchemaOf(new Ajv2019(options), 'https://json-schema.org/draft/2019-09/schema')
  }
  if (draft === 2020) {
    return metaSchemaOf(new Ajv2020(options), 'https://json-schema.org/draft/2020-12/schema')
  }
  // Draft 7 only adds keywords to draft 6.
  return metaSchemaOf(new Ajv(options), 'http://json-schema.org/draft-07/schema')
}

/** The methods shared by ajv's classes for the drafts, which have no common type. */
interface Validator {
  removeKeyword(keyword: string): unknown
  addKeyword(keyword: string): unknown
  getSchema(uri: string): ValidateFunction | undefined
}

function metaSchemaOf(ajv: Validator, uri: string): ValidateFunction {
  // `uniqueItems` takes quadratic time, and duplicates in a schema are harmless.
  ajv.removeKeyword('uniqueItems')
  ajv.addKeyword('uniqueItems')
  return ajv.getSchema(uri)!
}

const validators = new Map<Draft, ValidateFunction>()

function validatorOf(draft: Draft): ValidateFunction {
  return validators.getOrInsertComputed(draft, () => makeValidator(draft))
}

/** Returns the meta-schema of a draft, which other schemas can reference. */
export const metaSchema = (draft: Draft): AnySchemaObject =>
  validatorOf(draft).schema as AnySchemaObject

/**
 * Validates a schema against the meta-schema of its draft. The schema itself is never compiled,
 * because that would generate code from it and run its patterns.
 *
 * @throws SyntaxError with the path
 */
export function checkKeywords(schema: unknown, draft: Draft): void {
  const validate = validatorOf(draft)
  if (validate(schema)) return
  const error = validate.errors![0]!
  throw new SyntaxError(`#${error.instancePath} ${reasonOf(error)}`)
}

function reasonOf({ keyword, message, params }: ErrorObject): string {
  if (keyword === 'enum') return `must be one of ${params.allowedValues.join(', ')}`
  return message ?? `violates ${keyword}`
}
