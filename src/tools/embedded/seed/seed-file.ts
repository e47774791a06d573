import { jsonFitsHeap } from '../../../env/process/json-memory.ts'
import { isObject, parseJsonTree } from '../../../util/json.ts'
import { errorAt, type Locate } from '../../../util/key-path.ts'
import { textOf, textOrLatin1 } from '../../../util/text.ts'
import type { ReadLimits } from '../../record-io/read/read-limits.ts'
import { recordFile } from '../../record-io/read/record-file.ts'
import type { RecordSource } from '../../record-io/read/record-source.ts'
import type { RowOptions } from '../../record-io/read/row-options.ts'
import { EXACT_JSON, parseDocument, plainDocument } from '../../record-io/values/exact-records.ts'
import { jsonTextOf } from '../../record-io/values/seed-value.ts'
import { importCommand } from '../../record-io/write/import-command.ts'
import { RecordImport } from '../../record-io/write/record-import.ts'
import { contentDigest } from './digests.ts'
import { type LoadedSeed, locateIn } from './loaded-seed.ts'
import { hasSchemaFiles, schemaPathOf } from './schema-seed.ts'
import { checkSeed, type Seed, type TopicSeed } from './seed.ts'
import { namesSchemaFile, SCHEMA_FIELDS } from './seed-bindings.ts'
import { jsonOutline, withLine } from './seed-lines.ts'
import { directoryOf, diskStorage, pathIn, requireFile, type SeedStorage } from './seed-storage.ts'
import { parseYaml, type YamlSeed } from './seed-yaml.ts'
import { templateFieldOf, templateFileOf } from './template-seed.ts'

export type SeedFormat = 'yaml' | 'json' | 'jsonl' | 'csv' | 'tsv'

