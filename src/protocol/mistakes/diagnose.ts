import { ApiKey } from '../api-keys.ts'
import { apis } from '../apis.ts'
import { SIZE_BYTES } from '../big-endian.ts'
import { isLibrdkafkaPadding, responseVersion } from '../codec/headers.ts'
import { type AnyMessage, hasVersion } from '../codec/message.ts'
import { DecodeError, EndOfBytesError } from '../codec/reader.ts'
import { walkBatches } from './batch-walker.ts'
import { looksLikeToken, mayHoldCredentials, withoutLengths } from './credentials.ts'
import { FrameWalker, type ResponseTo } from './frame-walker.ts'
import {
  diagnosisOf,
  type FrameDiagnosis,
  MAX_ANALYZED_BYTES,
  MISTAKES,
  type Mistake,
  type MistakeKind,
} from './mistake.ts'
import { type Correction, EVERYWHERE, integerBytes, Trial } from './trial.ts'

export interface DiagnoseOptions {
  /** Undefined for a request. */
  readonly responseTo?: ResponseTo | undefined
  /** Whether the bytes should start with the size prefix, as on the wire (default: false). */
  readonly hasSize?: boolean
  /** The full length in bytes, if only the start is given. Such a frame gets only a symptom. */
  readonly length?: number | undefined
  /** Added to the reported offsets (default: 0). */
  readonly offset?: number
  /** A rate limit. It receives the work of each trial, and ends the search by returning false. */
  readonly spend?: ((steps: number) => boolean) | undefined
}

interface Walker {
  readonly message?: AnyMessage | undefined
  walk(trial: Trial): void
}

/** The work limit for all trials of a frame, and the fixed cost of each trial. */
const MAX_STEPS = 200_000
const TRIAL_STEPS = 100
const MAX_OTHER_PATHS = 3
const MAX_SHOWN_BYTES = 16
const NOTHING = Buffer.alloc(0)

/**
 * Explains why a frame does not decode or leaves bytes over, by trying the usual encoding mistakes. Returns
 * undefined for a valid frame, a raw SASL token, and a version that has no schema but may exist.
 */
export function diagnoseFrame(
  bytes: Buffer,
  options: DiagnoseOptions = {},
): FrameDiagnosis | undefined {
  if (options.hasSize) return diagnoseSized(bytes, options)
  const { responseTo } = options
  if (responseTo !== undefined) {
    const { response } = apis.get(ApiKey[responseTo.api])!
    if (!hasVersion(response, responseVersion(response, responseTo.version, bytes)))
      return undefined
  } else if (looksLikeToken(bytes) || hasOtherVersion(bytes)) return undefined
  return diagnose(new FrameWalker(responseTo), bytes, options)
}

/** Like {@link diagnoseFrame}, for record batches. The last one may be truncated. */
export function diagnoseBatches(bytes: Buffer, offset = 0): FrameDiagnosis | undefined {
  return diagnose({ walk: (trial) => walkBatches(trial, trial.buffer.length, true) }, bytes, {
    offset,
  })
}

function hasOtherVersion(request: Buffer): boolean {
  const api = request.length < 4 ? undefined : apis.get(request.readInt16BE(0))
  return api !== undefined && request[2] === 0 && !hasVersion(api.request, request[3]!)
}

function diagnoseSized(bytes: Buffer, options: DiagnoseOptions): FrameDiagnosis | undefined {
  const { length = bytes.length, offset = 0 } = options
  if (bytes.length < SIZE_BYTES) return diagnosisOf('the data ends within the size prefix')
  const size = bytes.readInt32BE(0)
  const frame = bytes.subarray(SIZE_BYTES)
  const received = length - SIZE_BYTES
  if (size === received) {
    return diagnoseFrame(frame, {
      ...options,
      hasSize: false,
      length: size,
      offset: offset + SIZE_BYTES,
    })
  }
  if (looksLikeToken(bytes)) return diagnosisOf('a raw SASL token has no size prefix')
  const symptom = `the size prefix announces ${size} bytes, but ${received} follow`
  const isTooLarge = length > Math.min(bytes.length, MAX_ANALYZED_BYTES)
  if (isTooLarge || options.spend?.(length) === false) return diagnosisOf(symptom)
  const walker = new FrameWalker(options.responseTo)
  /** Returns the mistake if assuming it makes `rest` a valid message. */
  const find = (kind: MistakeKind, rest: Buffer, assumed = kind): Mistake | undefined => {
    const trial = new Trial(rest, { kind: assumed, scope: EVERYWHERE })
    if (run(walker, trial) !== undefined || trial.remaining > 0) return undefined
    const found = bytes.subarray(0, length - rest.length)
    const expected = integerBytes(rest.length, SIZE_BYTES)
    const corrections = [{ path: 'size', offset: 0, found, expected }, ...trial.corrections]
    return mistakeOf(kind, corrections, offset, false)
  }
  const id = options.responseTo?.correlationId
  const includesItself = size === length
  const isReversed = bytes.readInt32LE(0) === received
  // A response without a size starts with its correlation id.
  const mayBeMissing = !includesItself && (id === undefined || id === size)

  const included = includesItself ? find('size-includes-itself', frame) : undefined
  // Either only the size is reversed, or every number.
  const reversed = isReversed
    ? (find('little-endian', frame, 'size-missing') ?? find('little-endian', frame))
    : undefined
  const missing = mayBeMissing ? find('size-missing', bytes) : undefined
  const mistakes = [included, reversed, missing].filter((each) => each !== undefined)
  if (missing === undefined) return diagnosisOf(symptom, mistakes)
  // Any size passes for a correlation id, so the start of a longer response can look like a whole one.
  const mayBeTruncated = options.responseTo !== undefined && id === undefined && size > received
  return diagnosisOf(symptom, mistakes, 'error', !mayBeTruncated)
}

