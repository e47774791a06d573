import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js'
import { yieldToEventLoop } from '../../../env/time/scheduler.ts'
import { createGunzip } from '../../../env/zlib.ts'
import { pipeThrough } from '../../../protocol/records/zlib-stream.ts'
import { EncodingError, LINE_END, textChunks } from '../../../util/text.ts'
import { DEFAULT_LIMITS, MIB, type ReadLimits, requireFileSize } from './read-limits.ts'
import { FileChangedError, repeatable } from './repeatable-content.ts'
import { type Reading, ReadingError } from './row-options.ts'

/** Text, its bytes, or a function that reads the bytes from their start. */
export type FileContent = string | Uint8Array | (() => AsyncIterable<Uint8Array>)

export interface OpenedContent {
  readonly isGzip: boolean
  readonly isAvro: boolean
  readonly limits: ReadLimits
  /** Reads the decompressed bytes from their start, and yields to the event loop between chunks. */
  readonly chunks: () => AsyncGenerator<Buffer>
  /** Reads their text. @throws EncodingError */
  readonly texts: () => AsyncGenerator<string>
}

/** Small enough for the records of a chunk to be collected as short-lived garbage. */
const CHUNK_SIZE = 64 * 1024
const GZIP_MAGIC = /^1f8b/
const AVRO_MAGIC = /^4f626a01/
const UNMARKED_UTF_16 = /^(?:[^\0]\0){2}|^(?:\0[^\0]){2}/
const MAGIC_BYTES = 262
/** The length of the longest signature at the start of a file, which is that of bzip2. */
const SIGNATURE_BYTES = 10
const ADVICE_FOR_COMPRESSION = 'decompress it first'
/** Patterns for the first bytes in hex, with the format and the way to convert it. */
const BINARY_FORMATS: readonly (readonly [RegExp, string, string])[] = [
  [/^1f8b08/, 'compressed with gzip', ADVICE_FOR_COMPRESSION],
  [/^425a683.(314159|177245)/, 'compressed with bzip2', ADVICE_FOR_COMPRESSION],
  [/^fd377a585a00/, 'compressed with xz', ADVICE_FOR_COMPRESSION],
  [/^28b52ffd/, 'compressed with zstd', ADVICE_FOR_COMPRESSION],
  [/^04224d18/, 'compressed with lz4', ADVICE_FOR_COMPRESSION],
  [/^.{512}007573746172/, 'a tar archive', 'extract it first'],
  [/^504b0304/, 'a ZIP archive or a workbook', 'extract it, or save it as CSV'],
  [
    /^5041523115/,
    'in the Parquet format, which is not supported',
    'convert it to JSON Lines, CSV or Avro',
  ],
  [AVRO_MAGIC, 'an Avro container', 'load it with samsa import'],
  [/^(fffe0000|0000feff)/, 'UTF-32 text', 'save it as UTF-8'],
]

/** Recognizes a format whose bytes are not lines of text, given the start of a file. */
function binaryFormatOf(start: Buffer): { name: string; advice: string } | undefined {
  const magic = start.toString('hex', 0, MAGIC_BYTES)
  const found = BINARY_FORMATS.find(([pattern]) => pattern.test(magic))
  return found && { name: found[1], advice: found[2] }
}

/** Detects binary formats by their first bytes. @throws TypeError for an unsupported one */
export async function openContent(
  given: FileContent,
  limits = DEFAULT_LIMITS,
  encoding?: string,
): Promise<OpenedContent> {
  const content = typeof given === 'function' ? repeatable(given) : given
  const isGzip = GZIP_MAGIC.test((await startOf(byteChunks(content))).toString('hex'))
  const chunks = () => byteChunks(isGzip ? () => gunzip(content) : content)
  const start = await startOf(chunks())
  const isAvro = AVRO_MAGIC.test(start.toString('hex'))
  const format = isAvro ? undefined : binaryFormatOf(start)
  if (format !== undefined) {
    const subject = isGzip ? 'the content of the gzip file' : 'the file'
    throw new TypeError(`${subject} is ${format.name}: ${format.advice}`)
  }
  if (isGzip && Number.isFinite(limits.fileBytes)) await checkExpandedSize(content, limits)
  return { isGzip, isAvro, limits, chunks, texts: () => decodeText(start, chunks(), encoding) }
}

