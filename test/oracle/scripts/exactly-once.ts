import { actionAfter } from '../../../scripts/docs/protocol-pages/transaction-errors.ts'
import { ApiKey, type ApiName } from '../../../src/protocol/api-keys.ts'
import type { ErrorName } from '../../../src/protocol/errors.ts'
import { IMMEDIATE_ASSIGNMENT, Member } from '../../support/requests/consumer-requests.ts'
import {
  batchOf,
  prepareEveryGroup,
  prepareTransactions,
  UNKNOWN_ID,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import {
  awaitCompleted,
  initBody,
  initProducer,
  transactionalBatch,
} from '../../support/requests/transaction-requests.ts'
import type { Script } from '../support/script.ts'
import { createGroupTopic } from '../support/topic-order.ts'
import { INPUT, TransactionalClient } from '../support/transactional-client.ts'

const FEATURE = 'transaction.version'
const SAFE_DOWNGRADE = 2
/** Long enough for one request, and short enough to wait for. */
const TIMEOUT_MS = 2_000

/** Follows docs/protocol/exactly-once.md at each transaction version, and records the committed output. */
export const exactlyOnce: Script = {
  name: 'exactly-once',
  config: {
    ...WITHOUT_RETENTION,
    ...IMMEDIATE_ASSIGNMENT,
    'transaction.abort.timed.out.transaction.cleanup.interval.ms': '100',
  },
  async run(t) {
    await prepareEveryGroup(t)
    await prepareTransactions(t)
    await createGroupTopic(t, INPUT, 2)
    await staleMemberEpoch(t, 'stale-retried')
    await staleMemberEpoch(t, 'stale-aborted')
    await revocation(t)
    await incompleteTakeover(t)
    for (const level of [2, 1, 0]) {
      await setLevel(t, level)
      await recoveries(t, level)
      await lostResponses(t, level)
      await abandonedBatch(t, level)
      await delayedAbort(t, level, 'delayed')
      if (level < 2) await delayedAbort(t, level, 'delayed-with-new-epoch')
      await takeover(t, level)
      await timeouts(t, level)
      if (level < 2) await newestVersions(t, level)
    }
  },
}

async function setLevel(t: Session, level: number): Promise<void> {
  if (level < 2) {
    const update = { feature: FEATURE, maxVersionLevel: level, upgradeType: SAFE_DOWNGRADE }
    const body = { featureUpdates: [update], timeoutMs: 10_000, validateOnly: false }
    await t.requestUnrecorded(ApiKey.UpdateFeatures, 2, body)
  }
  const listedIn = ({ finalizedFeatures }: Body): number[] =>
    finalizedFeatures
      .filter(({ name }: Body) => name === FEATURE)
      .map(({ maxVersionLevel }: Body) => maxVersionLevel)
  const software = { clientSoftwareName: 'script', clientSoftwareVersion: '1' }
  const response = await t.requestUnrecorded(ApiKey.ApiVersions, 4, software, {
    until: (body) => (listedIn(body)[0] ?? 0) === level,
  })
  const produce = response.apiKeys.find(({ apiKey }: Body) => apiKey === ApiKey.Produce)
  const body = { listedLevels: listedIn(response), newestProduce: produce.maxVersion }
  t.record(`level ${level}`, { kind: 'response', body, bytes: Buffer.alloc(0) })
}

const identityOf = ({ groupId, memberId, memberEpoch }: Member): Body => ({
  groupId,
  memberId,
  generationId: memberEpoch,
})

const partitionsOf = (member: Member): number[] => member.assigned.flatMap((it) => it.partitions)

function memberOf(t: Session, groupId: string, memberId: string): Member {
  return new Member(t, groupId, memberId, { subscribedTopicNames: [INPUT] })
}

async function fetchOffsets(t: Session, label: string, member: Member): Promise<void> {
  const { groupId, memberId, memberEpoch } = member
  const topics = [{ name: INPUT, partitionIndexes: [0, 1] }]
  const body = { groups: [{ groupId, memberId, memberEpoch, topics }], requireStable: true }
  await t.request(`${groupId}, ${label}`, ApiKey.OffsetFetch, 9, body)
}

/** A member releases a partition while its transaction is open, and the next owner copies that partition. */
async function staleMemberEpoch(t: Session, name: 'stale-retried' | 'stale-aborted') {
  const [first, second] = [memberOf(t, name, 'a'), memberOf(t, name, 'b')]
  const client = await TransactionalClient.start(t, name, 2)
  const other = await TransactionalClient.start(t, `${name}-other`, 2, { output: client.output })
  await first.join('joins')
  await first.acknowledge('owns both')
  const whenRead = identityOf(first)
  await client.write('copies', 'p0')
  await client.write('copies', 'p1')
  await second.join('joins')
  await first.heartbeat('must revoke')
  await first.acknowledge('releases too early')
  await second.heartbeat('takes over')
  await other.write('copies', `p${partitionsOf(second)}`)
  await other.commitOffsets('commits', identityOf(second), partitionsOf(second))
  await other.end('commits', true)
  await awaitCompleted(t, other.name)

  await client.commitOffsets('the old epoch [STALE_MEMBER_EPOCH]', whenRead, [0, 1])
  if (name === 'stale-retried') {
    await client.commitOffsets('the new epoch [NONE]', identityOf(first), [0, 1])
  } else {
    await client.end('aborts [NONE]', false)
    await awaitCompleted(t, client.name)
    await fetchOffsets(t, 'rewinds [NONE]', first)
    await client.write('copies again [NONE]', `p${partitionsOf(first)}`)
    await client.commitOffsets('its own partition [NONE]', identityOf(first), partitionsOf(first))
  }
  await client.end('commits [NONE]', true)
  await client.recordOutput('output')
}

/** A member commits before it acknowledges a revocation. */
async function revocation(t: Session): Promise<void> {
  const name = 'revocation'
  const [first, second] = [memberOf(t, name, 'a'), memberOf(t, name, 'b')]
  const client = await TransactionalClient.start(t, name, 2)
  await first.join('joins')
  await first.acknowledge('owns both')
  const both = first.assigned
  await client.write('copies', 'p0 and p1')
  await second.join('joins')
  await first.heartbeat('must revoke')
  await first.heartbeat('still owns both [NONE]', { topicPartitions: both })
  const identity = identityOf(first)
  await client.commitOffsets('a member id alone [STALE_MEMBER_EPOCH]', {
    ...identity,
    generationId: -1,
  })
  await client.commitOffsets('an epoch alone [UNKNOWN_MEMBER_ID]', { ...identity, memberId: '' })
  await client.commitOffsets('before the acknowledgement [NONE]', identity, [0, 1])
  await fetchOffsets(t, 'before the commit [UNSTABLE_OFFSET_COMMIT]', second)
  await client.end('commits [NONE]', true)
  await awaitCompleted(t, name)
  await first.acknowledge('releases')
  const all = { rebalanceTimeoutMs: 30_000, subscribedTopicNames: [INPUT], topicPartitions: [] }
  await second.heartbeat('takes over, and loses the response')
  await second.heartbeat('repeats with all fields [NONE]', all)
  await fetchOffsets(t, 'after the commit [NONE]', second)
  await second.leave('leaves [NONE]')
  await second.leave('leaves again [UNKNOWN_MEMBER_ID]')
}

interface Failure {
  readonly api: ApiName
  readonly error: ErrorName
  /** The transaction versions in which the error occurs. */
  readonly levels: readonly number[]
  provoke(client: TransactionalClient, label: string, member: Body): Promise<unknown>
}

const ALL = [2, 1, 0]

const FAILURES: readonly Failure[] = [
  {
    api: 'Produce',
    error: 'OUT_OF_ORDER_SEQUENCE_NUMBER',
    levels: ALL,
    provoke: (client, label) => client.produce(label, transactionalBatch(client.producer, 9)),
  },
  {
    api: 'Produce',
    error: 'MESSAGE_TOO_LARGE',
    levels: ALL,
    provoke: (client, label) => client.write(label, 'x'.repeat(2000)),
  },
  {
    api: 'Produce',
    error: 'INVALID_TXN_STATE',
    levels: [2],
    provoke: (client, label) => {
      const { producerId, producerEpoch } = client.producer
      return client.produce(label, batchOf(['x'], { producerId, producerEpoch, baseSequence: 1 }))
    },
  },
  {
    api: 'TxnOffsetCommit',
    error: 'TRANSACTION_ABORTABLE',
    levels: [1, 0],
    provoke: (client, label, member) => client.txnOffsetCommit(label, member),
  },
  {
    api: 'TxnOffsetCommit',
    error: 'UNKNOWN_MEMBER_ID',
    levels: ALL,
    provoke: (client, label, member) =>
      client.commitOffsets(label, { ...member, memberId: UNKNOWN_ID }),
  },
  {
    api: 'TxnOffsetCommit',
    error: 'ILLEGAL_GENERATION',
    levels: [1, 0],
    provoke: (client, label, member) => client.commitOffsets(label, { ...member, generationId: 0 }),
  },
  {
    api: 'TxnOffsetCommit',
    error: 'GROUP_ID_NOT_FOUND',
    levels: [2],
    provoke: (client, label, member) =>
      client.commitOffsets(label, { ...member, groupId: UNKNOWN_ID }),
  },
]

/** Provokes each failure, performs the action from the manual's table, and commits the next transaction. */
async function recoveries(t: Session, level: number): Promise<void> {
  const member = memberOf(t, `recoveries-${level}`, 'a')
  await member.join('joins')
  for (const { api, error, levels, provoke } of FAILURES) {
    if (!levels.includes(level)) continue
    await member.acknowledge('stays')
    const name = `${error.toLowerCase().replaceAll('_', '-')}-${level}`
    const client = await TransactionalClient.start(t, name, level)
    await client.write('writes [NONE]', 'aborted')
    await provoke(client, `fails [${error}]`, identityOf(member))
    await client.end('aborts [NONE]', false)
    const action = actionAfter(api, error)
    if (action === 'reinitialize') {
      if (!client.isVersion2) await client.bumpEpoch('reinitializes [NONE]')
    } else if (action !== 'abort and rewind') throw new Error(`${name}: cannot ${action}`)
    await client.write('writes again [NONE]', 'committed')
    await client.commitOffsets('commits [NONE]', identityOf(member))
    await client.end('commits [NONE]', true)
    await client.recordOutput('output')
  }
}

/** Sends each request of a transaction twice. */
async function lostResponses(t: Session, level: number): Promise<void> {
  const client = await TransactionalClient.start(t, `lost-responses-${level}`, level)
  const twice = async (send: (label: string) => Promise<void>) => {
    const { producer, sequence } = client
    await send('first attempt [NONE]')
    Object.assign(client, { producer, sequence })
    await send('second attempt [NONE]')
  }
  await twice((label) => client.bumpEpoch(label))
  await twice((label) => client.write(label, 'aborted'))
  await twice((label) => client.end(label, false))
  await twice((label) => client.write(label, 'committed'))
  await twice((label) => client.commitOffsets(label, { groupId: client.name }))
  await twice((label) => client.end(label, true))
  await client.recordOutput('output')
}

/** Aborts after a batch whose response was lost, and uses its sequence number without a new epoch. */
async function abandonedBatch(t: Session, level: number): Promise<void> {
  const client = await TransactionalClient.start(t, `abandoned-${level}`, level)
  await client.write('writes [NONE]', 'aborted')
  await client.end('aborts [NONE]', false)
  client.sequence = 0
  await client.write('the same sequence number [NONE]', 'committed')
  await client.end('commits [NONE]', true)
  await client.recordOutput('output')
}

/** The first attempt of an abort arrives during the next transaction. */
async function delayedAbort(t: Session, level: number, name: 'delayed' | 'delayed-with-new-epoch') {
  const client = await TransactionalClient.start(t, `${name}-${level}`, level)
  await client.write('writes [NONE]', 'aborted')
  const delayed = { ...client.producer, committed: false }
  await client.end('the retry [NONE]', false)
  if (name === 'delayed-with-new-epoch') await client.bumpEpoch('gets a new epoch [NONE]')
  await client.write('writes [NONE]', 'first')
  const isAccepted = name === 'delayed' && level < 2
  const label = `${client.name}, the first attempt [${isAccepted ? 'NONE' : 'PRODUCER_FENCED'}]`
  await t.request(label, ApiKey.EndTxn, client.isVersion2 ? 5 : 4, delayed)
  await client.write('writes [NONE]', 'second')
  await client.end('commits [NONE]', true)
  await client.recordOutput('output')
}

/** The first instance aborts between two InitProducerId requests of its successor. */
async function incompleteTakeover(t: Session): Promise<void> {
  const old = await TransactionalClient.start(t, 'incomplete-takeover', 2)
  await old.write('writes [NONE]', 'aborted')
  const label = 'incomplete-takeover, the successor [CONCURRENT_TRANSACTIONS]'
  await t.request(label, ApiKey.InitProducerId, 5, initBody(old.name))
  await old.end('aborts [NONE]', false)
  await old.write('continues [NONE]', 'aborted')
  await initProducer(t, old.name)
  await old.end('aborts after the takeover [PRODUCER_FENCED]', false)
}

/** A second instance takes over, and the first one continues. */
async function takeover(t: Session, level: number): Promise<void> {
  const old = await TransactionalClient.start(t, `takeover-${level}`, level)
  await old.write('writes [NONE]', 'old')
  const successor = await TransactionalClient.start(t, old.name, level, { output: old.output })
  await successor.write('the successor writes [NONE]', 'new')
  await old.produce('fenced [INVALID_PRODUCER_EPOCH]', transactionalBatch(old.producer, 1))
  await old.end('aborts [PRODUCER_FENCED]', false)
  await successor.end('the successor commits [NONE]', true)
  await successor.recordOutput('output')

  await successor.write('the successor writes again [NONE]', 'interrupted')
  await old.bumpEpoch('does not stop [PRODUCER_FENCED]')
  await successor.end('the successor is interrupted [PRODUCER_FENCED, v5+ INVALID_TXN_STATE]', true)
  await successor.recordOutput('output after the interruption')
}

async function timeouts(t: Session, level: number): Promise<void> {
  const client = await TransactionalClient.start(t, `timeout-${level}`, level, {
    timeoutMs: TIMEOUT_MS,
  })
  // This starts the transaction with one request at each level, so it cannot time out in between.
  const group = { groupId: client.name }
  await t.requestUnrecorded(ApiKey.AddOffsetsToTxn, 4, { ...client.producer, ...group })
  await awaitCompleted(t, client.name)
  await client.produce('late [INVALID_PRODUCER_EPOCH]', transactionalBatch(client.producer, 0))
  await client.txnOffsetCommit('late [INVALID_PRODUCER_EPOCH]', group)
  if (client.isVersion2) {
    await client.end('commits [INVALID_TXN_STATE]', true)
    await client.end('aborts [NONE]', false)
    await client.write('continues [NONE]', 'next')
  } else {
    await client.end('commits [PRODUCER_FENCED]', true)
    await client.end('aborts [PRODUCER_FENCED]', false)
    await client.bumpEpoch('reinitializes [PRODUCER_FENCED]')
  }
}

/** Sends the requests of transaction version 2 to a cluster at a lower level. */
async function newestVersions(t: Session, level: number): Promise<void> {
  const expected = level === 0 ? 'UNSUPPORTED_VERSION' : 'NONE'
  const client = await TransactionalClient.start(t, `newest-${level}`, 2)
  await client.write(`writes [${expected}]`, 'a')
}
