import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { IMMEDIATE_ASSIGNMENT, Member } from '../../support/requests/consumer-requests.ts'
import {
  batchOf,
  createTopic,
  prepareEveryGroup,
  prepareTransactions,
  produceTo,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.ts'
import { ADMIN, secured } from '../../support/requests/secured.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import {
  addBody,
  initBody,
  onceCompleted,
  type Producer,
  produceBody,
  producerOf,
  transactionalBatch,
} from '../../support/requests/transaction-requests.ts'
import { awaitAcls, creation } from '../authorization/grants.ts'
import type { Script } from '../support/script.ts'

const ALICE = { as: 'alice' }

/** ACLs that change while a client is fetching, in a group or in a transaction. */
export const authorizationChanges: Script = {
  name: 'authorization-changes',
  defaultUser: ADMIN,
  config: { ...WITHOUT_RETENTION, ...IMMEDIATE_ASSIGNMENT, ...secured([ALICE.as]) },
  async run(t) {
    await prepareEveryGroup(t)
    await prepareTransactions(t)
    const mine = { name: 'mine', topicId: await createTopic(t, 'mine') }
    const other = await createTopic(t, 'other')
    for (const id of [mine.topicId, other]) t.registerId(id)
    const acls = new UserAcls(t)
    await autoCreation(t, acls)
    await fetchSession(t, acls, mine.topicId)
    await longPoll(t, acls, mine.topicId)
    await consumer(t, acls)
    await regexSubscription(t, acls)
    await transaction(t, acls, mine)
  },
}

/** The ACLs of the user alice. */
class UserAcls {
  readonly #grants = new Set<string>()
  private readonly t: Session

  constructor(t: Session) {
    this.t = t
  }

