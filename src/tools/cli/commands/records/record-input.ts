// Reads the keys and values of `samsa produce` from its arguments, a file or stdin.

import { fileChunks, namedPathType } from '../../../../env/disk/host-files.ts'
import { withAdvice } from '../../../../util/error-message.ts'
import { listed } from '../../../../util/format.ts'
import { shellOption } from '../../../../util/shell-quote.ts'
import { EncodingError } from '../../../../util/text.ts'
import { streamedText } from '../../../record-io/read/file-content.ts'
import { type Reading, ReadingError } from '../../../record-io/read/row-options.ts'
import { importCommand } from '../../../record-io/write/import-command.ts'
import { UsageError } from '../../parsing/usage.ts'
import { LineBlock, lineBlocks } from '../../terminal/input-lines.ts'
import { isStdinTerminal, printStderr } from '../../terminal/terminal.ts'
import { connectionFlags } from '../common/common-options.ts'
import { withoutFragments } from './json-fragments.ts'
import type { ProduceCall } from './options.ts'

const DATA_FILE = /\.(json|jsonl|ndjson|csv|tsv|txt|avro|gz)$/i

const PRODUCE_ONLY = [
  'key',
  'header',
  'partition',
  'key-separator',
  'format',
  'tombstone',
  'null-marker',
] as const
const SHARED_OPTIONS = [
  'encoding',
  'schema-registry',
  'value-subject',
  'value-version',
  'value-message',
  'value-schema',
  'proto-path',
] as const

const FILE_ERRORS: Readonly<Record<string, string>> = {
  ENOENT: 'no such file',
  EISDIR: 'it is a directory',
}

/** Returns the input in blocks of lines. @throws UsageError */
export function inputBlocks(
  call: ProduceCall,
  stdin: () => AsyncIterable<Buffer>,
): AsyncGenerator<LineBlock> {
  const [values, file] = [call.args.slice(1), call.value('file')]
  if (call.has('raw') && call.isGiven('encoding'))
    throw new UsageError('--raw cannot be used with --encoding')
  if (file !== undefined) {
    if (values.length > 0) throw new UsageError('--file cannot be used with values')
    return fileLines(call, file)
  }
  if (call.has('tombstone') && call.isGiven('key')) {
    if (values.some(Boolean)) throw new UsageError('--tombstone with --key takes no value')
    return oneBlock([''])
  }
  const named = values.find((value) => DATA_FILE.test(value) && namedPathType(value) === 'file')
  if (named !== undefined && !call.has('raw')) {
    throw new UsageError(`${named} is a file`, undefined, [
      importAdvice(call, 'load it', named) ?? 'To produce its lines, put --file before it',
      'To store its name, add --raw',
    ])
  }
  if (values.length > 0) return oneBlock(values)
  if (isStdinTerminal()) printStderr('Enter one record per line. Press Ctrl-D to finish.')
  return linesOf(call, stdin())
}

/** Suggests the same write with `samsa import`, unless that lacks one of the options. */
function importAdvice(call: ProduceCall, action: string, file: string): string | undefined {
  if (PRODUCE_ONLY.some(call.isGiven)) return undefined
  const shared = SHARED_OPTIONS.flatMap((name) =>
    call.values(name).map((text) => shellOption(`--${name}`, text)),
  )
  const more = [...connectionFlags(call), ...shared].map((option) =>
    option.replace(/(?<=:\/\/)[^/]*@/, 'USER:PASSWORD@'),
  )
  return `To ${action}, run: ${importCommand([call.args[0]!, file], {}, more)}`
}

async function* oneBlock(values: readonly string[]): AsyncGenerator<LineBlock> {
  yield LineBlock.of(
    values.map((value) => Buffer.from(value)),
    0,
  )
}

async function* linesOf(
  call: ProduceCall,
  input: AsyncIterable<Buffer>,
): AsyncGenerator<LineBlock> {
  if (call.has('raw')) return yield* lineBlocks(input)
  try {
    const advice =
      importAdvice(call, 'store documents', call.value('file') ?? '-') ??
      'To store documents, put each on one line, as jq -c does'
    yield* withoutFragments(lineBlocks(asUtf8(streamedText(input, call.value('encoding')))), advice)
  } catch (error) {
    const asBytes = 'To store the bytes of each line, add --raw'
    if (error instanceof EncodingError) throw withAdvice(error, asBytes)
    if (!(error instanceof ReadingError)) throw error
    const [{ action, options }] = error.readings as [Reading]
    const asText = `To ${action}, add --encoding ${options.encoding}`
    throw withAdvice(new Error(error.problem), asText, asBytes)
  }
}

async function* asUtf8(texts: AsyncIterable<string>): AsyncGenerator<Buffer> {
  for await (const text of texts) yield Buffer.from(text)
}

async function* fileLines(call: ProduceCall, file: string): AsyncGenerator<LineBlock> {
  try {
    yield* linesOf(call, fileChunks(file))
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException
    throw new Error(`--file ${file}: ${FILE_ERRORS[code] ?? message}`, { cause: error })
  }
}

/** Warns about an argument in which Node may have replaced bytes. */
export function notifyReplacedBytes(call: ProduceCall): void {
  const options = ['key', 'header', 'key-separator', 'null-marker', 'format'] as const
  const isReplaced = (text: string): boolean => text.includes('\ufffd')
  const places = options
    .filter((name) => call.values(name).some(isReplaced))
    .map((name) => `--${name}`)
  if (call.args.slice(1).some(isReplaced)) places.push('a value')
  if (places.length === 0) return
  call.notify(
    `warning: U+FFFD in ${listed(places)} is used as the bytes ef bf bd. Node replaces invalid UTF-8 in arguments with this character. To store other bytes, pass keys and values on stdin with --raw, or use Base64 with samsa import`,
  )
}
