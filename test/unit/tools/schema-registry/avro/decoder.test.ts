import { t } from '#tap'
import { avro } from '../../../../../src/tools/schema-registry/avro/index.ts'
import { SchemaParser } from '../../../../../src/tools/schema-registry/avro/parse.ts'
import { JsonOutput } from '../../../../../src/tools/schema-registry/decoding/json-output.ts'
import { parseJson, printJson } from '../../../../../src/util/json.ts'
import {
  randomAvroSchema,
  randomAvroValue,
} from '../../../../support/schema-registry/avro/random-values.ts'
import { damaged } from '../../../../support/schema-registry/damage.ts'
import { Random } from '../../../../support/schema-registry/json/random.ts'
import { times, zigzag } from '../../../../support/schema-registry/random-scalars.ts'

const sourceOf = (schema: unknown) => ({ schema: JSON.stringify(schema), references: [] })

const decode = (schema: unknown, ...parts: (number | string)[]) => {
  const bytes = parts.flatMap((part) =>
    typeof part === 'number'
      ? [zigzag(part)]
      : [zigzag(Buffer.byteLength(part)), Buffer.from(part)],
  )
  return avro.decode(sourceOf(schema), Buffer.concat(bytes), {}, new JsonOutput(true))
}

function errorOf(run: () => unknown): string | undefined {
  try {
    run()
    return undefined
  } catch (error) {
    return (error as Error).message
  }
}

t.test(
  'random values survive a round trip, and a check finds the errors of decoding',
  async (t) => {
    const wrong: string[] = []
    for (let seed = 0; seed < 60; seed++) {
      const random = new Random(seed)
      const source = { schema: randomAvroSchema(random), references: [] }
      const schema = new SchemaParser(false).parse(source.schema)
      for (const bytes of times(4, () => randomAvroValue(random, schema))) {
        const { json } = avro.decode(source, bytes)
        const value = parseJson(json, { rejectDuplicateKeys: true })
        const again = avro.decode(source, avro.encode(source, value)).json
        if (printJson(value) !== json || again !== json) wrong.push(`seed ${seed}: ${json}`)
        const other = damaged(random, bytes)
        const error = errorOf(() => avro.decode(source, other))
        const isLimit = error?.includes('take no bytes')
        if (!isLimit && error !== errorOf(() => avro.validator(source)(other)))
          wrong.push(`seed ${seed}: ${error}`)
      }
    }
    t.strictSame(wrong, [])
  },
)

t.test('a repeated key keeps its place, and gets its last value with that type', async (t) => {
  const schema = { type: 'map', values: ['int', 'string'] }
  t.strictSame(decode(schema, 3, '🙂', 0, 1, 'é', 0, 2, '🙂', 1, 'x', 0), {
    json: '{"🙂":"x","é":2}',
    types: new Map([
      [6, 'string'],
      [14, 'number'],
    ]),
  })
  const entries = times(60, (i) => [`k${i % 59}`, 0, i]).flat()
  t.match(decode(schema, 60, ...entries, 0).json, /^\{"k0":59,"k1":1,.*"k58":58\}$/)
})

t.test('a branch is named only if its value could be read as another', async (t) => {
  const map = { type: 'map', values: 'int' }
  t.equal(decode(['null', map], 1, 1, 'a', 5, 0).json, '{"a":5}')
  t.strictSame(decode(['null', map], 1, 2, 'null', 4, 'null', 5, 0), {
    json: '{"map":{"null":5}}',
    types: new Map<number, string>([
      [0, 'branch'],
      [15, 'number'],
    ]),
  })
  const symbol = { type: 'enum', name: 'E', symbols: ['A'] }
  t.equal(decode([symbol, 'string'], 1, 'A').json, '{"string":"A"}')
  t.equal(decode([symbol, 'string'], 1, 'B').json, '"B"')
  t.equal(decode(['string', symbol], 1, 0).json, '{"E":"A"}')
  t.equal(decode(['int', 'long'], 1, 5).json, '{"long":5}')
  t.equal(decode(['string', 'long'], 1, 5).json, '5')
  t.equal(decode(['string', 'long'], 1, 2 ** 53).json, '{"long":"9007199254740992"}')
})

t.test('a long chain of records is compiled without recursion', async (t) => {
  const fieldsOf = (i: number) => (i === 0 ? [] : [{ name: 'a', type: ['null', `R${i - 1}`] }])
  const fields = times(3000, (i) => ({
    name: `f${i}`,
    type: { type: 'array', items: { type: 'record', name: `R${i}`, fields: fieldsOf(i) } },
  }))
  const schema = { type: 'record', name: 'Root', fields }
  t.match(decode(schema, ...times(2999, () => 0), 1, 1, 0, 0).json, /:\[\{"a":\{"a":null\}\}\]\}$/)
})
