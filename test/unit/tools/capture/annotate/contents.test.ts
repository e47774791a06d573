import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { seededRandom } from '../../../../../src/env/random.ts'
import { ApiKey } from '../../../../../src/protocol/api-keys.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import {
  encodeRequestFrame,
  encodeResponseFrame,
} from '../../../../../src/protocol/codec/headers.ts'
import { encodeToBuffer } from '../../../../../src/protocol/codec/index.ts'
import {
  buildBatch,
  buildEndTxnMarker,
  ControlRecordType,
  compress,
} from '../../../../../src/protocol/records/index.ts'
import { writeMessageSet } from '../../../../../src/protocol/records/legacy/message-set.ts'
import {
  ConsumerProtocolAssignment,
  ConsumerProtocolSubscription,
} from '../../../../../src/protocol/schema/consumer-protocol.ts'
import { EnvelopeRequest } from '../../../../../src/protocol/schema/envelope.ts'
import { FetchResponse } from '../../../../../src/protocol/schema/fetch.ts'
import {
  OffsetCommitKey,
  OffsetCommitValue,
} from '../../../../../src/protocol/schema/group-records.ts'
import { HeartbeatRequest } from '../../../../../src/protocol/schema/heartbeat.ts'
import { JoinGroupRequest } from '../../../../../src/protocol/schema/join-group.ts'
import { ProduceRequest } from '../../../../../src/protocol/schema/produce.ts'
import { PushTelemetryRequest } from '../../../../../src/protocol/schema/push-telemetry.ts'
import { SyncGroupResponse } from '../../../../../src/protocol/schema/sync-group.ts'
import type { Annotation } from '../../../../../src/tools/capture/annotate/annotation.ts'
import { contextOf } from '../../../../../src/tools/capture/annotate/context.ts'
import { expandAnnotations } from '../../../../../src/tools/capture/annotate/expand.ts'
import {
  annotateRequest,
  annotateResponse,
} from '../../../../../src/tools/capture/annotate/frame.ts'
import { counter, gauge, metricsData } from '../../../protocol/otlp-message.ts'
import { findGap } from './reassemble.ts'

const header = { correlationId: 7, clientId: 'me' }
const timestamp = Date.UTC(2026, 0, 1)
const bytes = (text: string) => Buffer.from(text)
const int16 = (value: number) => Buffer.from([value >> 8, value])

/** Returns the annotations of these records in a Fetch response. */
function annotateFetch(topic: string, records: Buffer, options = {}) {
  const partition = { partitionIndex: 0, errorCode: 0, highWatermark: 9, abortedTransactions: null }
  const frame = Buffer.concat(
    encodeResponseFrame(FetchResponse, 12, 1, {
      responses: [{ topic, partitions: [{ ...partition, records }] }],
    }),
  ).subarray(4)
  const context = contextOf(options)
  const { annotations } = annotateResponse(frame, apis.get(ApiKey.Fetch)!, 12, { context })
  const found = expandAnnotations(annotations, context)
  assert.equal(findGap(found, frame.length), undefined)
  return insideOf(found, 'responses[0].partitions[0].records')
}

const at = (annotations: readonly Annotation[], path: string) =>
  annotations.find((each) => each.path === path)
const insideOf = (annotations: readonly Annotation[], path: string) =>
  at(annotations, path)?.inside?.annotations ?? []
const valueAt = (annotations: readonly Annotation[], path: string) => at(annotations, path)?.value

