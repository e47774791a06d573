import { ApiKey } from '../../../src/protocol/api-keys.js'
import { IMMEDIATE_ASSIGNMENT, Member } from '../../support/requests/consumer-requests.js'
import {
  batchOf,
  createTopic,
  prepareEveryGroup,
  prepareTransactions,
  produceTo,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.js'
import { ADMIN, secured } from '../../support/requests/secured.js'
import type { Body, Session } from '../../support/requests/session.js'
import {
  addBody,
  initBody,
  onceCompleted,
  type Producer,
  produceBody,
  producerOf,
  transactionalBatch,
} from '../../support/requests/transaction-requests.js'
import { awaitAcls, creation } from '../authorization/grants.js'
import type { Script } from '../script.js'

const ALICE = { as: 'alice' }

/** What somebody may do changes while they do it. */
export const authorizationChanges: Script = {
  name: 'authorization-changes',
  defaultUser: ADMIN,
  config: { ...WITHOUT_RETENTION, ...IMMEDIATE_ASSIGNMENT, ...secured([ALICE.as]) },
  async run(t) {
    await prepareEveryGroup(t)
    await prepareTransactions(t)
    const mine = { name: 'mine', topicId: await createTopic(t, 'mine') }
    const other = await createTopic(t, 'other')
    for (const id of [mine.topicId, other]) t.introduce(id)
    const rights = new Rights(t)
    await autoCreation(t, rights)
    await fetchSession(t, rights, mine.topicId)
    await longPoll(t, rights, mine.topicId)
    await consumer(t, rights)
    await expression(t, rights)
    await transaction(t, rights, mine)
  },
}

/** The ACLs that alice has. */
class Rights {
  readonly #has = new Set<string>()

  constructor(private readonly t: Session) {}

  /** Gives and takes away so that she has these and no other. */
  async set(...names: readonly string[]): Promise<void> {
    const given = names.filter((name) => !this.#has.has(name))
    const taken = [...this.#has].filter((name) => !names.includes(name))
    const creations = given.map((name) => creation(ALICE.as, name))
    if (given.length > 0) await this.t.requestUnrecorded(ApiKey.CreateAcls, 3, { creations })
    for (const name of given) this.#has.add(name)
    await awaitAcls(this.t, this.#has.size)
    if (taken.length === 0) return
    const filters = taken.map((name) => filterOf(creation(ALICE.as, name)))
    await this.t.requestUnrecorded(ApiKey.DeleteAcls, 3, { filters })
    for (const name of taken) this.#has.delete(name)
    await awaitAcls(this.t, this.#has.size)
  }
}

const filterOf = (acl: Body): object => ({
  resourceTypeFilter: acl.resourceType,
  resourceNameFilter: acl.resourceName,
  patternTypeFilter: acl.resourcePatternType,
  principalFilter: acl.principal,
  hostFilter: acl.host,
  operation: acl.operation,
  permissionType: acl.permissionType,
})

const REFUSED = 29

/** A topic that is asked for is created only for who may create it. */
async function autoCreation(t: Session, rights: Rights): Promise<void> {
  const choices = [
    ['topic_create'],
    ['topic_describe'],
    ['topic_create', 'topic_describe'],
    ['cluster_create', 'topic_describe'],
  ]
  for (const names of choices) {
    await rights.set(...names)
    const topics = [{ name: `mine-by-${names.join('-and-')}` }]
    const body = { topics, allowAutoTopicCreation: true, includeTopicAuthorizedOperations: true }
    await t.request(`with ${names.join(' and ')}`, ApiKey.Metadata, 12, body, {
      ...ALICE,
      until: ({ topics: [{ errorCode }] }) => errorCode === 0 || errorCode === REFUSED,
    })
  }
}

const fetchBody = (topicId: string, more: object): object => ({
  ...{ maxWaitMs: 0, minBytes: 1, sessionId: 0, sessionEpoch: -1, forgottenTopicsData: [] },
  topics: [{ topicId, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] }],
  ...more,
})

/** A session remembers what is read, not that it may be. */
async function fetchSession(t: Session, rights: Rights, topicId: string): Promise<void> {
  const request = (label: string, more: object) =>
    t.request(label, ApiKey.Fetch, 18, fetchBody(topicId, more), ALICE)
  await rights.set('topic_read')
  const { sessionId } = await request('a session', { sessionEpoch: 0 })
  const next = { sessionId, topics: [] }
  await rights.set()
  await request('it may not go on', { ...next, sessionEpoch: 1 })
  await request('nor once more', { ...next, sessionEpoch: 2 })
  await rights.set('topic_read')
  await request('it may again', { ...next, sessionEpoch: 3 })
  await produceTo(t, 'mine', batchOf(['a']))
  await request('it reads', { ...next, sessionEpoch: 4 })
}

/** Who waits already is answered as if nothing had changed. */
async function longPoll(t: Session, rights: Rights, topicId: string): Promise<void> {
  const partitions = [{ partition: 0, fetchOffset: 1, partitionMaxBytes: 1000 }]
  const body = fetchBody(topicId, { maxWaitMs: 10_000, topics: [{ topicId, partitions }] })
  const waiting = t.request('one who waits', ApiKey.Fetch, 18, body, ALICE)
  await rights.set()
  await produceTo(t, 'mine', batchOf(['b']))
  await waiting
  await t.request('once more', ApiKey.Fetch, 18, body, ALICE)
  // Who waits for no answer hears of it like this.
  const unacknowledged = produceBody(12, { name: 'mine', topicId }, batchOf(['a']), { acks: 0 })
  await t.request('without an answer', ApiKey.Produce, 12, unacknowledged, ALICE)
}

async function consumer(t: Session, rights: Rights): Promise<void> {
  await rights.set('group_read', 'topic_describe')
  const member = new Member(t, 'mine', 'm', { subscribedTopicNames: ['mine'] })
  const commit = {
    ...{ groupId: 'mine', memberId: 'm', generationIdOrMemberEpoch: 2 },
    topics: [
      {
        name: 'mine',
        partitions: [{ partitionIndex: 0, committedOffset: 1n, committedMetadata: '' }],
      },
    ],
  }
  await member.join('joins', {}, ALICE)
  await member.own('has its partition', ALICE)
  await rights.set('group_read')
  await member.beat('may not see the topic any more', {}, ALICE)
  await member.beat('says what it reads', { subscribedTopicNames: ['mine'] }, ALICE)
  await t.request('of what may not be read', ApiKey.OffsetCommit, 9, commit, ALICE)
  await rights.set('topic_read')
  await member.beat('may not use the group any more', {}, ALICE)
  await t.request('for a group that is not hers', ApiKey.OffsetCommit, 9, commit, ALICE)
  await rights.set('group_read', 'topic_read')
  await member.beat('may again', {}, ALICE)
  await t.request('with all it takes', ApiKey.OffsetCommit, 9, commit, ALICE)
}

/** An expression matches only what its member may describe. */
async function expression(t: Session, rights: Rights): Promise<void> {
  await rights.set('group_read', 'topic_describe')
  const self = { subscribedTopicNames: null, subscribedTopicRegex: 'mine|other' }
  const member = new Member(t, 'mine-by-expression', 'e', self)
  const isAssigned = ({ assignment }: Body) => assignment?.topicPartitions.length > 0
  await member.join('joins', {}, { ...ALICE, until: isAssigned })
}

async function transaction(
  t: Session,
  rights: Rights,
  topic: { readonly name: string; readonly topicId: string },
): Promise<void> {
  await rights.set('transaction_write', 'topic_write')
  const begun = await t.request('a producer', ApiKey.InitProducerId, 5, initBody('mine'), ALICE)
  const producer: Producer = producerOf('mine', begun)
  const added = addBody(3, producer, [{ name: 'mine', partitions: [0] }])
  const write = (label: string, sequence: number) => {
    const batch = transactionalBatch(producer, sequence)
    const body = produceBody(11, topic, batch, { transactionalId: 'mine' })
    return t.request(label, ApiKey.Produce, 11, body, ALICE)
  }
  const end = (label: string) =>
    t.request(
      label,
      ApiKey.EndTxn,
      4,
      { ...producer, committed: true },
      { ...ALICE, ...onceCompleted },
    )
  await t.request('its partition', ApiKey.AddPartitionsToTxn, 3, added, ALICE)
  await write('a batch', 0)
  await rights.set('transaction_write')
  await write('to a topic that is not hers', 2)
  await t.request('a partition of it', ApiKey.AddPartitionsToTxn, 3, added, ALICE)
  await rights.set('topic_write')
  await write('in a transaction that is not hers', 2)
  await end('a transaction that is not hers')
  await rights.set('transaction_write')
  await end('hers')
}
