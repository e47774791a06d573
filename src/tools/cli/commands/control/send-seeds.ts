import { isUtf8 } from 'node:buffer'
import { buffer } from 'node:stream/consumers'
import { addToMessage } from '../../../../util/error-message.ts'
import { shellOption } from '../../../../util/shell-quote.ts'
import { LIMITS } from '../../../embedded/control/control-server.ts'
import type { Seeded, SeedUpload } from '../../../embedded/control/models.ts'
import {
  isSeedFile,
  MAX_MIB,
  readSeed,
  SEED_NAME_RULE,
  type SeedFormat,
  seedFormatOf,
  topicIn,
} from '../../../embedded/seed/seed-file.ts'
import { diskStorage, requireFile, type SeedStorage } from '../../../embedded/seed/seed-storage.ts'
import type { Of } from '../../../http/schema.ts'
import { importCommand } from '../../../record-io/write/import-command.ts'
import type { CommandContext, CommandOutput } from '../../context/command.ts'
import { ControlApiError, type ControlClient, path } from '../../context/control-client.ts'
import type { Value } from '../../parsing/options.ts'
import { UsageError } from '../../parsing/usage.ts'
import { cell } from '../../terminal/table.ts'
import { inputBytes, printWarning } from '../../terminal/terminal.ts'

type SeedCall = CommandContext<{ topic: Value }>

const MEDIA_TYPES: Readonly<Record<SeedFormat, string>> = {
  json: 'application/json',
  yaml: 'application/yaml',
  jsonl: 'application/jsonl',
  csv: 'text/csv',
  tsv: 'text/tab-separated-values',
}
/** The names whose format a media type expresses. */
const HAS_MEDIA_TYPE = /\.(ya?ml|jsonl?|ndjson|[ct]sv)$/i
const UTF_16_MARKS = ['fffe', 'feff']
const CHUNK_BYTES = 1024 * 1024
/** The name of a seed from stdin, which makes its paths relative to the working directory. */
const STDIN_FILE = 'stdin.json'

interface SeedFile {
  readonly file: string
  /** Undefined for the directory of a clone. */
  readonly content: Buffer | undefined
  readonly topic: string
  /** The `samsa import` command for the same file and broker. */
  readonly alternative: string
}

/** Runs `samsa seed`. */
export async function sendSeeds(call: SeedCall): Promise<CommandOutput> {
  const { api, args } = call
  const seeds = await Promise.all(args.map((file) => readSeedFile(file, call)))
  const warnings: string[] = []
  for (const [i, seed] of seeds.entries()) {
    for (const warning of await load(api, seed, args.slice(0, i))) {
      warnings.push(warning)
      printWarning(warning)
    }
  }
  const json = { done: true, ...(warnings.length === 0 ? {} : { warnings }) }
  return { json, lines: args.map((file) => `seeded ${cell(file)}`) }
}

/** @throws UsageError for an unknown format, TypeError for an unreadable file */
async function readSeedFile(given: string, { value }: SeedCall): Promise<SeedFile> {
  const file = given === '-' ? STDIN_FILE : given
  const topic = value('topic') ?? topicIn(file)
  const control = value('control')?.replace(/[^/]*@/, 'USER:PASSWORD@')
  const alternative = importCommand(
    [topic, given],
    {},
    control ? [shellOption('--control', control)] : [],
  )
  if (diskStorage.isDirectory(file)) return { file, content: undefined, topic, alternative }
  if (!isSeedFile(file)) {
    throw new UsageError(`${file}: ${SEED_NAME_RULE}`, undefined, [
      `To load it as a data file, run: ${alternative}`,
    ])
  }
  const content =
    given === '-'
      ? await buffer(inputBytes())
      : requireFile(diskStorage, file, MAX_MIB[seedFormatOf(file)])
  return { file, content, topic, alternative }
}

/**
 * @param loaded the files that the command has already loaded
 * @returns warnings
 */
async function load(
  api: ControlClient,
  seed: SeedFile,
  loaded: readonly string[],
): Promise<string[]> {
  // The broker suggests a command without the file's name and its own address.
  const template = importCommand([seed.topic, 'FILE'], {})
  const complete = (message: string): string => message.replaceAll(template, () => seed.alternative)
  /** The broker knows the file's name only after an upload. */
  let prefix = `${seed.file}: `
  try {
    let result = await post(api, seed)
    if (result === undefined) {
      prefix = ''
      result = await upload(api, seed)
    }
    return (result.warnings ?? []).map((warning) => prefix + complete(warning))
  } catch (error) {
    const isRejected = error instanceof ControlApiError && error.code !== undefined
    if (isRejected || error instanceof TypeError) {
      error.message = prefix + complete(error.message)
      if (loaded.length > 0) addToMessage(error, ` (already loaded: ${loaded.join(', ')})`)
    }
    throw error
  }
}

/** Sends a seed in one request, which older brokers also accept. Returns undefined if it needs an upload. */
async function post(
  api: ControlClient,
  { file, content, topic }: SeedFile,
): Promise<Of<typeof Seeded> | undefined> {
  if (content === undefined) return undefined
  const isText = isUtf8(content) || UTF_16_MARKS.includes(content.toString('hex', 0, 2))
  const fits = HAS_MEDIA_TYPE.test(file) && content.length <= LIMITS.maxBodyBytes && isText
  if (!fits) return undefined
  try {
    return await api.send('/seed', content, MEDIA_TYPES[seedFormatOf(file)], { topic })
  } catch (error) {
    if (error instanceof ControlApiError && error.code === 'SEED_NAMES_FILES') return undefined
    throw error
  }
}

/** Runs the seed loader here to collect the files that it reads. The broker then runs it on their copies. */
async function upload(
  api: ControlClient,
  { file, content, topic }: SeedFile,
): Promise<Of<typeof Seeded>> {
  const files = new Map(content && [[file, content]])
  const streamed = new Set<string>()
  const collector: SeedStorage = {
    ...diskStorage,
    read(name, maxMib) {
      const bytes = files.get(name) ?? diskStorage.read(name, maxMib)
      if (bytes !== undefined) files.set(name, bytes)
      return bytes
    },
    open(name) {
      streamed.add(name)
      return diskStorage.open(name)
    },
  }
  await readSeed(file, collector, topic)
  const { id } = await api.post<Of<typeof SeedUpload>>('/seed-uploads')
  for (const [name, bytes] of files) {
    // An empty file needs one request too.
    for (let start = 0; start === 0 || start < bytes.length; start += CHUNK_BYTES) {
      const base64 = bytes.toString('base64', start, start + CHUNK_BYTES)
      await api.post(path`/seed-uploads/${id}/files`, { path: name, base64 })
    }
  }
  for (const name of streamed) {
    for await (const chunk of diskStorage.open(name)!())
      await api.post(path`/seed-uploads/${id}/files`, {
        path: name,
        base64: chunk.toString('base64'),
      })
  }
  return api.post(path`/seed-uploads/${id}/apply`, { path: file, topic })
}
