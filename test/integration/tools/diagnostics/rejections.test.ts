// The log, the journal and the diagnosis give the reason that the broker has recorded.

import { type Test, t } from '#tap'
import type { BrokerOptions } from '../../../../src/index.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { setBaseOffset, updateChecksum } from '../../../../src/protocol/records/batch.ts'
import { buildBatch } from '../../../../src/protocol/records/builder.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { Fixture } from '../../../support/broker-fixture.ts'
import { RawClient, requestFrame } from '../../../support/network/server-fixture.ts'
import { diagnoseLater } from '../../../support/problems.ts'
import { until } from '../../../support/until.ts'

const topics = { orders: {}, users: { configs: { 'cleanup.policy': 'compact' } } }
const CHECKSUM_AT = 17
const ATTRIBUTES_END = 22

const batch = (fields: object = {}, value = 'private') =>
  buildBatch({ timestamp: Date.now(), records: [{ value: Buffer.from(value) }], ...fields })

function edited(edit: (bytes: Buffer) => void): Buffer {
  const bytes = batch()
  edit(bytes)
  return bytes
}

async function setUp(t: Test) {
  const logged: string[] = []
  const log = (_fields: object, message: string) => void logged.push(message)
  const logger = { debug: () => {}, info: log, warn: log, error: log } as BrokerOptions['logger']
  const fixture = await Fixture.start(t, { seed: { topics }, logger })
  const client = fixture.client('shop')
  const produceBody = (
    records: Buffer,
    { name = 'orders', ...fields }: Record<string, unknown>,
  ) => {
    const topicData = [{ name, partitionData: [{ index: 0, records }] }]
    return { acks: -1, timeoutMs: 10_000, topicData, ...fields }
  }
  const produce = (records: Buffer, fields = {}) =>
    client.send('Produce', 12, produceBody(records, fields))
  /** Opens a transaction with three records. */
  const begin = async () => {
    const transactionalId = 'shop'
    await until(
      async () =>
        !(await client.request('FindCoordinator', 1, { key: transactionalId, keyType: 1 }))
          .errorCode,
    )
    const { producerId, producerEpoch } = await until(async () => {
      const response = await client.request('InitProducerId', 4, {
        transactionalId,
        transactionTimeoutMs: 60_000,
      })
      return response.errorCode === 0 ? response : undefined
    })
    const producer = { producerId, producerEpoch, transactional: true }
    const write = (fields: object, request = {}) =>
      produce(batch({ ...producer, ...fields }), { transactionalId, ...request })
    await write({ baseSequence: 0, records: [{ value: null }, { value: null }, { value: null }] })
    const commit = async () => {
      await client.request('EndTxn', 5, {
        transactionalId,
        producerId,
        producerEpoch,
        committed: true,
      })
      await fixture.broker.waitForMessages('orders', 3)
    }
    return { write, commit, producerEpoch }
  }
  return { broker: fixture.broker, logged, client, produce, begin }
}

type Client = Awaited<ReturnType<typeof setUp>>

const MISTAKES: [
  kind: string,
  reason: RegExp,
  cause: RegExp,
  make: (client: Client) => Promise<unknown>,
][] = [
  [
    'malformed-batch',
    /should be 0, but it is 5/,
    /^The batch violates/,
    ({ produce }) => produce(edited((bytes) => setBaseOffset(bytes, 0, 5))),
  ],
  [
    'missing-key',
    /has no key/,
    /^A compacted topic/,
    ({ produce }) => produce(batch(), { name: 'users' }),
  ],
  [
    'timestamp-out-of-range',
    /timestamp 9000000000000 is too far/,
    /^The timestamp differs/,
    ({ produce }) => produce(batch({ timestamp: 9e12 })),
  ],
  [
    'malformed-batch',
    /Unknown compression type id: 7/,
    /^The batch violates/,
    ({ produce }) =>
      produce(
        edited((bytes) => {
          bytes[ATTRIBUTES_END] = 7
          updateChecksum(bytes, 0)
        }),
      ),
  ],
  // A worker thread validates this batch.
  [
    'missing-key',
    /has no key/,
    /^A compacted topic/,
    ({ produce }) => produce(batch({ compression: 1 }, 'x'.repeat(5_000_000)), { name: 'users' }),
  ],
  [
    'wrong-sequence',
    /expected sequence number 3, but received 1/,
    /has been used/,
    async ({ begin }) => (await begin()).write({ baseSequence: 1 }),
  ],
  [
    'wrong-sequence',
    /expected sequence number 3, but received 9/,
    /may be missing/,
    async ({ begin }) => (await begin()).write({ baseSequence: 9 }),
  ],
  [
    'wrong-sequence',
    /expected sequence number 0, but received 3/,
    /^The first batch/,
    async ({ begin }) => {
      const { write, commit, producerEpoch } = await begin()
      await commit()
      await write({ baseSequence: 3, producerEpoch: producerEpoch + 1 })
    },
  ],
  [
    'stale-epoch',
    /epoch is 1, but the batch has 0/,
    /^The producer has ended a transaction/,
    async ({ begin }) => {
      const { write, commit } = await begin()
      await commit()
      await write({ baseSequence: 3 })
    },
  ],
  [
    'missing-transactional-flag',
    /not transactional/,
    /^A producer with an open/,
    async ({ begin }) => (await begin()).write({ baseSequence: 3, transactional: false }),
  ],
  [
    'missing-transactional-id',
    /no transactional id/,
    /^Kafka returns an authorization error/,
    async ({ begin }) => (await begin()).write({ baseSequence: 3 }, { transactionalId: null }),
  ],
]

