import { constants, deflateRawSync } from 'node:zlib'
import { t } from '#tap'
import { DEFAULT_LIMITS } from '../../../../src/tools/record-io/read/read-limits.ts'
import { recordFile } from '../../../../src/tools/record-io/read/record-file.ts'
import { BinaryWriter } from '../../../../src/tools/schema-registry/avro/binary-writer.ts'

/** Reads a container with one block, and returns the data after each schema id. */
async function read(
  schema: unknown,
  rows: number,
  block: Buffer,
  codec = 'null',
  options: object = {},
): Promise<Buffer[]> {
  const [file, sync] = [new BinaryWriter(), Buffer.alloc(16)]
  file.fixed(Buffer.from('Obj\x01'))
  file.long(2)
  for (const text of ['avro.schema', JSON.stringify(schema), 'avro.codec', codec]) file.string(text)
  file.long(0)
  file.fixed(sync)
  file.long(rows)
  file.sized(block)
  file.fixed(sync)
  const values: Buffer[] = []
  for await (const chunk of recordFile(file.bytes, '', () => 't', {
    advise: String,
    ...options,
  })()) {
    values.push(...chunk.map(({ record }) => record.value!.subarray(5)))
  }
  return values
}

t.test('a damaged block is refused at a stated limit', async (t) => {
  await t.rejects(read('null', 2 ** 33, Buffer.of()), /8589934592 rows, but the limit is 10000000/)
  await t.rejects(read('null', 2 ** 20, Buffer.of()), /only 100000 empty rows/)
  await t.rejects(read('null', -1, Buffer.of()), /declares -1 rows/)
  const mebibyte = deflateRawSync(Buffer.alloc(2 ** 20), { finishFlush: constants.Z_FULL_FLUSH })
  await t.rejects(
    read('int', 1, Buffer.concat(Array(3072).fill(mebibyte)), 'deflate'),
    /limit of 128 MiB/,
  )
})

t.test('a row with many values keeps its bytes', async (t) => {
  const row = new BinaryWriter()
  row.long(1_300_000)
  row.fixed(Buffer.alloc(1_300_001))
  t.ok(row.bytes.equals((await read({ type: 'array', items: 'int' }, 1, row.bytes))[0]!))
  const readWith = (options: object) =>
    read({ type: 'array', items: 'int' }, 1, row.bytes, 'null', options)
  t.match(String(await readWith({ isPreview: true })), /bytes of Avro/)
  const limits = { ...DEFAULT_LIMITS, rowValues: 100 }
  await t.rejects(readWith({ limits }), /100 values. The command samsa import has higher limits/)
  await t.rejects(readWith({ limits, decodesAvro: true }), /100 values.*without --key-field/)
})

t.test('top-level bytes lose their length, as in Confluent serializers', async (t) => {
  t.equal(String(await read('bytes', 1, Buffer.from('\x06abc'))), 'abc')
})

t.test('a row that is not decoded is still checked, in limited time', async (t) => {
  await t.rejects(read('boolean', 1, Buffer.of(7)), /invalid boolean/)
  let type: object = { type: 'record', name: 'R0', fields: [] }
  for (let i = 1; i < 50; i++) {
    type = {
      type: 'record',
      name: `R${i}`,
      fields: [
        { name: 'a', type },
        { name: 'b', type: `R${i - 1}` },
      ],
    }
  }
  await t.rejects(read(type, 1, Buffer.of()), /values that take no bytes/)
})
