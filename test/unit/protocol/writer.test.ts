import { t } from '#tap'
import { INITIAL_BYTES, Writer } from '../../../src/protocol/codec/writer.ts'

const hex = (chunks: Buffer[]) => Buffer.concat(chunks).toString('hex')

t.test('messages that share a buffer stay intact at any buffer boundary', async (t) => {
  const texts = Array.from({ length: 3000 }, (_, index) => `${index}é`.repeat(1 + (index % 47)))
  const varint = (value: number) => (value < 128 ? [value] : [(value & 127) | 128, value >> 7])
  const written = texts.map((text) => {
    const writer = new Writer()
    writer.beginFrame()
    const mark = writer.beginTag(7)
    writer.compactString(text, 'text')
    writer.endTag(mark)
    return writer.frame()
  })
  const expected = texts.map((text) => {
    const field = [...varint(Buffer.byteLength(text) + 1), ...Buffer.from(text)]
    const frame = Buffer.from([0, 0, 0, 0, 7, ...varint(field.length), ...field])
    frame.writeInt32BE(frame.length - 4)
    return frame
  })
  t.ok(Buffer.concat(written.flat()).equals(Buffer.concat(expected)))
})

t.test('concurrent and finished writers do not interfere with each other', async (t) => {
  const [first, second] = [new Writer(), new Writer()]
  first.int16(1, 'field')
  second.int16(2, 'field')
  const ofSecond = hex(second.chunks())
  const third = new Writer()
  third.int16(3, 'field')
  second.int16(9, 'field')
  second.chunks()
  new Writer().int16(9, 'field')
  first.int16(1, 'field')
  t.strictSame([hex(first.chunks()), ofSecond, hex(third.chunks())], ['00010001', '0002', '0003'])
})

t.test('each type is encoded identically for any remaining capacity', async (t) => {
  const texts = ['', 'a', '€', 'é'.repeat(64), 'a'.repeat(127)]
  const writes: ((writer: Writer) => void)[] = [
    ...texts.map((text) => (writer: Writer) => writer.compactString(text, 'field')),
    ...texts.map((text) => (writer: Writer) => writer.string(text, 'field')),
    ...[0, 127, 128].map((length) => (writer: Writer) => {
      const mark = writer.beginTag(1)
      writer.raw(Buffer.alloc(length, 'ab'))
      writer.endTag(mark)
    }),
    (writer) => writer.int64(2 ** 40 + 1, 'field'),
    (writer) => writer.bigint(-2n, 'field'),
    (writer) => writer.float64(0.1, 'field'),
    (writer) => writer.uuid('abcdefghijklmnopqrstuA', 'field'),
    (writer) => writer.uvarint(-1),
    (writer) => writer.compactBytes(Buffer.from('abc'), 'field'),
    (writer) => writer.compactRecords(Buffer.alloc(600, 'abc'), 'field'),
  ]
  const encodeWithCapacity = (capacity: number, write: (writer: Writer) => void) => {
    const writer = new Writer()
    writer.raw(Buffer.alloc(INITIAL_BYTES - capacity))
    write(writer)
    writer.byte(0x7e)
    return hex(writer.chunks()).slice(2 * (INITIAL_BYTES - capacity))
  }
  const capacities = Array.from({ length: INITIAL_BYTES }, (_, capacity) => capacity)
  for (const [index, write] of writes.entries()) {
    const expected = encodeWithCapacity(INITIAL_BYTES, write)
    const wrong = capacities.filter((capacity) => encodeWithCapacity(capacity, write) !== expected)
    t.strictSame(wrong, [], `value ${index}`)
  }
})
