import { diagnoseBatches } from '../../../protocol/mistakes/diagnose.ts'
import {
  HEADER_SIZE,
  isChecksumValid,
  MAGIC_V2,
  magic,
  nextBatch,
} from '../../../protocol/records/batch.ts'
import { textOrLatin1 } from '../../../util/text.ts'
import type { ContextOptions } from '../annotate/context.ts'
import type { Exchange } from '../exchange.ts'
import { captureSections, isCapture } from './capture-sections.ts'
import { ChunkReader } from './chunk-reader.ts'
import { fieldContentsSection, memberDataSection } from './field-contents.ts'
import { fileKind } from './files.ts'
import { frameSections } from './frames.ts'
import type { RequestVersion } from './guess.ts'
import { logSections } from './log-file.ts'
import { withRejections } from './rejected-batches.ts'
import type { Section } from './section.ts'
import { bytesOfText } from './text-bytes.ts'
import { TextBytesError } from './text-bytes-error.ts'

export const STRUCTURES = ['request', 'subscription', 'assignment'] as const
export type Structure = (typeof STRUCTURES)[number]

export interface DecodeOptions extends ContextOptions {
  /** Decodes the input as this structure, instead of detecting one. */
  readonly structure?: Structure | undefined
  /** Decodes the input as responses to this API version. If undefined, it is a request or is guessed. */
  readonly requestVersion?: RequestVersion
  /** Selects exchanges in a packet capture (default: all). */
  readonly isWanted?: (exchange: Exchange) => boolean
}

/** The number of bytes inspected to detect the input format. */
const SNIFF_BYTES = 64 * 1024
/** Upper bound for a frame (see `socket.request.max.bytes`) or its text form. */
const MAX_WHOLE_BYTES = 256 * 1024 * 1024

/**
 * Explains a stream of frames or record batches, in binary or text form.
 * @param path the file path, whose name may identify the format
 * @throws TextBytesError, CaptureFileError
 */
export async function* decodeStream(
  chunks: AsyncIterable<Buffer>,
  path: string | undefined,
  options: DecodeOptions,
): AsyncGenerator<Section> {
  const reader = new ChunkReader(chunks)
  const detects = options.structure === undefined
  const kind = path === undefined || !detects ? undefined : fileKind(path)
  if (kind !== undefined) {
    yield* kind.sections(reader, kind, options)
    return
  }
  const beginning = await reader.peek(SNIFF_BYTES)
  if (detects && isCapture(beginning)) {
    yield* withRejections(captureSections(reader, options.isWanted ?? (() => true), options))
    return
  }
  if (detects && beginning.length > 0 && !isText(beginning) && isBatch(beginning)) {
    yield* logSections(reader, undefined, options)
    return
  }
  const whole = await reader.take(MAX_WHOLE_BYTES)
  if ((await reader.peek(1)).length > 0) {
    throw new TextBytesError(
      'the input is larger than 256 MB, the limit for frames and text. Split it, or use a packet capture',
    )
  }
  yield* decodeBytes(isText(beginning) ? bytesOfText(textOrLatin1(whole)) : whole, options)
}

/** Explains frames, record batches, or the contents of a bytes field. */
export async function* decodeBytes(bytes: Buffer, options: DecodeOptions): AsyncGenerator<Section> {
  if (options.structure === 'request') {
    yield* withRejections(frameSections(bytes, undefined, { ...options, isRequest: true }))
    return
  }
  if (options.structure !== undefined) {
    yield memberDataSection(bytes, options.structure)
    return
  }
  const contents = options.requestVersion ? undefined : fieldContentsSection(bytes)
  if (contents !== undefined) yield contents
  else if (isBatch(bytes)) yield* logSections(new ChunkReader(only(bytes)), undefined, options)
  else yield* withRejections(frameSections(bytes, options.requestVersion, options))
}

async function* only(bytes: Buffer): AsyncGenerator<Buffer> {
  yield bytes
}

/** Frames and record batches contain control characters, which text has only for terminal colours. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: matches the escape that starts a colour code
const isText = (bytes: Buffer): boolean => !/(?![\n\r\t\f]|\x1b\[)\p{Cc}/u.test(textOrLatin1(bytes))

function isBatch(bytes: Buffer): boolean {
  if (bytes.length < HEADER_SIZE || magic(bytes, 0) !== MAGIC_V2) return false
  // Only the start of a large batch is available, so its checksum cannot be verified.
  const end = nextBatch(bytes, 0)
  if (end === -1) return bytes.length === SNIFF_BYTES
  // A frame that starts with its size or a nonzero version is not mistaken for a corrupt batch.
  if (end === bytes.length && bytes.readInt32BE(0) === 0) return true
  return isChecksumValid(bytes, 0) || diagnoseBatches(bytes.subarray(0, end))?.mistake !== undefined
}
