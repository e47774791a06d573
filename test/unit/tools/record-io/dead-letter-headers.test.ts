import { t } from '#tap'
import { originOf } from '../../../../src/tools/record-io/write/dead-letter-headers.ts'

const originIn = (headers: Readonly<Record<string, string>>) =>
  originOf(Object.entries(headers).map(([key, value]) => ({ key, value: Buffer.from(value) })))

t.test("an application's own header names the origin, unless a framework has one", async (t) => {
  for (const name of ['original-topic', 'X-Original-Topic', 'dlq_original_topic', 'originalTopic'])
    t.equal(originIn({ [name]: 'orders' })?.topic, 'orders', name)
  t.strictSame(originIn({ originalTopic: 'orders', originalPartition: '2', originalOffset: '7' }), {
    topic: 'orders',
    partition: 2,
    offset: 7,
    shareOffset: undefined,
  })
  t.equal(originIn({ '__connect.errors.topic': 'a', 'original-topic': 'b' })?.topic, 'a')
  t.equal(originIn({ topic: 'orders', 'original-topic-id': 'x' }), undefined)
})