t.test('a batch is annotated down to each varint', async (t) => {
  const headers = [{ key: 'trace', value: bytes('1') }]
  const record = { key: bytes('k'), value: bytes('apple'), headers }
  const found = annotateFetch('fruit', buildBatch({ records: [record], timestamp, baseOffset: 40 }))
  t.strictSame(
    found.slice(-14).map(({ path, value }) => [path.replace('batches[0].', ''), value]),
    [
      ['recordsCount', 1],
      ['records[0].length', 20],
      ['records[0].attributes', 0],
      ['records[0].timestampDelta', 0],
      ['records[0].offsetDelta', 0],
      ['records[0].keyLength', 1],
      ['records[0].key', bytes('k')],
      ['records[0].valueLength', 5],
      ['records[0].value', bytes('apple')],
      ['records[0].headersCount', 1],
      ['records[0].headers[0].keyLength', 5],
      ['records[0].headers[0].key', 'trace'],
      ['records[0].headers[0].valueLength', 1],
      ['records[0].headers[0].value', bytes('1')],
    ],
  )
  t.match(at(found, 'batches[0].crc')?.note, /^valid/)
  t.equal(at(found, 'batches[0].records[0].timestampDelta')?.note, '2026-01-01T00:00:00.000Z')
  t.equal(at(found, 'batches[0].records[0].offsetDelta')?.note, 'offset 40')
})

t.test('a corrupt batch and the following batch are annotated', async (t) => {
  const batch = buildBatch({ records: [{ key: null, value: bytes('apple') }], timestamp })
  const damaged = Buffer.from(batch)
  // A record longer than its batch.
  damaged[61] = 0x7e
  const found = annotateFetch('fruit', Buffer.concat([damaged, batch]))
  t.match(at(found, 'batches[0].crc')?.note, /^invalid/)
  t.match(at(found, 'batches[0].records[0].length'), {
    offset: 61,
    type: 'malformed',
    value: 'invalid record length 63 with 11 bytes remaining',
  })
  t.strictSame(valueAt(found, 'batches[1].records[0].value'), bytes('apple'))
})

t.test('compressed records are decompressed within a size limit', async (t) => {
  const records = [{ key: null, value: Buffer.alloc(50_000, 'a') }]
  for (const compression of [1, 2, 3, 4] as const) {
    const batch = buildBatch({ records, timestamp, compression })
    const found = annotateFetch('fruit', batch)
    const inside = insideOf(found, 'batches[0].records')
    t.strictSame(valueAt(inside, 'records[0].value'), records[0]!.value)
    const bounded = annotateFetch('fruit', batch, { maxOpenedBytes: 1_000 })
    t.match(at(bounded, 'batches[0].records')?.note, /exceeds 1000 bytes/)
  }
})

t.test('many oversized batches cost little more than one', async (t) => {
  const records = [{ key: null, value: Buffer.alloc(1_000_000) }]
  const bomb = buildBatch({ records, timestamp, compression: 1 })
  const small = buildBatch({
    records: [{ key: null, value: bytes('a') }],
    timestamp,
    compression: 1,
  })
  const frames = [bomb, small, ...Array.from({ length: 30 }, () => bomb)]
  const found = annotateFetch('fruit', Buffer.concat(frames), { maxOpenedBytes: 100_000 })
  t.match(at(found, 'batches[0].records')?.note, /exceeds 100000 bytes/)
  t.strictSame(valueAt(insideOf(found, 'batches[1].records'), 'records[0].value'), bytes('a'))
  t.match(at(found, 'batches[31].records')?.note, /decompression limit/)
})

t.test('a partial last batch is allowed in Fetch but not in Produce', async (t) => {
  const batch = buildBatch({ records: [{ key: null, value: bytes('apple') }], timestamp })
  const records = Buffer.concat([batch, batch.subarray(0, 40)])
  t.match(annotateFetch('fruit', records).at(-1), { type: 'omitted', value: /40 of 73 bytes/ })

  const topicData = [{ name: 'fruit', partitionData: [{ index: 0, records }] }]
  const body = { acks: 1, timeoutMs: 1, topicData }
  const frame = Buffer.concat(encodeRequestFrame(ProduceRequest, 9, header, body)).subarray(4)
  const found = expandAnnotations(annotateRequest(frame).annotations, contextOf())
  t.match(insideOf(found, 'topicData[0].partitionData[0].records').at(-1), {
    path: 'batches[1].batchLength',
    type: 'malformed',
    value: 'the batch length is 61, but only 28 bytes remain',
  })
})

