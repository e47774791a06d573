import { t } from '#tap'
import { decode, encodeToBuffer } from '../../../../src/protocol/codec/index.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { FetchResponse } from '../../../../src/protocol/schema/fetch.ts'
import type { RaftRequest, RaftResponse } from '../../../../src/raft/core/messages.ts'
import { buildDataBatch, entryBatches } from '../../../../src/raft/records.ts'
import { quorumApis } from '../../../../src/raft/wire/apis.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { fetchResponse } from '../../../support/raft/core/replica-fixture.ts'

const directory = (name: string) => Buffer.from(name.padEnd(16)).toString('base64url')
const place = { epoch: 7, timestampMs: 1_700_000_000_000 }
const batches = entryBatches(
  Buffer.concat([
    buildDataBatch([Buffer.from('a'), Buffer.from('b')], { ...place, baseOffset: 40 }),
    buildDataBatch([Buffer.from('c')], { ...place, baseOffset: 42 }),
  ]),
)
const header = { error: ErrorCode.NONE, leaderId: 2, epoch: 7 }

const requests: readonly RaftRequest[] = [
  {
    type: 'Vote',
    epoch: 8,
    candidateId: 1,
    candidateDirectoryId: directory('one'),
    voterId: 2,
    voterDirectoryId: directory('two'),
    lastEpoch: 7,
    lastOffset: 43,
    preVote: true,
  },
  {
    type: 'BeginQuorumEpoch',
    epoch: 8,
    leaderId: 1,
    voterId: 2,
    voterDirectoryId: directory('two'),
  },
  {
    type: 'EndQuorumEpoch',
    epoch: 8,
    leaderId: 1,
    preferredCandidates: [{ id: 3, directoryId: directory('three') }],
  },
  {
    type: 'Fetch',
    epoch: 8,
    replicaId: 3,
    replicaDirectoryId: directory('three'),
    fetchOffset: 43,
    lastFetchedEpoch: 7,
    maxWaitMs: 500,
    maxBytes: 8_000_000,
    highWatermark: -1,
  },
  {
    type: 'FetchSnapshot',
    epoch: 8,
    replicaId: 3,
    replicaDirectoryId: directory('three'),
    snapshotId: { offset: 40, epoch: 6 },
    position: 1000,
    maxBytes: 8_000_000,
  },
]

const fetched = { type: 'Fetch', ...header, highWatermark: 42, logStartOffset: 10 } as const
const responses: readonly RaftResponse[] = [
  { type: 'Vote', ...header, granted: true },
  { type: 'Vote', ...header, error: ErrorCode.FENCED_LEADER_EPOCH, leaderId: -1, granted: false },
  { type: 'BeginQuorumEpoch', ...header },
  { type: 'EndQuorumEpoch', ...header },
  { ...fetched, batches },
  { ...fetched, highWatermark: -1, divergingEpoch: { offset: 30, epoch: 5 }, batches: [] },
  { ...fetched, snapshotId: { offset: 40, epoch: 6 }, batches: [] },
  {
    type: 'FetchSnapshot',
    ...header,
    snapshotId: { offset: 40, epoch: 6 },
    size: 2000,
    position: 1000,
    bytes: Buffer.from('half of a batch'),
  },
]

t.test('messages survive an encode and decode round trip', async (t) => {
  const endpoints = [{ name: 'CONTROLLER', host: 'one', port: 9093 }]
  for (const message of requests) {
    const api = quorumApis[message.type]
    const { max } = api.request.versions
    const bytes = encodeToBuffer(api.request, max, api.encodeRequest(message, endpoints))
    t.strictSame(api.decodeRequest(decode(api.request, max, bytes).value), message, message.type)
  }
  for (const message of responses) {
    const api = quorumApis[message.type]
    const { max } = api.response.versions
    const bytes = encodeToBuffer(api.response, max, api.encodeResponse(message))
    t.strictSame(api.decodeResponse(decode(api.response, max, bytes).value), message, message.type)
  }
})

t.test('successors without directory ids become candidates too', async (t) => {
  const { request, encodeRequest, decodeRequest } = quorumApis.EndQuorumEpoch
  const bytes = encodeToBuffer(request, 0, encodeRequest(requests[2]!, []))
  assertMatch(t, decodeRequest(decode(request, 0, bytes).value), {
    preferredCandidates: [{ id: 3, directoryId: 'AAAAAAAAAAAAAAAAAAAAAA' }],
  })
})

t.test('messages that address other partitions are rejected', async (t) => {
  for (const message of requests) {
    const { encodeRequest, decodeRequest } = quorumApis[message.type]
    const { topics } = encodeRequest(message, []) as { topics: object[] }
    t.equal(decodeRequest({ topics: [...topics, ...topics] }), undefined)
    t.equal(decodeRequest({ topics: [] }), undefined)
    const other = { topicName: 'orders', name: 'orders', topic: 'orders', topicId: directory('x') }
    t.equal(decodeRequest({ topics: topics.map((topic) => ({ ...topic, ...other })) }), undefined)
  }
})

t.test('a Fetch response with null records has no batches', async (t) => {
  const { encodeResponse, decodeResponse } = quorumApis.Fetch
  const message = fetchResponse({})
  const { max } = FetchResponse.versions
  const bytes = encodeToBuffer(quorumApis.Fetch.response, max, encodeResponse(message))
  const body = decode(FetchResponse, max, bytes).value
  Object.assign(body.responses[0]!.partitions[0]!, { records: null })
  t.strictSame(decodeResponse(body), message)
})
