import { t } from '#tap'
import type { RecordSpan } from '../../../../src/protocol/records/record.ts'
import {
  parseCondition,
  recordFilter,
  TypeMismatches,
} from '../../../../src/tools/record-io/display/record-filter.ts'
import { SpanFilter } from '../../../../src/tools/record-io/display/span-filter.ts'
import { jsonPath } from '../../../../src/tools/record-io/json/json-path.ts'
import { SpanDecoder } from '../../../../src/tools/record-io/schemas/span-decoder.ts'
import { textOf } from '../../../../src/tools/record-io/values/operand.ts'
import { avro } from '../../../../src/tools/schema-registry/avro/index.ts'
import { SchemaParser } from '../../../../src/tools/schema-registry/avro/parse.ts'
import { framed } from '../../../../src/tools/schema-registry/decoding/framing.ts'
import { JsonOutput } from '../../../../src/tools/schema-registry/decoding/json-output.ts'
import type { JsonText } from '../../../../src/tools/schema-registry/decoding/typed-json.ts'
import type { SchemaSource } from '../../../../src/tools/schema-registry/format.ts'
import type { SchemaType } from '../../../../src/tools/schema-registry/model.ts'
import { protobuf } from '../../../../src/tools/schema-registry/protobuf/index.ts'
import { load } from '../../../../src/tools/schema-registry/protobuf/load.ts'
import { parseJson } from '../../../../src/util/json.ts'
import {
  randomAvroSchema,
  randomAvroValue,
} from '../../../support/schema-registry/avro/random-values.ts'
import { Random } from '../../../support/schema-registry/json/random.ts'
import {
  MessageGenerator,
  randomProtobufSchema,
} from '../../../support/schema-registry/protobuf/random-messages.ts'
import { times } from '../../../support/schema-registry/random-scalars.ts'

const OPERATORS = ['=', '=', '!=', '<', '>=', '~']

interface Sample {
  readonly type: SchemaType
  readonly source: SchemaSource
  readonly paths: readonly string[]
  readonly values: readonly (JsonText & { readonly payload: Buffer })[]
}

function spanOf(value: Buffer): RecordSpan {
  const place = { bytes: value, batch: value, at: 0, start: 0, end: 0, offset: 0, timestamp: 0 }
  const content = { keyStart: -1, keyLength: -1, valueStart: 0, valueLength: value.length }
  return { ...place, ...content, hasHeaders: false, headersStart: 0, contentBytes: value.length }
}

/** Compares a field with one of its own values, or with a constant. */
function randomCondition(random: Random, { paths, values }: Sample): string {
  const path = random.pick(paths)
  const operator = random.pick(OPERATORS)
  if (operator === '~') return random.pick([path, `${path}~a`])
  const [own] = jsonPath(path)(parseJson(random.pick(values).json))
  const isOwn = own !== undefined && random.chance(0.7)
  const operand = isOwn ? textOf(own) : random.pick(['0', '1.5', 'null', 'A', '2026-01-15'])
  return path + operator + (random.chance(0.2) ? `"${operand}"` : operand)
}

/** Checks that each verdict is that of the full filter, which then has nothing new to report. */
async function compare(sampleOf: (random: Random) => Sample) {
  const result = { accepted: 0, rejected: 0, wrong: [] as string[] }
  for (let seed = 0; seed < 30; seed++) {
    const random = new Random(seed)
    const sample = sampleOf(random)
    for (const texts of times(12, (i) =>
      times(1 + (i % 2), () => randomCondition(random, sample)),
    )) {
      const conditions = texts.map((text) => parseCondition('json', text))
      const mismatches = new TypeMismatches()
      const filter = recordFilter(conditions, mismatches)
      const spanFilter = new SpanFilter(conditions, mismatches)
      for (const decoder of spanFilter.decoders)
        await decoder.add({ ...sample, id: 1, isOwn: true })
      const reports = (): string => JSON.stringify([mismatches.messages, mismatches.lookups])
      for (const { payload, json, types } of sample.values) {
        const value = framed(1, payload)
        const [verdict, before] = [spanFilter.test(spanOf(value)), reports()]
        const isMatch = filter(
          { key: null, value, headers: [] },
          { value: json, valueTypes: types },
        )
        if (verdict === undefined) continue
        result[verdict ? 'accepted' : 'rejected']++
        if (verdict !== isMatch || reports() !== before) result.wrong.push(`${texts}: ${json}`)
      }
    }
  }
  return result
}

function avroSample(random: Random): Sample {
  const source = { schema: randomAvroSchema(random), references: [] }
  const schema = new SchemaParser(false).parse(source.schema)
  const values = times(8, () => randomAvroValue(random, schema)).map((payload) => {
    return { payload, ...avro.decode(source, payload, {}, new JsonOutput(true)) }
  })
  const paths = ['f0', 'f1', 'hex', 'string', 'next.f0', 'f0.f1', 'f1[*]', 'hex.string', '*']
  return { type: 'AVRO', source, paths, values }
}

function protobufSample(random: Random): Sample {
  const source = { schema: randomProtobufSchema(random), references: [] }
  const { file, registry } = load(source)
  const generator = new MessageGenerator(random, registry)
  const values = times(8, () => generator.message(file.messages[0]!)).flatMap((bytes) => {
    const payload = Buffer.concat([Buffer.of(0), bytes])
    try {
      return { payload, ...protobuf.decode(source, [0], bytes, false, new JsonOutput(true)) }
    } catch {
      // Some values of the well-known types have no JSON.
      return []
    }
  })
  const paths = ['f_0', 'f1', 'f_2', 'f_3', 'f_4.f_0', 'f_0.f1', 'f_1[*]', 'g.g', 'other_0']
  return { type: 'PROTOBUF', source, paths, values }
}

for (const [name, sampleOf] of Object.entries({ Avro: avroSample, Protobuf: protobufSample })) {
  t.test(`a verdict on one field of ${name} data is that of the full filter`, async (t) => {
    const { accepted, rejected, wrong } = await compare(sampleOf)
    t.strictSame(wrong, [])
    t.ok(accepted > 100 && rejected > 100, `${accepted} accepted, ${rejected} rejected`)
  })
}

t.test('a span decoder declines the data that the general path must judge', async (t) => {
  const source = { schema: '"string"', references: [] }
  const decoder = new SpanDecoder('value')
  await decoder.add({ id: 1, type: 'AVRO', source, isOwn: true })
  await decoder.add({ id: 2, type: 'AVRO', source, isOwn: false })
  const decodes = (id: number, text: string): boolean =>
    decoder.decode(spanOf(framed(id, avro.encode(source, text))))
  t.ok(decodes(1, 'ab'), '8 bytes with a schema of the topic')
  t.equal(decoder.output.text(), '"ab"')
  t.ok(decodes(2, 'abc'))
  t.notOk(decodes(2, 'ab'), 'possibly a 64-bit integer')
  t.notOk(decodes(3, 'abc'), 'an unknown schema')
  t.notOk(decodes(1, 'a'.repeat(70_000)), 'a large value')
  t.notOk(decoder.decode(spanOf(framed(1, Buffer.of(4)))), 'malformed data')
})