t.test('legacy messages and their wrappers are annotated', async (t) => {
  const records = [{ offset: 3, timestamp, key: bytes('k'), value: bytes('old') }]
  for (const magic of [0, 1] as const) {
    const format = { magic, timestampType: 0 } as const
    const plain = annotateFetch('fruit', writeMessageSet({ ...format, compression: 0 }, records))
    t.equal(valueAt(plain, 'messages[0].offset'), 3)
    t.strictSame(valueAt(plain, 'messages[0].value'), bytes('old'))
    t.match(at(plain, 'messages[0].crc')?.note, /^valid/)
    t.equal(valueAt(plain, 'messages[0].timestamp'), magic === 0 ? undefined : timestamp)
    const wrapped = annotateFetch('fruit', writeMessageSet({ ...format, compression: 3 }, records))
    t.strictSame(valueAt(insideOf(wrapped, 'messages[0].value'), 'messages[0].value'), bytes('old'))
  }
})

t.test("Apache Kafka's data is annotated in every format and codec", async (t) => {
  const golden = ['batches', 'legacy-sets'].flatMap((file) =>
    readFileSync(join(process.cwd(), `test/golden/${file}.jsonl`), 'utf8')
      .trimEnd()
      .split('\n'),
  )
  const typesIn = (annotations: readonly Annotation[]): string[] =>
    annotations.flatMap(({ type, inside, path, note }) => {
      const isPacked = /\.records$/.test(path) || note?.startsWith('not expanded') === true
      const isClosed = isPacked && inside === undefined
      return [isClosed ? 'closed' : type, ...typesIn(inside?.annotations ?? [])]
    })
  t.ok(golden.length > 70)
  for (const line of golden) {
    const { batch, bytes: set } = JSON.parse(line) as { batch?: string; bytes?: string }
    const types = typesIn(annotateFetch('fruit', Buffer.from((batch ?? set)!, 'base64')))
    const wrong = types.filter((type) => ['malformed', 'omitted', 'closed'].includes(type))
    t.strictSame(wrong, [], line.slice(0, 60))
  }
})

t.test("Kafka's internal records are annotated", async (t) => {
  const marker = { producerId: 5, producerEpoch: 1, coordinatorEpoch: 3, timestamp }
  const commit = annotateFetch(
    'fruit',
    buildEndTxnMarker({ ...marker, type: ControlRecordType.COMMIT }),
  )
  t.equal(valueAt(insideOf(commit, 'batches[0].records[0].key'), 'type'), ControlRecordType.COMMIT)
  t.equal(valueAt(insideOf(commit, 'batches[0].records[0].value'), 'coordinatorEpoch'), 3)

  const key = encodeToBuffer(OffsetCommitKey, 0, { group: 'g', topic: 'fruit', partition: 2 })
  const value = encodeToBuffer(OffsetCommitValue, 3, {
    offset: 17n,
    metadata: '',
    commitTimestamp: 0,
  })
  const record = {
    key: Buffer.concat([int16(1), key]),
    value: Buffer.concat([int16(3), value]),
  }
  const batch = buildBatch({ records: [record], timestamp })
  const offsets = annotateFetch('__consumer_offsets', batch)
  t.equal(valueAt(insideOf(offsets, 'batches[0].records[0].key'), 'group'), 'g')
  t.equal(valueAt(insideOf(offsets, 'batches[0].records[0].value'), 'offset'), 17n)
  t.strictSame(insideOf(annotateFetch('fruit', batch), 'batches[0].records[0].value'), [])
})

