import { t } from '#tap'
import { produce } from '../../../../src/broker/api/produce.ts'
import { CLOSE_CONNECTION, NO_RESPONSE } from '../../../../src/network/handler.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { CompressionType, updateChecksum } from '../../../../src/protocol/records/batch.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import {
  type Body,
  DataPlane,
  type HandlerOutcome,
  newPeer,
} from '../../../support/broker/data-plane-fixture.ts'
import { batchOf, MEGABYTE, START_MS, valuesOf } from '../../../support/storage/storage-fixture.ts'
import type { Teardown } from '../../../support/teardown.ts'

const VERSION = 12

async function createFixture(t: Teardown) {
  const plane = await DataPlane.start(t)
  const handler = produce(plane)
  const send = (
    name: string,
    records: Buffer | null,
    more: object = {},
    index = 0,
  ): Promise<HandlerOutcome> =>
    plane.request(handler, VERSION, {
      acks: -1,
      timeoutMs: 1000,
      topicData: [{ name, partitionData: [{ index, records }] }],
      ...more,
    })
  const codeOf = async (...args: Parameters<typeof send>) =>
    partitionOf(await send(...args)).errorCode
  return { plane, handler, send, codeOf }
}

/** Returns a batch whose zstd frame decompresses to `mebibytes` MiB of one repeated byte. */
function zstdBomb(mebibytes: number): Buffer {
  const blocks = 8 * mebibytes
  const frame = Buffer.alloc(14 + 4 * blocks)
  frame.writeUInt32LE(0xfd2fb528)
  // An 8-byte content size and a 128 KB window. A window above 128 MB is rejected as corrupt.
  frame[4] = 0xc0
  frame[5] = 0x38
  frame.writeBigUInt64LE(BigInt(mebibytes * MEGABYTE), 6)
  for (let block = 0; block < blocks; block++) {
    const isLast = block === blocks - 1 ? 1 : 0
    frame.writeUIntLE(isLast | (1 << 1) | ((MEGABYTE / 8) << 3), 14 + 4 * block, 3)
  }
  const head = batchOf(['a'], { compression: CompressionType.ZSTD }).subarray(0, 61)
  const batch = Buffer.concat([head, frame])
  batch.writeInt32BE(batch.length - 12, 8)
  updateChecksum(batch, 0)
  return batch
}

const partitionOf = (outcome: HandlerOutcome) =>
  (outcome as Body).responses[0].partitionResponses[0]

t.test('batches are appended in arrival order', async (t) => {
  const { plane, send } = await createFixture(t)
  plane.createTopic('pets')
  const results = await Promise.all(
    ['a', 'b', 'c'].map((value) => send('pets', batchOf([value, `${value}2`]))),
  )
  t.strictSame(
    results.map((response) => partitionOf(response).baseOffset),
    [0, 2, 4],
  )
  const { log } = plane.replicas.partition('pets', 0)
  t.strictSame(await valuesOf(log), ['a', 'a2', 'b', 'b2', 'c', 'c2'])
  t.equal(log.highWatermark, 6)
})

t.test('a batch that is slow to validate keeps its position', async (t) => {
  const { plane, handler } = await createFixture(t)
  plane.createTopic('pets')
  plane.createTopic('tight', 1, { 'compression.type': 'gzip' })
  const peer = newPeer()
  const large = 'x'.repeat(2 * MEGABYTE)
  const idempotent = (sequence: number, value: string) =>
    batchOf([value], {
      compression: CompressionType.GZIP,
      producerId: 5,
      producerEpoch: 0,
      baseSequence: sequence,
    })
  const results = await Promise.all(
    [large, 'a', large, 'b'].map((value, sequence) => {
      const topicData = ['pets', 'tight'].map((name) => ({
        name,
        partitionData: [{ index: 0, records: idempotent(sequence, value) }],
      }))
      return plane.request(handler, VERSION, { acks: -1, timeoutMs: 1000, topicData }, peer)
    }),
  )
  t.strictSame(
    results.map((response) => partitionOf(response).baseOffset),
    [0, 1, 2, 3],
  )
  const { log } = plane.replicas.partition('pets', 0)
  t.strictSame(
    (await valuesOf(log)).map((value) => value.length),
    [large.length, 1, large.length, 1],
  )
})