/** Reads the text of an input that can be read only once, such as a pipe. @throws TypeError */
export async function* streamedText(
  input: AsyncIterable<Buffer>,
  encoding: string | undefined,
): AsyncGenerator<string> {
  const iterator = input[Symbol.asyncIterator]()
  try {
    let start = Buffer.alloc(0)
    // A pipe can split a byte order mark or a signature, but a complete line must not wait.
    while (start.length < SIGNATURE_BYTES && !LINE_END.test(start.toString('latin1'))) {
      const { value, done } = await iterator.next()
      if (done) break
      start = Buffer.concat([start, value])
    }
    async function* whole(): AsyncGenerator<Buffer> {
      yield start
      yield* { [Symbol.asyncIterator]: () => iterator }
    }
    if (GZIP_MAGIC.test(start.toString('hex', 0, 2)))
      return yield* streamedText(gunzip(whole), encoding)
    const format = binaryFormatOf(start)
    if (format !== undefined) throw new TypeError(`the input is ${format.name}: ${format.advice}`)
    yield* decodeText(start, whole(), encoding)
  } finally {
    await iterator.return?.()
  }
}

/** @throws ReadingError if the encoding does not fit */
async function* decodeText(
  start: Buffer,
  chunks: AsyncIterable<Buffer>,
  encoding: string | undefined,
): AsyncGenerator<string> {
  const decoder = encoding === undefined ? undefined : await namedDecoder(encoding)
  const nul = UNMARKED_UTF_16.exec(start.toString('latin1', 0, 4))?.[0].indexOf('\0')
  if (nul !== undefined && !decoder?.encoding.startsWith('utf-16')) {
    const reading = inEncoding(nul === 0 ? 'utf-16be' : 'utf-16le', 'read it as UTF-16')
    throw new ReadingError('every other byte of the text is NUL', [reading])
  }
  try {
    yield* textChunks(chunks, decoder)
  } catch (error) {
    const isStated = encoding !== undefined || getBOMEncoding(start) !== null
    if (!(error instanceof EncodingError) || isStated) throw error
    const action = "read Excel's plain CSV from America or Western Europe"
    throw new ReadingError(error.message, [inEncoding('windows-1252', action)])
  }
}

const inEncoding = (encoding: string, action: string): Reading => ({
  action,
  options: { encoding },
})

/** Node's own decoders silently change characters of `euc-kr` and `big5`. @throws TypeError */
async function namedDecoder(encoding: string): Promise<InstanceType<typeof TextDecoder>> {
  const { normalizeEncoding, TextDecoder } = await import('@exodus/bytes/encoding.js')
  if (normalizeEncoding(encoding) !== null) return new TextDecoder(encoding, { fatal: true })
  throw new TypeError(`unknown encoding ${encoding}: use a name such as windows-1252 or shift_jis`)
}

/** Decompression is much faster than parsing, so this extra pass makes a refusal quick. */
async function checkExpandedSize(content: FileContent, limits: ReadLimits): Promise<void> {
  let bytes = 0
  for await (const { length } of gunzip(content, MIB)) {
    bytes += length
    requireFileSize(bytes, limits)
  }
}

async function startOf(chunks: AsyncIterable<Buffer>): Promise<Buffer> {
  for await (const chunk of chunks) return chunk.subarray(0, MAGIC_BYTES)
  return Buffer.alloc(0)
}

async function* gunzip(content: FileContent, chunkSize = CHUNK_SIZE): AsyncGenerator<Buffer> {
  try {
    yield* pipeThrough(createGunzip({ chunkSize }), byteChunks(content))
  } catch (error) {
    if (error instanceof FileChangedError) throw error
    throw new TypeError(`cannot decompress the gzip file: ${(error as Error).message}`, {
      cause: error,
    })
  }
}

async function* byteChunks(content: FileContent): AsyncGenerator<Buffer> {
  const whole = typeof content === 'string' ? Buffer.from(content) : content
  for await (const { buffer, byteOffset, length } of typeof whole === 'function'
    ? whole()
    : [whole]) {
    for (let at = 0; at < length; at += CHUNK_SIZE) {
      yield Buffer.from(buffer, byteOffset + at, Math.min(CHUNK_SIZE, length - at))
      await yieldToEventLoop()
    }
  }
}
