import t from 'tap'
import { EncodeError, Writer } from '../../../src/protocol/codec/writer.js'

t.test('what is taken is what was written since, also when the writer has grown', async (t) => {
  const writer = new Writer(2)
  writer.int16(1, 'first')
  const first = writer.take()
  writer.int32(2, 'second')
  t.strictSame([first.toString('hex'), writer.take().toString('hex')], ['0001', '00000002'])
})

t.test('nothing can be taken once there are record bytes, which would be missing', async (t) => {
  const writer = new Writer()
  writer.records(Buffer.alloc(1024), 'records')
  t.throws(() => writer.take(), EncodeError)
})