  /** Creates and deletes ACLs so that the user has exactly these. */
  async set(...names: readonly string[]): Promise<void> {
    const granted = names.filter((name) => !this.#grants.has(name))
    const revoked = [...this.#grants].filter((name) => !names.includes(name))
    const creations = granted.map((name) => creation(ALICE.as, name))
    if (granted.length > 0) await this.t.requestUnrecorded(ApiKey.CreateAcls, 3, { creations })
    for (const name of granted) this.#grants.add(name)
    await awaitAcls(this.t, this.#grants.size)
    if (revoked.length === 0) return
    const filters = revoked.map((name) => filterOf(creation(ALICE.as, name)))
    await this.t.requestUnrecorded(ApiKey.DeleteAcls, 3, { filters })
    for (const name of revoked) this.#grants.delete(name)
    await awaitAcls(this.t, this.#grants.size)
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

const TOPIC_AUTHORIZATION_FAILED = 29

/** A topic is auto-created only for a user who is authorized to create it. */
async function autoCreation(t: Session, acls: UserAcls): Promise<void> {
  const choices = [
    ['topic_create'],
    ['topic_describe'],
    ['topic_create', 'topic_describe'],
    ['cluster_create', 'topic_describe'],
  ]
  for (const names of choices) {
    await acls.set(...names)
    const topics = [{ name: `mine-by-${names.join('-and-')}` }]
    const body = { topics, allowAutoTopicCreation: true, includeTopicAuthorizedOperations: true }
    await t.request(`with ${names.join(' and ')}`, ApiKey.Metadata, 12, body, {
      ...ALICE,
      until: ({ topics: [{ errorCode }] }) =>
        errorCode === 0 || errorCode === TOPIC_AUTHORIZATION_FAILED,
    })
  }
}

const fetchBody = (topicId: string, more: object): object => ({
  maxWaitMs: 0,
  minBytes: 1,
  sessionId: 0,
  sessionEpoch: -1,
  forgottenTopicsData: [],
  topics: [{ topicId, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }] }],
  ...more,
})

/** A fetch session caches partitions, but not their authorization. */
async function fetchSession(t: Session, acls: UserAcls, topicId: string): Promise<void> {
  const request = (label: string, more: object) =>
    t.request(label, ApiKey.Fetch, 18, fetchBody(topicId, more), ALICE)
  await acls.set('topic_read')
  const { sessionId } = await request('a session', { sessionEpoch: 0 })
  const next = { sessionId, topics: [] }
  await acls.set()
  await request('after the ACL is deleted [TOPIC_AUTHORIZATION_FAILED]', {
    ...next,
    sessionEpoch: 1,
  })
  await request('still without the ACL [TOPIC_AUTHORIZATION_FAILED]', { ...next, sessionEpoch: 2 })
  await acls.set('topic_read')
  await request('after the ACL is restored [NONE]', { ...next, sessionEpoch: 3 })
  await produceTo(t, 'mine', batchOf(['a']))
  await request('a new record', { ...next, sessionEpoch: 4 })
}

/** A fetch that is already waiting is not affected by an ACL change. */
async function longPoll(t: Session, acls: UserAcls, topicId: string): Promise<void> {
  const partitions = [{ partition: 0, fetchOffset: 1, partitionMaxBytes: 1000 }]
  const body = fetchBody(topicId, { maxWaitMs: 10_000, topics: [{ topicId, partitions }] })
  const waiting = t.request('a waiting fetch [NONE]', ApiKey.Fetch, 18, body, ALICE)
  await acls.set()
  await produceTo(t, 'mine', batchOf(['b']))
  await waiting
  await t.request('repeated [TOPIC_AUTHORIZATION_FAILED]', ApiKey.Fetch, 18, body, ALICE)
  // With acks=0, the broker reports the error by closing the connection.
  const unacknowledged = produceBody(12, { name: 'mine', topicId }, batchOf(['a']), { acks: 0 })
  await t.request('acks=0 [CLOSED]', ApiKey.Produce, 12, unacknowledged, ALICE)
}

async function consumer(t: Session, acls: UserAcls): Promise<void> {
  await acls.set('group_read', 'topic_describe')
  const member = new Member(t, 'mine', 'm', { subscribedTopicNames: ['mine'] })
  const commit = {
    groupId: 'mine',
    memberId: 'm',
    generationIdOrMemberEpoch: 2,
    topics: [
      {
        name: 'mine',
        partitions: [{ partitionIndex: 0, committedOffset: 1n, committedMetadata: '' }],
      },
    ],
  }
  await member.join('joins', {}, ALICE)
  await member.acknowledge('acknowledges its partition', ALICE)
  await acls.set('group_read')
  await member.heartbeat('heartbeats without topic access', {}, ALICE)
  await member.heartbeat(
    'resends its subscription [TOPIC_AUTHORIZATION_FAILED]',
    { subscribedTopicNames: ['mine'] },
    ALICE,
  )
  await t.request(
    'without topic access [TOPIC_AUTHORIZATION_FAILED]',
    ApiKey.OffsetCommit,
    9,
    commit,
    ALICE,
  )
  await acls.set('topic_read')
  await member.heartbeat('heartbeats without group access [GROUP_AUTHORIZATION_FAILED]', {}, ALICE)
  await t.request(
    'without group access [GROUP_AUTHORIZATION_FAILED]',
    ApiKey.OffsetCommit,
    9,
    commit,
    ALICE,
  )
  await acls.set('group_read', 'topic_read')
  await member.heartbeat('heartbeats with access restored [NONE]', {}, ALICE)
  await t.request('with all required ACLs [NONE]', ApiKey.OffsetCommit, 9, commit, ALICE)
}

/** A regex subscription matches only the topics that the member may describe. */
async function regexSubscription(t: Session, acls: UserAcls): Promise<void> {
  await acls.set('group_read', 'topic_describe')
  const joinFields = { subscribedTopicNames: null, subscribedTopicRegex: 'mine|other' }
  const member = new Member(t, 'mine-by-expression', 'e', joinFields)
  const isAssigned = ({ assignment }: Body) => assignment?.topicPartitions.length > 0
  await member.join('joins', {}, { ...ALICE, until: isAssigned })
}

async function transaction(
  t: Session,
  acls: UserAcls,
  topic: { readonly name: string; readonly topicId: string },
): Promise<void> {
  await acls.set('transaction_write', 'topic_write')
  const initialized = await t.request(
    'a producer',
    ApiKey.InitProducerId,
    5,
    initBody('mine'),
    ALICE,
  )
  const producer: Producer = producerOf('mine', initialized)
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
  await t.request('an authorized partition', ApiKey.AddPartitionsToTxn, 3, added, ALICE)
  await write('a batch', 0)
  await acls.set('transaction_write')
  await write('an unauthorized topic [TOPIC_AUTHORIZATION_FAILED]', 2)
  await t.request(
    'an unauthorized partition [TOPIC_AUTHORIZATION_FAILED]',
    ApiKey.AddPartitionsToTxn,
    3,
    added,
    ALICE,
  )
  await acls.set('topic_write')
  await write('an unauthorized transactional id [TRANSACTIONAL_ID_AUTHORIZATION_FAILED]', 2)
  await end('an unauthorized transactional id [TRANSACTIONAL_ID_AUTHORIZATION_FAILED]')
  await acls.set('transaction_write')
  await end('an authorized transactional id [NONE]')
}
