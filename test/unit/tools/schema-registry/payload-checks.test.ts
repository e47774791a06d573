import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire'
import { t } from '#tap'
import {
  ExecutorFullError,
  inlineExecutor,
  JobTimeoutError,
} from '../../../../src/env/threads/executor.ts'
import { avro } from '../../../../src/tools/schema-registry/avro/index.ts'
import { Formats } from '../../../../src/tools/schema-registry/formats.ts'
import { protobuf } from '../../../../src/tools/schema-registry/protobuf/index.ts'

const source = (schema: string) => ({ schema, references: [] })
const hex = (text: string): Buffer => Buffer.from(text, 'hex')

t.test('the Avro validator consumes exactly the bytes of each type', async (t) => {
  for (const [type, bytes] of [
    ['float', '0000803f'],
    ['double', '000000000000f03f'],
    ['string', '0261'],
    [{ type: 'fixed', name: 'F', size: 2 }, '0102'],
    [['null', 'int'], '0204'],
    [{ type: 'map', values: 'int' }, '0202610400'],
  ] as const) {
    const validate = avro.validator(source(JSON.stringify(type)))
    t.doesNotThrow(() => validate(hex(bytes)), bytes)
    t.throws(() => validate(hex(`${bytes}00`)), /1 trailing bytes/)
    t.throws(() => validate(hex(bytes.slice(0, -2))), /end|length/)
  }
})

t.test('Avro decoding limits the names that few bytes expand to', async (t) => {
  const items = { type: 'enum', name: 'E', symbols: ['A'.repeat(1_000_000)] }
  const schema = source(JSON.stringify({ type: 'array', items }))
  const decode = (count: number) =>
    avro.decode(schema, Buffer.from([2 * count, ...Buffer.alloc(count), 0]))
  t.doesNotThrow(() => decode(32))
  t.throws(() => decode(33), /the names in the value exceed/)
})

t.test(
  'the Protobuf validator checks groups, map entries, well-known types and the depth',
  async (t) => {
    const validate = protobuf.validator(
      source(`
    import "google/protobuf/timestamp.proto";
    message A {
      optional group G = 1 { optional A a = 1; }
      map<int32, int32> m = 2;
      optional google.protobuf.Timestamp t = 3;
      optional A child = 4;
    }`),
    )
    t.throws(() => validate([0], hex('0b')), /has no end-group tag/)
    t.throws(() => validate([0], hex('12021801')), /has the unknown field 3/)
    t.throws(() => validate([0], hex('1a021801')), /has no field 3/)
    const nested = (depth: number): Uint8Array =>
      depth === 0
        ? hex('')
        : new BinaryWriter()
            .tag(4, WireType.LengthDelimited)
            .bytes(nested(depth - 1))
            .finish()
    t.doesNotThrow(() => validate([0], Buffer.from(nested(100))))
    t.throws(() => validate([0], Buffer.from(nested(101))), /nested more than 100 levels/)
  },
)

t.test('a JSON number without a fraction is an integer in any notation', async (t) => {
  const texts = ['1.0', '1.5', '15e1', '15e-1']
  const problems = await new Formats(inlineExecutor).check(
    'JSON',
    source('{"type":"integer"}'),
    texts.map((text) => Buffer.from(text)),
  )
  t.strictSame(
    problems.map(({ index }) => texts[index]),
    ['1.5', '15e-1'],
  )
})

t.test("a worker's failure becomes the registry error for its cause", async (t) => {
  const failing = (error: Error) =>
    new Formats({ ...inlineExecutor, run: () => Promise.reject(error) })
  const schema = source('"int"')
  const outOfMemory = Object.assign(new Error('heap'), { code: 'ERR_WORKER_OUT_OF_MEMORY' })
  for (const error of [new JobTimeoutError(1), outOfMemory]) {
    await t.rejects(failing(error).print('AVRO', schema), {
      name: 'RegistryError',
      errorCode: 42201,
    })
    t.ok((await failing(error).check('AVRO', schema, [hex('00')]))[0]!.isAborted)
  }
  await t.rejects(failing(new ExecutorFullError(1)).check('AVRO', schema, []), {
    name: 'RegistryError',
    errorCode: 50002,
  })
  const formats = failing(new Error('terminated'))
  await t.rejects(formats.print('AVRO', schema), { message: 'terminated' })
  await formats.close()
  await t.rejects(formats.print('AVRO', schema), { name: 'RegistryError', errorCode: 50001 })
})
