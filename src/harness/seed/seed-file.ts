import { absolutePath } from '../../env/disk/absolute-path.js'
import { NodeDisk } from '../../env/disk/node-disk.js'
import { EXACT_JSON, plainValue } from '../../record-io/exact-records.js'
import { importCommand } from '../../record-io/import-command.js'
import { recordFile } from '../../record-io/record-file.js'
import { RecordImport } from '../../record-io/record-import.js'
import type { RecordSource } from '../../record-io/record-source.js'
import type { RowOptions } from '../../record-io/row-options.js'
import { parseJson, parseJsonTree } from '../../util/json.js'
import { textOf } from '../../util/text.js'
import type { LoadedSeed } from './loaded-seed.js'
import { checkSeed, type Seed } from './seed.js'
import { jsonOutline, withLine } from './seed-lines.js'
import { parseYaml } from './seed-yaml.js'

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
/** Patterns for a JSON array, JSON Lines, indented documents and keyed lines, none of which is a seed document. */
const JSON_ROWS = [
  /^\s*\[/,
  /^\s*\{.*\}\s*[\r\n]\{/,
  /\n\}\s*\n\{/,
  /^(?:[\w"][^\s{]*\t?|\{[^{}\n]*\}[:|\t])\{.*\}\s*?([\r\n]|$)/,
]
const MIB = 1024 * 1024
/** The syntax tree of a document takes many times its size. Record files are parsed in chunks. */
const MAX_MIB: Readonly<Record<SeedFormat, number>> = {
  yaml: 32,
  json: 128,
  jsonl: 1024,
  csv: 1024,
  tsv: 1024,
}

/** @throws TypeError for an unknown file extension */
export function seedFormatOf(path: string): SeedFormat {
  const suffix = /\.([^./\\]+)$/.exec(path)?.[1]?.toLowerCase() ?? ''
  if (Object.hasOwn(SUFFIXES, suffix)) return SUFFIXES[suffix]!
  throw new TypeError(
    `${path}: the name of a seed file must end in .${Object.keys(SUFFIXES).join(', .')}. To load it as a data file, ${seedAdvice(topicIn(path), path, {})}`,
  )
}

/** Validates a seed, or reads one from a path. @throws TypeError if it is invalid */
export async function loadSeed(seed: Seed | string): Promise<LoadedSeed> {
  if (typeof seed !== 'string') return withFiles(checkSeed(seed), '')
  const format = seedFormatOf(seed)
  const parsed = await parseSeed(readContent(seed, format), format, seed)
  return withFiles(parsed, seed.replace(/[^/\\]*$/, ''))
}

function readContent(file: string, format: SeedFormat): Uint8Array {
  const [disk, path] = [new NodeDisk(), absolutePath(file)]
  if ((disk.stat(path)?.size ?? 0) > MAX_MIB[format] * MIB) {
    throw new TypeError(
      `${file}: the file exceeds the limit of ${MAX_MIB[format]} MiB for this format; load large JSONL or CSV files with samsa import`,
    )
  }
  const content = disk.readFile(path)
  if (content === undefined) throw new TypeError(`${file}: no such file`)
  return content
}

/** Reads the data files of a seed's topics. @param directory the prefix of relative paths */
function withFiles(seed: LoadedSeed, directory: string): LoadedSeed {
  const files = new Map<string, RecordSource>()
  for (const [name, topic] of Object.entries(seed.topics ?? {})) {
    if (topic?.file === undefined) continue
    const path = /^([a-z]:)?[/\\]/i.test(topic.file) ? topic.file : directory + topic.file
    const decodesAvro = topic.valueSchema !== undefined
    const options = {
      ...topic,
      decodesAvro,
      acceptsAmbiguity: true,
      advise: (changes: RowOptions) => topicAdvice(topic, changes),
    }
    files.set(
      name,
      recordFile(readContent(path, 'jsonl'), path, () => name, options),
    )
  }
  return files.size === 0 ? seed : { ...seed, files }
}

const seedAdvice = (topic: string, file: string, options: RowOptions): string =>
  `save this as seed.json, and use that seed: ${JSON.stringify({ topics: { [topic]: { file, ...options } } })}`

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
): RecordSource {
  const isPath = at.includes('.')
  const advise = (changes: RowOptions): string =>
    isPath
      ? seedAdvice(topic, at, changes)
      : `run: ${importCommand([topic || 'TOPIC', 'FILE'], changes)}`
  const options = { advise, acceptsAmbiguity: true }
  return recordFile(content, isPath ? at : `.${format}`, (named = topic) => named, options)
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
): Promise<LoadedSeed> {
  let locate = (message: string): string => `${at}: ${message}`
  try {
    const isDocument = format === 'yaml' || format === 'json'
    const text = !isDocument ? '' : typeof content === 'string' ? content : textOf(content)
    if (
      format === 'yaml' ||
      (format === 'json' && !JSON_ROWS.some((pattern) => pattern.test(text)))
    ) {
      const { json, outline, warnings } = await (format === 'yaml'
        ? parseYaml(text)
        : parseJsonSeed(text))
      locate = (message) => `${at}: ${withLine(message, outline())}`
      return { ...checkSeed(plainValue(json)), locate, ...(warnings.length > 0 && { warnings }) }
    }
    const records = await RecordImport.read(dataFile(content, format, at, topic))
    const topics = Object.fromEntries([...records.summaries.keys()].map((name) => [name, null]))
    return { topics, records, locate }
  } catch (error) {
    throw new TypeError(locate((error as Error).message), { cause: error })
  }
}

const parseJsonSeed = (text: string) => ({
  json: parseJson(text, EXACT_JSON),
  warnings: [],
  outline: () => jsonOutline(parseJsonTree(text, EXACT_JSON), text),
})

/** Returns the default topic of a file's records: its base name. */
export function topicIn(path: string): string {
  return path.replace(/^.*[/\\]/, '').replace(/\.[^.]*(\.gz)?$/i, '')
}
