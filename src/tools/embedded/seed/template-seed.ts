import { invalidKey } from '../../../util/key-path.ts'
import { TEMPLATE_FIELDS } from '../../record-io/values/exact-records.ts'

/** The template of generated records, or of the rows of a data file. */
export interface TemplateSeed {
  /** A JSON template for the value, as an object or as text, or the path of a file with one. */
  readonly template?: string | object
  /** Like `template`, for a whole record with `key`, `value`, `headers`, `partition` and `timestamp`. */
  readonly recordTemplate?: string | object
}

/** Returns the name of the field that holds the template, if there is one. */
export const templateFieldOf = (seed: TemplateSeed): keyof TemplateSeed | undefined =>
  TEMPLATE_FIELDS.find((name) => seed[name] !== undefined)

/** Returns the path of the template, if it is in a file. */
export function templateFileOf(seed: TemplateSeed): string | undefined {
  const template = seed.template ?? seed.recordTemplate
  return typeof template === 'string' && !/^\s*[[{"]/.test(template) ? template : undefined
}

/** @returns the name of the field that holds the template @throws TypeError */
export function checkTemplate(at: string, seed: TemplateSeed): keyof TemplateSeed | undefined {
  const field = templateFieldOf(seed)
  if (field === undefined) return undefined
  if (field === 'template' && seed.recordTemplate !== undefined) {
    throw invalidKey(`${at}.template`, 'cannot be used with recordTemplate')
  }
  const template = seed[field]
  if (template !== null && ['string', 'object'].includes(typeof template)) return field
  throw invalidKey(`${at}.${field}`, 'must be an object, a list or the path of a JSON file')
}
