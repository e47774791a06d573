// Identifies the same result in different runs, although it may contain timestamps and generated ids.

import { createHash } from '../../../env/crypto.ts'
import {
  isArray,
  isObject,
  type Json,
  JsonError,
  parseJson,
  printJson,
} from '../../../util/json.ts'
import type { RecordView } from '../../admin/views.ts'

/** Maximum number of fields of a key or value. A larger one is a single field. */
const MAX_FIELDS = 100
/** Maximum length of a field that is stored as it is, and not as a hash. */
const MAX_FIELD_LENGTH = 44

/** The parts of a record's key and value, by a path such as `value.order.id`. */
export type Fields = Readonly<Record<string, string>>
type Field = readonly [path: string, value: string]
type Results = readonly { readonly fields: Fields }[]

/** Splits JSON and registered Avro and Protobuf into their scalars, and other text into words. */
export function fieldsOf(record: RecordView, splits: boolean): Fields {
  const { keyBytes, decodedKey, valueBytes, decodedValue } = record
  const part = (path: string, bytes: Buffer | null, decoded: unknown): readonly Field[] => {
    if (bytes === null) return []
    const text = (): string => (decoded === undefined ? bytes.toString() : JSON.stringify(decoded))
    const fields = splits ? splitText(path, text()) : []
    const isSplit = fields.length > 0 && fields.length <= MAX_FIELDS
    return isSplit ? fields : [[path, bytes.toString('latin1')]]
  }
  const all = [...part('key', keyBytes, decodedKey), ...part('value', valueBytes, decodedValue)]
  return Object.fromEntries(all.map(([path, value]) => [path, shortened(value)]))
}

function splitText(path: string, text: string): readonly Field[] {
  try {
    if (/^\s*[[{]/.test(text)) return scalarsOf(path, parseJson(text))
  } catch (error) {
    if (!(error instanceof JsonError)) throw error
  }
  const isBinary = /[^\P{Cc}\s]|\ufffd/u.test(text)
  const words = isBinary ? [] : text.split(/[\s,;|:]/, MAX_FIELDS + 1)
  return words.length > 1 ? words.map((word, i) => [`${path} (word ${i + 1})`, word]) : []
}

function scalarsOf(path: string, json: Json): readonly Field[] {
  if (isArray(json)) return json.flatMap((each, i) => scalarsOf(`${path}[${i}]`, each))
  if (isObject(json)) return [...json].flatMap(([name, each]) => scalarsOf(`${path}.${name}`, each))
  return [[path, typeof json === 'string' ? json : printJson(json)]]
}

const shortened = (value: string): string =>
  value.length > MAX_FIELD_LENGTH ? createHash('sha256').update(value).digest('base64') : value

const identityOf = ({ fields }: Results[number], paths: readonly string[]): string =>
  JSON.stringify(paths.map((path) => fields[path]))

export interface Matching {
  /** The fields that identify a result. */
  readonly paths: readonly string[]
  /** The fields that differ between undisturbed runs. */
  readonly generated: readonly string[]
  /** The fields that differ only in the trial, such as a counter that a restart has reset. */
  readonly changed: readonly string[]
}

/**
 * Selects the fields by which the results of a trial in one topic are compared with those of the first undisturbed run.
 * @param isPerRecord whether each input record has a result, so that their number does not depend on batching
 */
export function matchResults(
  actual: Results,
  [expected = [], ...others]: readonly Results[],
  isPerRecord: boolean,
): Matching {
  const all = [...new Set([...expected, ...actual].flatMap(({ fields }) => Object.keys(fields)))]
  const candidates = all.slice(0, 2 * MAX_FIELDS)
  const stable = others.reduce(
    // A test may end before the last result has been written.
    (paths, run) => agreeing(paths, run, expected, (a, b) => isPartOf(a, b) || isPartOf(b, a)),
    candidates,
  )
  const generated = candidates.filter((path) => !stable.includes(path))
  const paths = agreeing(stable, actual, expected, (a, b) => [...a.keys()].every((id) => b.has(id)))
  const isDistinctive = countsBy(expected, paths).size === countsBy(expected, stable).size
  return expected.length > 0 && (isDistinctive || (isPerRecord && actual.length < expected.length))
    ? { paths, generated, changed: stable.filter((path) => !paths.includes(path)) }
    : { paths: stable, generated, changed: [] }
}

/** The results of one run in one topic, and its input records. */
export interface Run {
  readonly results: Results
  readonly input: Results
}

/**
 * Returns the generated fields that results copy from their input, such as a random order id from the test. They
 * cannot match results across runs, but they identify duplicates within one. Returns none if they are not unique.
 */
export function copiedFields(
  { paths, generated }: Matching,
  trial: Run,
  reference: Run,
): readonly string[] {
  const copied = [trial, reference].reduce((left, { results, input }) => {
    const values = new Set(input.flatMap(({ fields }) => Object.values(fields)))
    return left.filter((path) => results.every(({ fields }) => values.has(fields[path]!)))
  }, generated)
  const { results } = reference
  return countsBy(results, [...paths, ...copied]).size === results.length ? copied : []
}

/** Returns a function that identifies the results of one run. It numbers those that differ only in copied fields. */
export function identifier(
  paths: readonly string[],
  copied: readonly string[],
): (result: Results[number]) => string {
  const variants = new Map<string, Map<string, number>>()
  return (result) => {
    const id = identityOf(result, paths)
    const variant = identityOf(result, copied)
    const numbers = variants.getOrInsertComputed(id, () => new Map())
    const number = numbers.getOrInsert(variant, numbers.size)
    return `${id}${number}`
  }
}

type Counts = ReadonlyMap<string, number>

/** Returns fields in whose combination two runs agree. Those with the most common values are preferred. */
function agreeing(
  paths: string[],
  a: Results,
  b: Results,
  agree: (a: Counts, b: Counts) => boolean,
): string[] {
  const agreeIn = (some: readonly string[]): boolean => agree(countsBy(a, some), countsBy(b, some))
  if (agreeIn(paths)) return paths
  const single = paths.filter((path) => agreeIn([path]))
  if (agreeIn(single)) return single
  const sizes = new Map(single.map((path) => [path, countsBy(a, [path]).size]))
  const chosen: string[] = []
  for (const path of single.toSorted((x, y) => sizes.get(y)! - sizes.get(x)!))
    if (agreeIn([...chosen, path])) chosen.push(path)
  return chosen
}

const isPartOf = (a: Counts, b: Counts): boolean => [...a].every(([id, n]) => n <= (b.get(id) ?? 0))

export const countsBy = (results: Results, paths: readonly string[]): Counts =>
  countsOf(results.map((each) => identityOf(each, paths)))

export function countsOf(ids: readonly string[]): Counts {
  const counts = new Map<string, number>()
  for (const id of ids) counts.set(id, (counts.get(id) ?? 0) + 1)
  return counts
}