t.test('consumer protocol payloads are annotated', async (t) => {
  const subscription = encodeToBuffer(ConsumerProtocolSubscription, 3, {
    topics: ['fruit'],
    ownedPartitions: [],
  })
  const metadata = Buffer.concat([int16(3), subscription])
  const annotateJoin = (protocolType: string, version: number, bytes = metadata) => {
    const protocols = [{ name: 'range', metadata: bytes }]
    const body = { groupId: 'g', sessionTimeoutMs: 1, memberId: '', protocolType, protocols }
    const frame = Buffer.concat(encodeRequestFrame(JoinGroupRequest, version, header, body))
    const found = expandAnnotations(annotateRequest(frame.subarray(4)).annotations, contextOf())
    return insideOf(found, 'protocols[0].metadata')
  }
  t.equal(valueAt(annotateJoin('consumer', 9), 'topics[0]'), 'fruit')
  t.strictSame(annotateJoin('connect', 9), [])
  t.match(annotateJoin('consumer', 9, metadata.subarray(0, 9)).at(-1), { type: 'malformed' })

  // Older versions do not include the protocol type.
  const assignment = encodeToBuffer(ConsumerProtocolAssignment, 0, {
    assignedPartitions: [{ topic: 'fruit', partitions: [0] }],
  })
  const annotateSync = (bytes: Buffer) => {
    const frame = Buffer.concat(
      encodeResponseFrame(SyncGroupResponse, 3, 1, { errorCode: 0, assignment: bytes }),
    )
    const api = apis.get(ApiKey.SyncGroup)!
    const { annotations } = annotateResponse(frame.subarray(4), api, 3)
    return insideOf(expandAnnotations(annotations, contextOf()), 'assignment')
  }
  t.equal(
    valueAt(annotateSync(Buffer.concat([int16(0), assignment])), 'assignedPartitions[0].topic'),
    'fruit',
  )
  t.strictSame(annotateSync(bytes('something else')), [])
})

t.test('a request in an envelope is annotated, with limited nesting', async (t) => {
  const heartbeat = { groupId: 'g', generationId: 1, memberId: 'm' }
  let requestData = Buffer.concat(
    encodeRequestFrame(HeartbeatRequest, 4, header, heartbeat),
  ).subarray(4)
  const wrap = () => {
    const body = { requestData, requestPrincipal: null, clientHostAddress: Buffer.alloc(4) }
    requestData = Buffer.concat(encodeRequestFrame(EnvelopeRequest, 0, header, body)).subarray(4)
  }
  wrap()
  const found = expandAnnotations(annotateRequest(requestData).annotations, contextOf())
  t.equal(valueAt(insideOf(found, 'requestData'), 'groupId'), 'g')
  for (let depth = 0; depth < 2_000; depth++) wrap()
  t.equal(
    findGap(
      expandAnnotations(annotateRequest(requestData).annotations, contextOf()),
      requestData.length,
    ),
    undefined,
  )
})

t.test('client telemetry is annotated', async (t) => {
  const measured = metricsData({ client_id: 'billing' }, gauge('lag', 1.5), counter('sent', 7, 2))
  for (const compressionType of [0, 4] as const) {
    const body = {
      clientInstanceId: 'caWaUYloT4uTfgAAAAADlg',
      subscriptionId: 1,
      terminating: false,
      compressionType,
      metrics: compress(compressionType, measured),
    }
    const frame = Buffer.concat(encodeRequestFrame(PushTelemetryRequest, 0, header, body))
    const found = expandAnnotations(annotateRequest(frame.subarray(4)).annotations, contextOf())
    t.equal(findGap(found, frame.length - 4), undefined)
    const inside = insideOf(found, 'metrics')
    const scope = 'resourceMetrics[0].scopeMetrics[0]'
    t.equal(valueAt(inside, `${scope}.metrics[0].name`), 'lag')
    t.equal(valueAt(inside, `${scope}.metrics[0].gauge.dataPoints[0].asDouble`), 1.5)
    t.equal(valueAt(inside, `${scope}.metrics[1].sum.dataPoints[0].asInt`), 7)
  }
})

t.test('arbitrary bytes in a records field are fully covered', async (t) => {
  const random = seededRandom(5)
  const good = buildBatch({
    records: Array.from({ length: 9 }, () => ({ key: random.bytes(3), value: random.bytes(20) })),
    timestamp,
  })
  for (let round = 0; round < 400; round++) {
    const bytes = random.int(3) === 0 ? random.bytes(random.int(200)) : Buffer.from(good)
    for (let i = 0; i < 3 && bytes.length > 0; i++)
      bytes[random.int(bytes.length)] = random.int(256)
    const truncated = bytes.subarray(0, random.int(bytes.length + 1))
    t.doesNotThrow(() => annotateFetch('__consumer_offsets', truncated))
  }
})
