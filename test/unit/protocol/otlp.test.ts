import { t } from '#tap'
import { seededRandom } from '../../../src/env/random.ts'
import { MAX_FIELDS, otlpPoints } from '../../../src/protocol/otlp/metrics.ts'
import { ProtobufError } from '../../../src/protocol/otlp/protobuf.ts'
import { counter, field, gauge, metricsData, numeric } from './otlp-message.ts'

const MESSAGE = metricsData(
  { client_rack: 'r1' },
  gauge('queue.time', 1.5, { node_id: '7' }),
  counter('sent', 300, 1),
  counter('connections', 4, 2),
)

t.test('gauges and sums are read with the attributes of their client', async (t) => {
  const of = (more: object) => ({ attributes: new Map([['client_rack', 'r1']]), ...more })
  const attributes = new Map([
    ['client_rack', 'r1'],
    ['node_id', '7'],
  ])
  t.strictSame(
    [...otlpPoints(MESSAGE)],
    [
      of({ name: 'queue.time', isCounter: false, isDelta: false, value: 1.5, attributes }),
      of({ name: 'sent', isCounter: true, isDelta: true, value: 300 }),
      of({ name: 'connections', isCounter: true, isDelta: false, value: 4 }),
    ],
  )
})

t.test('unknown fields are skipped', async (t) => {
  const unknown = Buffer.concat([numeric(15, 2 ** 40), field(99, 'text'), MESSAGE])
  t.equal([...otlpPoints(unknown)].length, 3)
  t.strictSame([...otlpPoints(Buffer.alloc(0))], [])
})

t.test('malformed bytes fail quickly', async (t) => {
  const random = seededRandom(11)
  for (let length = 1; length < MESSAGE.length; length++) {
    t.throws(() => [...otlpPoints(MESSAGE.subarray(0, length))], ProtobufError)
  }
  for (let run = 0; run < 5000; run++) {
    const bytes = Buffer.from(MESSAGE)
    for (let n = 0; n < 4; n++) bytes[random.int(bytes.length)] = random.int(256)
    try {
      for (const { value } of otlpPoints(bytes)) if (typeof value !== 'number') t.fail('no number')
    } catch (error) {
      if (!(error instanceof ProtobufError)) throw error
    }
  }
})

t.test('a small message with a very large expansion is not fully read', async (t) => {
  const names = Array.from({ length: 1000 }, (_, index) => [`a${index}`, ''])
  const points = field(2, field(1, 'many'), field(5, Buffer.alloc(1_000_000, field(1))))
  const message = metricsData(Object.fromEntries(names), gauge('first', 1), points)
  const read = [...otlpPoints(message)]
  t.equal(read[0]!.name, 'first')
  t.ok(read.length < MAX_FIELDS)
  t.ok(read.every(({ attributes }) => attributes.size < 50))
})
