import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire'
import { t } from '#tap'
import { inlineExecutor, JobTimeoutError } from '../../../../src/env/threads/executor.ts'
import { Formats } from '../../../../src/tools/schema-registry/formats.ts'
import type { SchemaType } from '../../../../src/tools/schema-registry/model.ts'
import { protobuf } from '../../../../src/tools/schema-registry/protobuf/index.ts'
import { payloadJob } from '../../../../src/tools/schema-registry/validation/jobs.ts'
import { TopicQueues } from '../../../../src/tools/schema-registry/validation/topic-queues.ts'

const source = (schema: string) => ({ schema, references: [] })
const formats = new Formats(inlineExecutor)
const problemOf = async (type: SchemaType, schema: string, ...parts: Uint8Array[]) =>
  (await formats.check(type, source(schema), [Buffer.concat(parts)]))[0]?.problem
const ZERO = Buffer.of(0)

t.test('the limits for displaying a Protobuf record do not apply', async (t) => {
  const schema = 'syntax = "proto3"; message A { repeated float a = 1; bytes b = 2; }'
  const check = (number: number, size: number) => {
    const field = new BinaryWriter().tag(number, WireType.LengthDelimited).bytes(Buffer.alloc(size))
    return problemOf('PROTOBUF', schema, ZERO, field.finish())
  }
  t.equal(await check(1, 4 * 100_001), undefined)
  t.equal(await check(2, 9_000_000), undefined)
  t.match(await check(1, 4 * 100_001 + 1), /premature EOF/)
})

t.test('the limits for displaying an Avro record do not apply', async (t) => {
  const count = new BinaryWriter().sint32(1_300_000).finish()
  const check = (items: string, data: Buffer) =>
    problemOf('AVRO', JSON.stringify({ type: 'array', items }), count, data, ZERO)
  t.equal(await check('boolean', Buffer.alloc(1_300_000)), undefined)
  t.equal(await check('null', Buffer.alloc(0)), undefined)
  t.match(await check('boolean', Buffer.alloc(1_300_000).fill(2, 1_299_999)), /invalid boolean/)
})

t.test('required Protobuf fields are checked at every level', async (t) => {
  const schema = `syntax = "proto2";
    message A { required int32 a = 1; optional A one = 2; repeated A list = 3; map<int32, A> byId = 4; }`
  const check = (hex: string) => problemOf('PROTOBUF', schema, ZERO, Buffer.from(hex, 'hex'))
  for (const hex of ['', '08001200', '08001a0208001a00', '080022021200']) {
    t.equal(await check(hex), 'the required field A.a is missing', hex)
  }
  t.equal(await check('08001a020800'), undefined)
  t.equal(await check('0800120012020800'), undefined, 'the parts of a singular field are merged')
})

t.test('a timeout is a problem of the record', async (t) => {
  const data = Buffer.from(`"${'word '.repeat(210)}!"`)
  const slow = source(JSON.stringify({ pattern: '^(?=w)(\\w+\\s?)*$' }))
  const work = { type: 'JSON', source: slow, data, ends: [data.length], timeoutMs: 50 } as const
  const { problems } = await payloadJob.run(work)
  t.match(problems[0], { index: 0, isAborted: true, problem: /timed out after 50 ms/ })

  const stuck = new Formats({
    ...inlineExecutor,
    run: () => Promise.reject(new JobTimeoutError(1)),
  })
  t.match((await stuck.check('JSON', slow, [data]))[0], { isAborted: true, problem: /timed out/ })
})

t.test('a slow check delays only its own topic', async (t) => {
  const queues = new TopicQueues(2)
  const finished: string[] = []
  const check = (topic: string) => queues.run(topic, async () => finished.push(topic))
  let fail = (_: Error): void => {}
  const slow = queues.run(
    'a',
    () =>
      new Promise((_, reject) => {
        fail = reject
      }),
  )
  const next = check('a')
  await Promise.all(['b', 'c', 'b'].map(check))
  fail(new Error('timed out'))
  await t.rejects(slow)
  await next
  t.strictSame(finished, ['b', 'c', 'b', 'a'])
})

t.test('Protobuf keeps the last field of a oneof, and merges the parts of a message', (t) => {
  const schema =
    'syntax = "proto3"; message M { oneof o { int32 a = 1; int32 b = 2; } M m = 3; int32 c = 4; }'
  const decode = (hex: string) =>
    protobuf.decode({ schema, references: [] }, [0], Buffer.from(hex, 'hex')).json
  t.equal(decode('08011002'), '{"b":2,"c":0}')
  t.equal(decode('1a0208011a022005'), '{"m":{"a":1,"c":5},"c":0}')
  t.end()
})
