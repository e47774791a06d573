import { requireHeapForJson } from '../../../env/process/json-memory.ts'
import { nodeEventLoop, runInSlices, WorkBudget } from '../../../env/time/scheduler.ts'
import {
  isArray,
  isObject,
  type Json,
  JsonNumber,
  parseJsonInSlices,
  printJson,
} from '../../../util/json.ts'
import { fits } from '../../schema-registry/decoding/numbers.ts'
import { JsonText, type SeedValue } from './seed-value.ts'

/** The depth leaves room for the structure around a value of 1000 levels, the reader's default. */
export const EXACT_JSON = { rejectDuplicateKeys: true, maxDepth: 1010 } as const
/** A double needs far fewer characters, and checking a very long number is slow. */
const MAX_DOUBLE_LENGTH = 100
const RECORDS_PER_SLICE = 500
/** The fields of a seed that hold a template. */
export const TEMPLATE_FIELDS = ['template', 'recordTemplate'] as const

/** A YAML scalar whose spelling is not JSON, such as `007` or `True`. `text` is its JSON form. */
export class YamlScalar extends JsonNumber {
  readonly written: string

  constructor(json: string, written: string) {
    super(json)
    this.written = written
  }
}

/** Like `JSON.parse`, but rejects duplicate keys and keeps every list of `records` exact. */
export const parseWithRecords = async (text: string): Promise<unknown> =>
  plainDocument(await parseDocument(text))

/** Parses a text that may be large, and yields to the event loop meanwhile. @throws JsonError, TypeError */
export function parseDocument(text: string): Promise<Json> {
  requireHeapForJson(text)
  return runInSlices(nodeEventLoop, parseJsonInSlices(text, EXACT_JSON))
}

/** Like {@link plainValue}, but yields to the event loop between records. */
export async function plainDocument(
  json: Json,
  budget = new WorkBudget(RECORDS_PER_SLICE),
): Promise<unknown> {
  if (!isObject(json)) return plainValue(json)
  const entries: [string, unknown][] = []
  for (const [name, member] of json) {
    await budget.spend()
    if (hasTemplate(name, member)) entries.push([name, withTemplateAsText(member)])
    else if (!isArray(member)) entries.push([name, await plainDocument(member, budget)])
    else entries.push([name, await budget.map(member, itemConverter(name))])
  }
  return Object.fromEntries(entries)
}

/**
 * Converts JSON to plain values. A number that a double would change becomes a string. The keys, values
 * and headers in a list of `records` stay exact, and so do the schemas in a list of `versions`
 * and the templates of a topic.
 */
export function plainValue(json: Json): unknown {
  if (json instanceof JsonNumber) {
    const { text } = json
    return text.length <= MAX_DOUBLE_LENGTH && fits(text, 'double') ? Number(text) : text
  }
  if (isArray(json)) return json.map(plainValue)
  return mapMembers(json, (name, member) => {
    if (hasTemplate(name, member)) return withTemplateAsText(member)
    return isArray(member) ? member.map(itemConverter(name)) : plainValue(member)
  })
}

/** Tests for a topic's `generate`, or a topic with a `file`, that has a template. */
const hasTemplate = (name: string, json: Json): boolean =>
  isObject(json) &&
  (name === 'generate' || typeof json.get('file') === 'string') &&
  TEMPLATE_FIELDS.some((field) => json.has(field))

const withTemplateAsText = (json: Json): unknown => withDocumentAsText(json, TEMPLATE_FIELDS)

function itemConverter(listName: string): (item: Json) => unknown {
  if (listName === 'records') return plainRecord
  return listName === 'versions' ? plainVersion : plainValue
}

const plainVersion = (json: Json): unknown => withDocumentAsText(json, ['schema'])

const withDocumentAsText = (json: Json, documentNames: readonly string[]): unknown =>
  mapMembers(json, (name, member) => {
    const isDocument = documentNames.includes(name) && (isObject(member) || isArray(member))
    return isDocument ? printJson(member) : plainValue(member)
  })

/** Converts a record to the form of a `RecordSeed`, which the caller still has to validate. */
export function plainRecord(json: Json): unknown {
  return mapMembers(json, (name, member) => {
    if (name === 'key' || name === 'value') return seedValue(member)
    if (name !== 'headers') return plainValue(member)
    if (isArray(member)) return member.map(plainRecord)
    if (!isObject(member)) return plainValue(member)
    return orderedHeaders([...member].map(([key, value]) => [key, seedValue(value)]))
  })
}

/** Returns headers by name, or a list if an object would lose or reorder some. */
export function orderedHeaders(pairs: readonly (readonly [string, SeedValue])[]): object {
  const byName = Object.fromEntries(pairs)
  const names = Object.keys(byName)
  const isKept = pairs.every(([name], i) => name === names[i])
  return isKept ? byName : pairs.map(([name, value]) => ({ name, value }))
}

function mapMembers(json: Json, convert: (name: string, member: Json) => unknown): unknown {
  if (!isObject(json)) return json instanceof JsonNumber ? json.text : json
  return Object.fromEntries([...json].map(([name, member]) => [name, convert(name, member)]))
}

function seedValue(json: Json): SeedValue {
  if (json === null || typeof json === 'string') return json
  if (json instanceof YamlScalar) return new JsonText(json.text, json.written)
  const base64 = isObject(json) && json.size === 1 ? json.get('base64') : undefined
  return typeof base64 === 'string' ? { base64 } : new JsonText(printJson(json))
}
