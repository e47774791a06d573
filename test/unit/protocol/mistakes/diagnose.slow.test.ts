import { t } from '#tap'
import { seededRandom } from '../../../../src/env/random.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { decodeRequestHeader, decodeResponseFrame } from '../../../../src/protocol/codec/headers.ts'
import { decode } from '../../../../src/protocol/codec/index.ts'
import { diagnoseBatches, diagnoseFrame } from '../../../../src/protocol/mistakes/diagnose.ts'
import { MISTAKES, type MistakeKind } from '../../../../src/protocol/mistakes/mistake.ts'
import { MetadataRequest } from '../../../../src/protocol/schema/metadata.ts'
import { SaslAuthenticateRequest } from '../../../../src/protocol/schema/sasl-authenticate.ts'
import { examples } from '../../../../src/tools/protocol-reference/examples.ts'
import { MistakenEncoder } from './mistaken-encoder.ts'

const KINDS = Object.keys(MISTAKES) as MistakeKind[]
const random = seededRandom(1)
const below = (limit: number): number => Math.floor(random.fraction() * limit)

/** The reference's examples, in their own version and in the last non-flexible one. */
const samples = [...apis.values()].flatMap(({ name: api, request, response }) => {
  const example = examples[api]!
  const { bodyOffset } = decodeRequestHeader(example.request, 4)
  const bodies = [
    decode(request, example.version, example.request, bodyOffset).value,
    decodeResponseFrame(response, example.version, example.response.subarray(4)).body,
  ]
  const plain = request.flexible.min - 1
  const hasPlain = plain >= request.versions.min && plain < example.version
  return [example.version, ...(hasPlain ? [plain] : [])].flatMap((version) =>
    [request, response].map((message, index) => ({
      name: `${message.name} v${version}`,
      options: { hasSize: true, responseTo: index === 0 ? undefined : { api, version } },
      encode: (kind?: MistakeKind, place?: number) => {
        const encoder = new MistakenEncoder(message, version, kind, place)
        return { frame: encoder.frame(bodies[index]), places: encoder.places }
      },
    })),
  )
})

t.test('no valid frame is accused', async (t) => {
  const found = samples.map(({ encode, options }) => diagnoseFrame(encode().frame, options))
  for (const { name: api } of apis.values()) {
    const { request, response, version } = examples[api]!
    found.push(diagnoseFrame(request, { hasSize: true }))
    found.push(diagnoseFrame(response, { hasSize: true, responseTo: { api, version } }))
  }
  t.strictSame(found.filter(Boolean), [])
})

/** Yields each sample with each kind of mistake, made everywhere and at one random place. */
function* mistakenFrames() {
  for (const { name, encode, options } of samples) {
    for (const kind of KINDS) {
      const { frame, places } = encode(kind)
      if (places > 0) yield { name, kind, options, frame }
      if (places > 1) yield { name, kind, options, frame: encode(kind, below(places)).frame }
    }
  }
}

t.test('a mistake, made everywhere or at one place, is never given a wrong name', async (t) => {
  const counts = { named: 0, candidates: 0, symptom: 0, stillValid: 0 }
  const wrong: string[] = []
  for (const { name, kind, options, frame } of mistakenFrames()) {
    const found = diagnoseFrame(frame, options)
    const listed = found?.mistake ? [found.mistake] : (found?.candidates ?? [])
    if (found === undefined) counts.stillValid++
    else if (listed.length === 0) counts.symptom++
    else if (listed.every((each) => each.kind !== kind))
      wrong.push(`${name} with ${kind}: ${found.description}`)
    else if (found.mistake) counts.named++
    else counts.candidates++
  }
  t.comment(JSON.stringify(counts))
  t.strictSame(wrong, [])
  t.ok(counts.named >= 0.9 * (counts.named + counts.candidates + counts.symptom))
})