for (const [kind, reason, cause, make] of MISTAKES) {
  t.test(`${kind}: ${reason.source}`, async (t) => {
    const client = await setUp(t)
    await make(client)
    const { broker, logged } = client
    assertMatch(t, broker.journal.entries({ api: 'Produce' }).at(-1)!.reasons, [
      { kind, message: reason },
    ])
    await until(() => logged.some((line) => reason.test(line)), 'the log line')
    const diagnosis = await diagnoseLater(broker, 6000)
    assertMatch(t, diagnosis.problems, [{ cause, findings: [{ text: reason }] }])
    t.notMatch(JSON.stringify([diagnosis, logged]), /private|acls create|not-authorized/)
  })
}

t.test(
  'a problem has the cause of each of its reasons, and the mistake that the log names',
  async (t) => {
    const { broker, produce, logged } = await setUp(t)
    await produce(batch(), { name: 'users' })
    await produce(
      edited((bytes) => setBaseOffset(bytes, 0, 5)),
      { name: 'users' },
    )
    await produce(
      edited((bytes) => bytes.writeInt32BE(~bytes.readInt32BE(CHECKSUM_AT), CHECKSUM_AT)),
    )
    await until(() => logged.some((line) => /corrupt/.test(line)), 'the analysis')
    assertMatch(t, (await diagnoseLater(broker, 6000)).problems, [
      { name: 'orders', findings: [{ text: /Record is corrupt.*; .*CRC/i }] },
      {
        name: 'users',
        title: 'Record is invalid',
        // The order of the causes depends on whether both requests fail in the same millisecond.
        cause: /^(?=.*violates the record batch format)(?=.*without a key)/,
      },
    ])
  },
)

t.test(
  'a write with acks=0 keeps its reason, and a repeated rejection is logged once',
  async (t) => {
    const { broker, produce, logged } = await setUp(t)
    for (let i = 0; i < 3; i++) await produce(batch(), { name: 'users' })
    await produce(batch(), { name: 'users', acks: 0 })
    t.equal(logged.filter((line) => /has no key/.test(line)).length, 1)
    const { problems } = await diagnoseLater(broker, 6000)
    t.match(problems.at(-1), { rule: 'unacknowledged-write' })
    t.match(problems.at(-1)!.findings[0]!.text, /INVALID_RECORD; a record .* has no key/)
  },
)

t.test('each topic of a request has its own reason', async (t) => {
  const { broker, client } = await setUp(t)
  const topicData = Object.entries({
    orders: edited((bytes) => setBaseOffset(bytes, 0, 5)),
    users: batch(),
  }).map(([name, records]) => ({ name, partitionData: [{ index: 0, records }] }))
  await client.send('Produce', 12, { acks: -1, timeoutMs: 10_000, topicData })
  assertMatch(t, (await diagnoseLater(broker, 6000)).problems, [
    { name: 'orders', cause: /^The batch violates/ },
    { name: 'users', cause: /^A compacted topic/ },
  ])
})

t.test('a join without a protocol type is not a conflict of assignors', async (t) => {
  const { broker, client } = await setUp(t)
  await until(
    async () => !(await client.request('FindCoordinator', 1, { key: 'g', keyType: 0 })).errorCode,
  )
  const protocols = [{ name: 'range', metadata: Buffer.alloc(0) }]
  const request = {
    groupId: 'g',
    sessionTimeoutMs: 10_000,
    memberId: '',
    protocolType: '',
    protocols,
  }
  await until(
    async () =>
      (await client.request('JoinGroup', 2, request)).errorCode ===
      ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
  )
  assertMatch(t, (await diagnoseLater(broker, 6000)).problems, [
    { title: 'Member has no protocol', remedy: /protocol type `consumer`/ },
  ])
})

t.test("a consumer's fetch with a replica id is a listed failure", async (t) => {
  const { broker, client } = await setUp(t)
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }]
  const topics = [{ topic: 'orders', partitions }]
  await client.request('Fetch', 10, { replicaId: 7, maxWaitMs: 0, minBytes: 0, topics })
  assertMatch(t, (await diagnoseLater(broker, 6000)).recentFailures, [
    { api: 'Fetch', detail: /fetched as replica 7/ },
  ])
})

t.test('a size that includes itself is a problem, and a truncated write is not', async (t) => {
  for (const [isMistake, titles] of [
    [true, ['Request is not valid']],
    [false, []],
  ] as const) {
    const { broker, logged } = await setUp(t)
    const client = await RawClient.connect(Number(broker.bootstrapServers.split(':')[1]))
    const frame = requestFrame(ApiKey.Metadata, 1, 1, { topics: [{ name: 'orders' }] })
    if (isMistake) frame.writeInt32BE(frame.length)
    client.send(isMistake ? frame : frame.subarray(0, -3))
    client.socket.end()
    await until(() => logged.some((line) => /incomplete request/.test(line)), 'the analysis')
    const { problems } = await diagnoseLater(broker, 6000)
    t.strictSame(
      problems.map(({ title }) => title),
      titles,
    )
    if (isMistake) t.match(problems[0]!.findings[0]!.text, /^An incomplete .*size includes itself/)
  }
})

t.test('an accepted write has no reason', async (t) => {
  const { broker, produce } = await setUp(t)
  await produce(batch())
  t.notOk('reasons' in broker.journal.entries({ api: 'Produce' })[0]!)
})