t.test('a batch may decompress to much more than its size', async (t) => {
  const { plane, send } = await createFixture(t)
  plane.createTopic('pets', 1, { 'max.message.bytes': '10000000' })
  const value = 'x'.repeat(65 * MEGABYTE)
  for (const compression of [CompressionType.GZIP, CompressionType.ZSTD]) {
    const response = partitionOf(await send('pets', batchOf(['a', value, 'b'], { compression })))
    t.equal(response.errorCode, ErrorCode.NONE)
  }
  t.equal(plane.replicas.partition('pets', 0).log.logEndOffset, 6)
  const bomb = partitionOf(await send('pets', zstdBomb(3000)))
  t.equal(bomb.errorCode, ErrorCode.MESSAGE_TOO_LARGE)
  t.match(bomb.errorMessage, /more than 2147483647 bytes/)
})

t.test('each partition gets its own result', async (t) => {
  const { plane, handler } = await createFixture(t)
  plane.createTopic('pets')
  plane.createTopic('elsewhere', 1, {}, 2)
  plane.registerOther(2, 9192)
  const response = (await plane.request(handler, VERSION, {
    acks: 1,
    timeoutMs: 1000,
    topicData: [
      { name: 'none', partitionData: [{ index: 0, records: batchOf(['x']) }] },
      { name: 'elsewhere', partitionData: [{ index: 0, records: batchOf(['x']) }] },
      {
        name: 'pets',
        partitionData: [
          { index: 0, records: batchOf(['x']) },
          { index: 1, records: batchOf(['x']) },
        ],
      },
    ],
  })) as Body
  t.strictSame(
    response.responses.map(({ partitionResponses }: Body) =>
      partitionResponses.map(({ errorCode }: Body) => errorCode),
    ),
    [
      [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
      [ErrorCode.NOT_LEADER_OR_FOLLOWER],
      [0, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
    ],
  )
  t.match(response.responses[1].partitionResponses[0].currentLeader, {
    leaderId: 2,
    leaderEpoch: 0,
  })
  assertMatch(t, response.nodeEndpoints, [{ nodeId: 2, port: 9192 }])
})

t.test('acks determines the response', async (t) => {
  const { plane, send, codeOf } = await createFixture(t)
  plane.createTopic('pets')
  t.equal(await send('pets', batchOf(['a']), { acks: 0 }), NO_RESPONSE)
  t.equal(await send('none', batchOf(['a']), { acks: 0 }), CLOSE_CONNECTION)
  t.equal(await codeOf('pets', batchOf(['a']), { acks: 2 }), ErrorCode.INVALID_REQUIRED_ACKS)
})

t.test('invalid writes are rejected', async (t) => {
  const { plane, send, codeOf } = await createFixture(t)
  plane.createTopic('pets')
  plane.createTopic('__consumer_offsets')
  plane.createTopic('small', 1, { 'max.message.bytes': '100' })
  t.equal(await codeOf('__consumer_offsets', batchOf(['a'])), ErrorCode.INVALID_TOPIC_EXCEPTION)
  t.equal(await codeOf('pets', null), ErrorCode.INVALID_RECORD)
  t.equal(await codeOf('small', batchOf(['x'.repeat(200)])), ErrorCode.MESSAGE_TOO_LARGE)
  const transactional = { producerId: 1, producerEpoch: 0, baseSequence: 0, transactional: true }
  const refused = await send('pets', batchOf(['a'], transactional))
  t.equal(partitionOf(refused).errorCode, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
  t.equal(plane.replicas.partition('pets', 0).log.nextOffset, 0)
})

t.test('a duplicate idempotent batch gets the original response', async (t) => {
  const { plane, send, codeOf } = await createFixture(t)
  plane.createTopic('pets')
  const from = (baseSequence: number) =>
    batchOf(['a', 'b'], { producerId: 5, producerEpoch: 0, baseSequence })
  const [first, second, again] = await Promise.all(
    [from(0), from(2), from(0)].map((batch) => send('pets', batch)),
  )
  t.strictSame(
    [first, second, again].map((response) => partitionOf(response!).baseOffset),
    [0, 2, 0],
  )
  t.equal(await codeOf('pets', from(9)), ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)
  t.equal(plane.replicas.partition('pets', 0).log.logEndOffset, 4)
})

t.test('LogAppendTime stamps records with the append time', async (t) => {
  const { plane, send } = await createFixture(t)
  plane.createTopic('pets', 1, { 'message.timestamp.type': 'LogAppendTime' })
  plane.clock.advance(500)
  const response = partitionOf(await send('pets', batchOf(['a'], { timestamp: 1 })))
  t.equal(response.logAppendTimeMs, START_MS + 500)
})

t.test('the old id of a recreated topic is unknown', async (t) => {
  const { plane, handler } = await createFixture(t)
  const old = plane.createTopic('pets')
  plane.deleteTopic(old)
  plane.createTopic('pets')
  const response = await plane.request(handler, 13, {
    acks: -1,
    timeoutMs: 1000,
    topicData: [{ topicId: old, partitionData: [{ index: 0, records: batchOf(['a']) }] }],
  })
  t.equal(partitionOf(response).errorCode, ErrorCode.UNKNOWN_TOPIC_ID)
})

/** Creates a topic and a connection. `send` maps each partition response with `pick`. */
async function producerOfMany<T>(
  t: Parameters<typeof createFixture>[0],
  partitions: number,
  pick: (response: Body) => T,
) {
  const { plane, handler } = await createFixture(t)
  plane.createTopic('pets', partitions)
  const peer = newPeer()
  const send = async (indexes: number[]): Promise<T[]> => {
    const partitionData = indexes.map((index) => ({ index, records: batchOf(['a']) }))
    const body = { acks: -1, timeoutMs: 1000, topicData: [{ name: 'pets', partitionData }] }
    const { responses } = (await plane.request(handler, VERSION, body, peer)) as Body
    return responses[0].partitionResponses.map(pick)
  }
  return { plane, send }
}

t.test(
  'first appends to many partitions yield to the event loop and keep their order',
  async (t) => {
    const { plane, send } = await producerOfMany(t, 100, ({ baseOffset }: Body) => baseOffset)
    const all = send([...Array(100).keys()])
    const next = send([99])
    await new Promise(setImmediate)
    t.equal(plane.replicas.partition('pets', 99).log.logEndOffset, 0)
    t.strictSame(await all, Array(100).fill(0))
    t.strictSame(await next, [1])
  },
)

t.test(
  'many partitions are opened over several iterations, before the next request runs',
  async (t) => {
    const { plane, send } = await producerOfMany(t, 1000, (each: Body) => [
      each.errorCode,
      each.baseOffset,
    ])
    for (const offset of [0, 1]) {
      const all = send([...Array(1001).keys()])
      const next = send([999])
      await new Promise(setImmediate)
      if (offset === 0) t.ok([...plane.logs.logs()].length < 1000)
      t.strictSame(await all, [
        ...Array(999).fill([ErrorCode.NONE, offset]),
        [ErrorCode.NONE, 2 * offset],
        [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, -1],
      ])
      t.strictSame(await next, [[ErrorCode.NONE, 2 * offset + 1]])
    }
  },
)

t.test('a request appends to at most 128 partitions per event-loop iteration', async (t) => {
  const { plane, send } = await producerOfMany(t, 300, ({ errorCode }: Body) => errorCode)
  const indexes = [...Array(300).keys()]
  await send(indexes)
  const again = send(indexes)
  const logs = indexes.map((index) => plane.replicas.partition('pets', index).log)
  const seen = new Set<number>()
  while (!seen.has(logs.length)) {
    await new Promise(setImmediate)
    seen.add(logs.filter(({ nextOffset }) => nextOffset === 2).length)
  }
  seen.delete(0)
  t.strictSame([...seen], [128, 256, 300])
  t.strictSame(await again, Array(300).fill(ErrorCode.NONE))
})
