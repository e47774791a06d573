import { t } from '#tap'
import type { SocketListener } from '../../../../src/env/net/network.ts'
import { RECORD_BYTES, RecordGatherer } from '../../../../src/env/net/record-gatherer.ts'
import { until } from '../../../support/until.ts'

t.test('full TLS records are combined with the following data', async (t) => {
  const sizes: number[] = []
  const listener = { onData: ({ length }: Buffer) => sizes.push(length) }
  const gatherer = new RecordGatherer(listener as unknown as SocketListener)
  const full = Buffer.alloc(RECORD_BYTES)
  gatherer.add(Buffer.alloc(10))
  t.strictSame(sizes, [10], 'a small request is delivered immediately')
  for (const record of [full, full, Buffer.alloc(5)]) gatherer.add(record)
  t.strictSame(sizes.splice(0), [10, 2 * RECORD_BYTES + 5])
  for (let i = 0; i < 4; i++) gatherer.add(full)
  t.strictSame(sizes.splice(0), [4 * RECORD_BYTES], 'limited to the size of one TCP read')
  gatherer.add(full)
  t.strictSame(sizes, [])
  await until(() => sizes.length > 0, 'the end of the event-loop iteration')
  gatherer.flush()
  t.strictSame(sizes, [RECORD_BYTES])
})