const SUFFIXES: Readonly<Record<string, SeedFormat>> = {
  yaml: 'yaml',
  yml: 'yaml',
  json: 'json',
  jsonl: 'jsonl',
  ndjson: 'jsonl',
  csv: 'csv',
  tsv: 'tsv',
  // The reader of data files detects these formats by their content.
  avro: 'jsonl',
  txt: 'jsonl',
  gz: 'jsonl',
}
const SEED_FIELDS = ['topics', 'groups', 'shareGroups', 'schemas']
/** Patterns for a record, a JSON array, JSON Lines, indented documents and keyed lines, none of which is a seed document. */
const JSON_ROWS = [
  /^\s*\{\s*"(key|value|topic|partition|offset|payload|headers|timestamp)"\s*:/i,
  /^\s*\[/,
  /^\s*\{.*\}\s*[\r\n]\ufeff?\{/,
  /[\r\n]\}\s*[\r\n]\ufeff?\{/,
  /^(?:[\w"][^\s{]*\t?|\{[^{}\n]*\}[:|\t])\{.*\}\s*?([\r\n]|$)/,
]
/** Marks a seed whose files have been read, so that it can be passed on as an option. */
const LOADED = Symbol('loaded')
/** The syntax tree of a document takes many times its size. Record files are parsed in chunks. */
export const MAX_MIB: Readonly<Record<SeedFormat, number>> = {
  yaml: 32,
  json: 128,
  jsonl: 1024,
  csv: 1024,
  tsv: 1024,
}

export const SEED_NAME_RULE = `the name of a seed file must end in .${Object.keys(SUFFIXES).join(', .')}`

const suffixOf = (path: string): string => /\.([^./\\]+)$/.exec(path)?.[1]?.toLowerCase() ?? ''

export const isSeedFile = (path: string): boolean => Object.hasOwn(SUFFIXES, suffixOf(path))

/** @throws TypeError for an unknown file extension */
export function seedFormatOf(path: string): SeedFormat {
  if (isSeedFile(path)) return SUFFIXES[suffixOf(path)]!
  throw new TypeError(
    `${path}: ${SEED_NAME_RULE}. To load it as a data file, ${seedAdvice(topicIn(path), path, {})}`,
  )
}

/** Validates a seed, or reads one from a path. @throws TypeError if it is invalid */
export async function loadSeed(seed: Seed | string): Promise<LoadedSeed> {
  if (typeof seed === 'string') return readSeed(seed, diskStorage)
  return LOADED in Object(seed) ? seed : withFiles(checkSeed(seed), '', diskStorage)
}

/** Like {@link loadSeed}, for a seed whose effects the data directory records. */
export async function loadTrackedSeed(seed: Seed | string): Promise<LoadedSeed> {
  const tracked = { ...(await loadSeed(seed)), isTracked: true }
  return Object.defineProperty(tracked, LOADED, { value: true })
}

/**
 * Reads a seed file and the files that it names, or the directory of a clone.
 * @param topic the default topic of a data file's records (default: its base name)
 * @throws TypeError if it is invalid
 */
export async function readSeed(
  path: string,
  storage: SeedStorage,
  topic?: string,
): Promise<LoadedSeed> {
  if (storage.isDirectory(path)) {
    const { readClone } = await import('./clone/clone-seed.ts')
    return withFiles(readClone(path, storage), '', storage)
  }
  const directory = directoryOf(path)
  if (isCloneFile(path, storage))
    throw new TypeError(`${path} is a part of a clone: specify its directory, ${directory || '.'}`)
  if (!suffixOf(path) && storage.open(path) === undefined)
    throw new TypeError(`${path}: no such file or directory`)
  const format = seedFormatOf(path)
  const parsed = await parseSeed(
    requireFile(storage, path, MAX_MIB[format]),
    format,
    path,
    topic,
    storage.limits,
  )
  return withFiles(parsed, directory, storage)
}

/** Reads the start of the description, because a seed can also have the name `clone.json`. */
function isCloneFile(path: string, storage: SeedStorage): boolean {
  if (!/(^|[/\\])clone\.json$|\.log$/.test(path)) return false
  const description = storage.read(`${directoryOf(path)}clone.json`, MAX_MIB.json)
  return description?.subarray(0, 100).includes('"samsa-clone"') ?? false
}

/** Tests whether a seed names data files or schema files. */
export const namesFiles = ({ topics = {}, schemas }: Seed): boolean =>
  Object.values(topics).some(
    (topic) =>
      (topic?.file ?? templateFileOf(topic?.generate ?? {})) !== undefined ||
      namesSchemaFile(topic),
  ) || hasSchemaFiles(schemas)

/**
 * Reads the data files and the schema files of a valid seed.
 * @param directory the prefix of relative paths
 * @throws TypeError
 */
export async function withFiles(
  seed: LoadedSeed,
  directory: string,
  storage: SeedStorage,
): Promise<LoadedSeed> {
  try {
    const templates = readTemplates(seed, directory, storage)
    const files = new Map<string, RecordSource>()
    const fileDigests = new Map<string, () => string>()
    for (const [name, topic] of Object.entries(seed.topics ?? {})) {
      if (topic?.file === undefined) continue
      const path = pathIn(directory, topic.file)
      const content = storage.read(path, MAX_MIB.jsonl)
      if (content === undefined) throw errorAt(`topics.${name}.file`, `${path}: no such file`)
      files.set(name, topicFile(name, topic, path, content, storage.limits))
      const digest = lazyDigest(content)
      const template = templates.get(name)
      const withTemplate = () => contentDigest(`${digest()} ${templateFieldOf(topic)} ${template}`)
      fileDigests.set(name, template === undefined ? digest : withTemplate)
    }
    for (const [name, topic] of Object.entries(seed.topics ?? {})) {
      if (topic?.generate === undefined) continue
      // The records themselves can differ in another release, which is no edit of the seed.
      const { count, keys, randomSeed, startTime } = topic.generate
      const options = [count, templates.get(name), keys, randomSeed, startTime]
      if (topic.generate.recordTemplate !== undefined) options.push('recordTemplate')
      fileDigests.set(name, lazyDigest(JSON.stringify(options)))
    }
    const loaded = { ...seed, ...(fileDigests.size > 0 && { files, templates, fileDigests }) }
    if (hasSchemaFiles(seed.schemas)) {
      const { SchemaFiles } = await import('./schema-files.ts')
      const schemaFiles = new SchemaFiles(seed.schemas!, directory, storage)
      loaded.schemas = await schemaFiles.resolve()
      loaded.locate = (problem) => locateIn(seed, schemaFiles.withFile(problem))
    }
    refuseFilesAsSubjects(loaded, directory, storage)
    if (Object.values(seed.topics ?? {}).some(namesSchemaFile)) {
      const { withBoundFiles } = await import('./bound-files.ts')
      loaded.topics = await withBoundFiles(seed, directory, storage)
    }
    return Object.defineProperty(loaded, LOADED, { value: true })
  } catch (error) {
    if (error instanceof TypeError) error.message = locateIn(seed, error)
    throw error
  }
}

/** A subject can be named like a file, so a string is always a subject. @throws TypeError */
function refuseFilesAsSubjects(seed: Seed, directory: string, storage: SeedStorage): void {
  for (const [name, topic] of Object.entries(seed.topics ?? {})) {
    for (const field of SCHEMA_FIELDS) {
      const schema = topic?.[field]
      if (typeof schema !== 'string' || !schemaPathOf({ schema })) continue
      if (Object.hasOwn(seed.schemas ?? {}, schema) || !storage.open(pathIn(directory, schema)))
        continue
      const text = JSON.stringify(schema)
      throw errorAt(
        `topics.${name}.${field}`,
        `${schema} is a file. For data without a schema id, write { file: ${text} }. For a subject with that name, write { subject: ${text} }`,
      )
    }
  }
}

/** Returns the text of each topic's template. @throws TypeError */
function readTemplates(
  { topics = {} }: Seed,
  directory: string,
  storage: SeedStorage,
): Map<string, string> {
  const templates = new Map<string, string>()
  for (const [name, topic] of Object.entries(topics)) {
    const owner = topic?.generate ?? topic ?? {}
    const field = templateFieldOf(owner)
    if (field === undefined) continue
    const template = owner[field]
    const at = `topics.${name}.${topic!.generate ? 'generate.' : ''}${field}`
    const file = templateFileOf(owner)
    if (file === undefined) {
      templates.set(name, typeof template === 'string' ? template : jsonTextOf(at, template))
      continue
    }
    const path = pathIn(directory, file)
    const content = storage.read(path, MAX_MIB.json)
    if (content === undefined) throw errorAt(at, `${path}: no such file`)
    templates.set(name, textOf(content))
  }
  return templates
}

function lazyDigest(content: string | Uint8Array): () => string {
  let digest: string | undefined
  return () => {
    digest ??= contentDigest(content)
    return digest
  }
}

function topicFile(
  name: string,
  topic: TopicSeed,
  path: string,
  content: Buffer,
  limits: ReadLimits | undefined,
): RecordSource {
  return recordFile(content, path, () => name, {
    ...topic,
    decodesAvro: Boolean(topic.valueSchema),
    hasSchema: Boolean(topic.valueSchema),
    isForTemplate: templateFieldOf(topic) !== undefined,
    limits,
    advise: (changes) => topicAdvice(topic, changes),
  })
}

const seedAdvice = (topic: string, file: string, options: RowOptions): string =>
  `save this as seed.json, and use that seed: ${JSON.stringify({ topics: { [topic]: { file, ...options } } })}`

const dataAdvice = (topic: string, at: string, changes: RowOptions): string =>
  at.includes('.')
    ? seedAdvice(topic, at, changes)
    : `run: ${importCommand([topic || 'TOPIC', 'FILE'], changes)}`

function topicAdvice(topic: RowOptions, changes: RowOptions): string {
  const names = Object.keys(changes) as (keyof RowOptions)[]
  const removed = names.filter((name) => changes[name] === undefined && topic[name] !== undefined)
  const added = `add ${JSON.stringify(changes, null, 1).slice(3, -2).replaceAll('\n', '')} to the topic`
  return removed.length === 0 ? `${added}.` : `${added}, and remove ${removed.join(', ')}.`
}

/** @param at a path, or a description if the content is from a request */
function dataFile(
  content: string | Uint8Array,
  format: SeedFormat,
  at: string,
  topic: string,
  limits: ReadLimits | undefined,
): RecordSource {
  const options = { advise: (changes: RowOptions) => dataAdvice(topic, at, changes), limits }
  const name = at.includes('.') ? at : `.${format}`
  return recordFile(content, name, (named = topic) => named, options)
}

/** Returns the text of a seed document, or undefined for a data file. @throws EncodingError */
function documentText(content: string | Uint8Array, format: SeedFormat): string | undefined {
  if (format !== 'yaml' && format !== 'json') return undefined
  try {
    const text = typeof content === 'string' ? content : textOf(content)
    return format === 'json' && JSON_ROWS.some((pattern) => pattern.test(text)) ? undefined : text
  } catch (error) {
    // Only a data file can have another encoding.
    const text = textOrLatin1(content as Uint8Array)
    if (format === 'yaml' || SEED_FIELDS.some((name) => text.includes(`"${name}"`))) throw error
    return undefined
  }
}

/**
 * Parses and validates seed content. YAML and JSON have the structure of a {@link Seed}. JSONL has one record
 * per line, and CSV has a header row followed by one record per row.
 * @param at the source to name in errors, such as the file's path
 * @param topic the default topic; `orders` for `orders.csv`
 * @throws TypeError with the location of the problem
 */
export async function parseSeed(
  content: string | Uint8Array,
  format: SeedFormat,
  at: string,
  topic: string = topicIn(at),
  limits?: ReadLimits,
): Promise<LoadedSeed> {
  let locate: Locate = ({ message }) => `${at}: ${message}`
  let advice = ''
  try {
    const text = documentText(content, format)
    if (text !== undefined) {
      const { json, outline, warnings } = await (format === 'yaml'
        ? parseYamlSeed(text, limits !== undefined)
        : parseJsonSeed(text))
      locate = (problem) => `${at}: ${withLine(problem, outline())}`
      // An inline seed of a kit has no default topic.
      const mayBeData =
        format === 'json' &&
        topic !== '' &&
        isObject(json) &&
        !SEED_FIELDS.some((name) => json.has(name))
      if (mayBeData) advice = `. If the file is data, ${dataAdvice(topic, at, {})}`
      return {
        ...checkSeed(await plainDocument(json)),
        locate,
        ...(warnings.length > 0 && { warnings }),
      }
    }
    const source = dataFile(content, format, at, topic, limits)
    const records = await RecordImport.read(source)
    const topics = Object.fromEntries([...records.summaries.keys()].map((name) => [name, null]))
    const digest = lazyDigest(content)
    const fileDigests = new Map(Object.keys(topics).map((name) => [name, digest]))
    return { topics, records, dataFile: source, fileDigests, locate }
  } catch (error) {
    throw new TypeError(locate(error as Error) + advice, { cause: error })
  }
}

/** An upload within these limits is parsed faster than a worker thread starts. */
const MAX_INLINE_YAML_LENGTH = 32 * 1024
const MAX_INLINE_YAML_ALIASES = 10

async function parseYamlSeed(text: string, isUpload: boolean): Promise<YamlSeed> {
  const isQuick =
    text.length <= MAX_INLINE_YAML_LENGTH && text.split('*').length <= MAX_INLINE_YAML_ALIASES + 1
  if (isQuick || !isUpload) return parseYaml(text)
  return (await import('./threaded-yaml.ts')).parseYamlInThread(text)
}

const parseJsonSeed = async (text: string) => ({
  json: await parseDocument(text),
  warnings: [],
  // The syntax tree is larger than the values, which are still in use.
  outline: () =>
    jsonFitsHeap(text, 3) ? jsonOutline(parseJsonTree(text, EXACT_JSON), text) : undefined,
})

/** Returns the default topic of a file's records: its base name. */
export function topicIn(path: string): string {
  return path.replace(/^.*[/\\]/, '').replace(/\.[^.]*(\.gz)?$/i, '')
}
