import { t } from '#tap'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { decodeResponseFrame } from '../../../src/protocol/codec/headers.ts'
import { FetchResponse } from '../../../src/protocol/schema/fetch.ts'
import { batchOf, bodyOf, createFixture, VERSION } from '../../support/broker/fetch-fixture.ts'
import { requestFrame, serverWith } from '../../support/network/server-fixture.ts'
import { MEGABYTE } from '../../support/storage/storage-fixture.ts'

const BATCHES = 30
const PIPELINED = [0, 7, 13]

t.test('slow clients get the right records while others read or disconnect', async (t) => {
  const { plane, handler } = await createFixture(t)
  const topicId = plane.createTopic('large', 1)
  const log: Buffer[] = []
  for (let n = 0; n < BATCHES; n++) {
    const batch = batchOf(`${n} `.padStart(4).repeat(25_000))
    await plane.append('large', batch)
    log.push(Buffer.from(batch))
  }
  const sliceFrom = (offset: number) => Buffer.concat(log.slice(offset)).subarray(0, MEGABYTE)
  const { client } = await serverWith(t, [handler])
  const begin = async (first: number) => {
    const c = await client()
    const requests = PIPELINED.map((more, id) => {
      const requested = { topicId, fetchOffset: first + more, partitionMaxBytes: MEGABYTE }
      const body = bodyOf([requested], { maxBytes: MEGABYTE })
      return requestFrame(ApiKey.Fetch, VERSION, id, body)
    })
    return { c, first, request: () => c.send(...requests) }
  }
  const slow = await Promise.all([0, 1, 2, 3].map(begin))
  const gone = await Promise.all([4, 5].map(begin))
  const quick = await Promise.all([6, 7, 8].map(begin))
  for (const { c } of [...slow, ...gone]) c.socket.pause()
  for (const { request } of [...slow, ...gone, ...quick]) request()
  const check = async ({ c, first }: (typeof slow)[number]) => {
    await c.waitForResponses(PIPELINED.length)
    for (const [id, frame] of c.frames.entries()) {
      const { body } = decodeResponseFrame(FetchResponse, VERSION, frame)
      const { records } = body.responses[0]!.partitions[0]!
      t.ok(records?.equals(sliceFrom(first + PIPELINED[id]!)), `from ${first + PIPELINED[id]!}`)
    }
  }
  await Promise.all(quick.map(check))
  for (const { c } of gone) c.close()
  for (const { c } of slow) c.socket.resume()
  await Promise.all(slow.map(check))
})