function diagnose(
  walker: Walker,
  whole: Buffer,
  options: DiagnoseOptions,
): FrameDiagnosis | undefined {
  const bytes = whole.subarray(0, MAX_ANALYZED_BYTES)
  const missing = (options.length ?? whole.length) - bytes.length
  const plain = new Trial(bytes, undefined, missing)
  const error = run(walker, plain)
  if (error instanceof EndOfBytesError && error.shortBy <= missing) return undefined
  if (error === undefined && plain.remaining === 0) return undefined
  if (error === undefined && !options.responseTo && isLibrdkafkaPadding(bytes, plain.position))
    return undefined
  const isSecret = walker.message !== undefined && mayHoldCredentials(walker.message)
  const left = plain.remaining + missing
  const reason = error?.message ?? `${left} ${left === 1 ? 'byte is' : 'bytes are'} left over`
  const symptom = isSecret ? withoutLengths(reason) : reason
  const severity = error === undefined ? 'warning' : 'error'
  if (missing > 0 || options.spend?.(plain.steps) === false)
    return diagnosisOf(symptom, [], severity)

  const { explanations, isExhaustive } = search(walker, plain, options)
  const rest = bytes.subarray(plain.position)
  // Padding after a plausible message explains the bytes as well as any mistake does.
  if (explanations.size > 0 && !error && plain.isPlausible && rest.every((byte) => byte === 0)) {
    const padding = {
      path: 'after the body',
      offset: plain.position,
      found: rest,
      expected: NOTHING,
    }
    explanations.set('trailing-bytes', [[padding]])
  }
  const mistakes = [...explanations].map(([kind, all]): Mistake => {
    all.sort((a, b) => a[0]!.offset - b[0]!.offset || a.length - b.length)
    const paths = [...new Set(all.map(([first]) => first!.path))]
    const mistake = mistakeOf(kind, all[0]!, options.offset ?? 0, isSecret)
    return { ...mistake, otherPaths: paths.slice(1, 1 + MAX_OTHER_PATHS) }
  })
  return diagnosisOf(symptom, mistakes, severity, isExhaustive)
}

/** Finds, for each kind of mistake, the sets of corrections that make the bytes valid. */
function search(
  walker: Walker,
  plain: Trial,
  { spend }: DiagnoseOptions,
): { explanations: Map<MistakeKind, Correction[][]>; isExhaustive: boolean } {
  const explanations = new Map<MistakeKind, Correction[][]>()
  let steps = plain.steps
  for (const hypothesis of plain.alternatives) {
    if (steps > MAX_STEPS) return { explanations, isExhaustive: false }
    const trial = new Trial(plain.buffer, hypothesis)
    const isValid = run(walker, trial) === undefined && trial.remaining === 0
    steps += trial.steps + TRIAL_STEPS
    if (spend?.(trial.steps + TRIAL_STEPS) === false) steps = Number.POSITIVE_INFINITY
    if (!isValid || trial.corrections.length === 0) continue
    const { kind } = hypothesis
    // In the header alone, these two are `header-version` and `compact-client-id`.
    const isGeneral = kind === 'missing-tag-count' || kind === 'compact-length'
    if (isGeneral && trial.corrections.every(isInHeader)) continue
    explanations.getOrInsert(kind, []).push(trial.corrections)
  }
  return { explanations, isExhaustive: plain.isExhaustive }
}

const isInHeader = ({ path }: Correction): boolean => /^header\b/.test(path)

function run(walker: Walker, trial: Trial): DecodeError | undefined {
  try {
    walker.walk(trial)
    return undefined
  } catch (error) {
    if (error instanceof DecodeError) return error
    throw error
  }
}

function mistakeOf(
  kind: MistakeKind,
  corrections: readonly Correction[],
  base: number,
  isSecret: boolean,
): Mistake {
  const first = corrections[0]!
  const isHidden = isSecret && first.found.length > 0 && !isInHeader(first)
  return {
    kind,
    path: first.path,
    offset: base + first.offset,
    found: isHidden ? null : hex(first.found),
    expected: isHidden ? null : hex(first.expected),
    count: corrections.length,
    otherPaths: [],
    rule: MISTAKES[kind][1],
  }
}

const hex = (bytes: Buffer): string =>
  bytes.toString('hex', 0, MAX_SHOWN_BYTES).replace(/..(?=.)/g, '$& ') +
  (bytes.length > MAX_SHOWN_BYTES ? '…' : '')