/** Yields ten truncated copies of each sample, and ten without a size in which one byte is random. */
function* damagedFrames() {
  for (const { name, encode, options } of samples) {
    const { frame } = encode()
    for (let round = 0; round < 10; round++) {
      const truncated = frame.subarray(0, round === 0 ? -4 : below(frame.length))
      const damaged = Buffer.from(frame.subarray(4))
      damaged[below(damaged.length)] = below(256)
      yield { name, options, frame, truncated, damaged }
    }
  }
}

t.test(
  'random damage gets a name only if the stated correction makes the frame valid',
  async (t) => {
    const counts = { invalid: 0, named: 0, restored: 0 }
    const wrong: string[] = []
    const bytesOf = (hex: string) => Buffer.from(hex.replaceAll(' ', ''), 'hex')
    for (const { name, options, frame, truncated, damaged } of damagedFrames()) {
      if (diagnoseFrame(truncated, options)!.mistake)
        wrong.push(`${name} truncated to ${truncated.length}`)
      const unsized = { responseTo: options.responseTo }
      const { symptom, mistake } = diagnoseFrame(damaged, unsized) ?? {}
      if (symptom !== undefined) counts.invalid++
      if (mistake === undefined) continue
      counts.named++
      const { offset, found, expected, count } = mistake
      if (found === null || count > 1) continue
      const rest = damaged.subarray(offset + bytesOf(found).length)
      const corrected = Buffer.concat([damaged.subarray(0, offset), bytesOf(expected!), rest])
      if (corrected.equals(frame.subarray(4))) counts.restored++
      if (diagnoseFrame(corrected, unsized)) wrong.push(`${name}: ${damaged.toString('hex')}`)
    }
    t.comment(JSON.stringify(counts))
    t.strictSame(wrong, [])
    t.ok(counts.named - counts.restored < 0.01 * counts.invalid)
  },
)

t.test('an edited varint is named although the checksum is that of the original', async (t) => {
  const batch = new MistakenEncoder(MetadataRequest, 0).batch()
  batch[61]! /= 2
  t.match(diagnoseBatches(batch)?.mistake, {
    kind: 'no-zigzag',
    offset: 61,
    found: '24',
    expected: '48',
  })
})

t.test('a diagnosis does not depend on the bytes of a credential', async (t) => {
  for (const kind of KINDS) {
    const [one, other] = ['n,,auth=Bearer abcdef', 'y,,AUTH=bEARER uvwxyz'].map((authBytes) =>
      [1, 2].map((version) =>
        diagnoseFrame(
          new MistakenEncoder(SaslAuthenticateRequest, version, kind).frame({ authBytes }),
          { hasSize: true },
        ),
      ),
    )
    t.strictSame(one, other, kind)
  }
})

t.test('the work is limited, and an unfinished search names no cause', async (t) => {
  const topics = Array.from({ length: 20_000 }, () => ({ name: 'orders' }))
  const body = {
    topics,
    allowAutoTopicCreation: 0,
    includeClusterAuthorizedOperations: 0,
    includeTopicAuthorizedOperations: 0,
  }
  const frame = new MistakenEncoder(MetadataRequest, 9, 'missing-tag-count', 20_000).frame(body)
  let work = 0
  const spend = (steps: number) => {
    work += steps
    return true
  }
  const found = diagnoseFrame(frame, { hasSize: true, spend })
  t.equal(found?.severity, 'error')
  t.equal(found?.mistake, undefined)
  t.ok(work < 1_000_000)
})

t.test('the response to an unknown version of ApiVersions is checked as version 0', async (t) => {
  const responseTo = { api: 'ApiVersions', version: 99 } as const
  const diagnose = (body: string) =>
    diagnoseFrame(Buffer.from(`000000070023${body}`, 'hex'), { responseTo })
  t.equal(diagnose('00000001001200000004'), undefined)
  t.equal(diagnose('02001200000004')?.mistake?.kind, 'compact-length')
})
