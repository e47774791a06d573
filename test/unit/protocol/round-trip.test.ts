import { inspect, isDeepStrictEqual } from 'node:util'
import { t } from '#tap'
import { seededRandom } from '../../../src/env/random.ts'
import {
  type AnyMessage,
  DecodeError,
  decode,
  encode,
  encodeToBuffer,
} from '../../../src/protocol/codec/index.ts'
import { annotate } from '../../../src/tools/capture/annotate/message.ts'
import { everyVersion } from '../../support/protocol/all-messages.ts'
import { randomMessage } from '../../support/protocol/random-message.ts'
import { ciOrSoak } from '../../support/soak.ts'

const SEED = 4_3_1

interface Case {
  readonly message: AnyMessage
  readonly version: number
  readonly seed: number
  readonly value: Record<string, unknown>
}

/** Random messages of every version; the same ones in every run. */
function* cases(rounds: number): Generator<Case> {
  let seed = SEED
  for (const { message, version } of everyVersion()) {
    for (let i = 0; i < rounds; i++) {
      seed++
      yield { message, version, seed, value: randomMessage(message, version, seededRandom(seed)) }
    }
  }
}

/** Runs `check` on each case and returns the failure descriptions. */
function findFailures(rounds: number, check: (each: Case) => string | undefined): string[] {
  const failures: string[] = []
  for (const each of cases(rounds)) {
    const reason = check(each)
    if (reason === undefined) continue
    failures.push(`${each.message.name} v${each.version}, seed ${each.seed}: ${reason}`)
  }
  return failures
}

const encodeCase = ({ message, version, value }: Case) => encodeToBuffer(message, version, value)

t.test('every message round-trips in every version', async (t) => {
  const failures = findFailures(ciOrSoak(4, 12), (each) => {
    const bytes = encodeCase(each)
    const { value, end } = decode(each.message, each.version, bytes)
    if (end !== bytes.length) return `ends at ${end} of ${bytes.length}`
    return isDeepStrictEqual(value, each.value) ? undefined : inspect(value, { depth: 9 })
  })
  t.strictSame(failures, [])
})

t.test('a message decodes from the middle of a buffer', async (t) => {
  const failures = findFailures(1, (each) => {
    const chunks = encode(each.message, each.version, each.value)
    const bytes = Buffer.concat([Buffer.alloc(3, 0xff), ...chunks, Buffer.alloc(5, 0xff)])
    const { value, end } = decode(each.message, each.version, bytes, 3)
    if (end !== bytes.length - 5) return `ends at ${end}`
    return isDeepStrictEqual(value, each.value) ? undefined : inspect(value, { depth: 9 })
  })
  t.strictSame(failures, [])
})

t.test('a message truncated at any point is a DecodeError', async (t) => {
  const failures = findFailures(1, (each) => {
    const bytes = encodeCase(each)
    const step = bytes.length > 400 ? 5 : 1
    for (let length = 0; length < bytes.length; length += step) {
      const error = decodeError(each, bytes.subarray(0, length))
      if (!(error instanceof DecodeError)) return `truncated to ${length}: ${error}`
    }
    return undefined
  })
  t.strictSame(failures, [])
})

t.test('corrupt bytes decode or throw a DecodeError, and annotation agrees', async (t) => {
  const failures = findFailures(ciOrSoak(1, 4), (each) => {
    const random = seededRandom(each.seed)
    const bytes = encodeCase(each)
    for (let i = 0; i < 8 && bytes.length > 0; i++) {
      bytes[random.int(bytes.length)] = [0, 0x7f, 0x80, 0xff][random.int(4)]!
      const error = decodeError(each, bytes)
      if (error !== undefined && !(error instanceof DecodeError)) return String(error)
      const gap = findGap(each, bytes, error !== undefined)
      if (gap !== undefined) return gap
    }
    return undefined
  })
  t.strictSame(failures, [])
})

t.test('the annotations cover every byte once', async (t) => {
  t.strictSame(
    findFailures(2, (each) => findGap(each, encodeCase(each), false)),
    [],
  )
})

/** Returns a problem with the annotations of these bytes, if there is one. */
function findGap(each: Case, bytes: Buffer, malformed: boolean): string | undefined {
  const annotations = annotate(each.message, each.version, bytes)
  let offset = 0
  for (const annotation of annotations) {
    if (annotation.offset !== offset) return `gap at ${offset}`
    offset += annotation.length
  }
  const reportsMalformed = annotations.at(-1)?.type === 'malformed'
  if (reportsMalformed !== malformed) return `malformed is ${reportsMalformed}`
  const end = malformed ? bytes.length : decode(each.message, each.version, bytes).end
  return offset === end ? undefined : `covers ${offset} of ${end}`
}

function decodeError(each: Case, bytes: Buffer): unknown {
  // Capturing stack traces for hundreds of thousands of errors is slow.
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = 0
  try {
    decode(each.message, each.version, bytes)
    return undefined
  } catch (error) {
    return error
  } finally {
    Error.stackTraceLimit = stackTraceLimit
  }
}
