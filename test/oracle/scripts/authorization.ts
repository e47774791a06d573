import { ApiKey } from '../../../src/protocol/api-keys.js'
import { heartbeatBody } from '../../support/requests/consumer-requests.js'
import {
  batchOf,
  createTopic,
  NO_TOPIC_ID,
  prepareEveryGroup,
  prepareTransactions,
  produceTo,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.js'
import { ADMIN, secured } from '../../support/requests/secured.js'
import type { Body, Session } from '../../support/requests/session.js'
import {
  reading,
  STREAMS_IMMEDIATE_ASSIGNMENT,
  streamsBody,
} from '../../support/requests/streams-requests.js'
import { addQuietly, initProducer } from '../../support/requests/transaction-requests.js'
import { clusterQuestions } from '../authorization/cluster-questions.js'
import { grant } from '../authorization/grants.js'
import { groupQuestions } from '../authorization/group-questions.js'
import { askEverybody, askersOf } from '../authorization/matrix.js'
import { mistakeQuestions } from '../authorization/mistake-questions.js'
import type { World } from '../authorization/question.js'
import { securityQuestions } from '../authorization/security-questions.js'
import { shareQuestions } from '../authorization/share-questions.js'
import { streamsQuestions } from '../authorization/streams-questions.js'
import { topicQuestions } from '../authorization/topic-questions.js'
import { transactionQuestions } from '../authorization/transaction-questions.js'
import type { Script } from '../script.js'

const QUESTIONS = [
  ...topicQuestions,
  ...groupQuestions,
  ...transactionQuestions,
  ...shareQuestions,
  ...streamsQuestions,
  ...clusterQuestions,
  ...securityQuestions,
  ...mistakeQuestions,
]

const USERS = askersOf(QUESTIONS)

/** Members are there until everybody has asked. */
const STAYING = Object.fromEntries(
  ['group.consumer', 'group.share', 'group.streams'].flatMap((kind) => [
    [`${kind}.session.timeout.ms`, '900000'],
    [`${kind}.max.session.timeout.ms`, '900000'],
  ]),
)

/** Every API is asked by users who each have one ACL, or those few that it takes together. */
export const authorization: Script = {
  name: 'authorization',
  defaultUser: ADMIN,
  config: {
    ...WITHOUT_RETENTION,
    ...secured(USERS),
    'delegation.token.secret.key': 'a secret',
    ...{ 'offsets.topic.num.partitions': '1', 'transaction.state.log.num.partitions': '1' },
    'share.coordinator.state.topic.num.partitions': '1',
    ...STAYING,
    ...STREAMS_IMMEDIATE_ASSIGNMENT,
  },
  async run(t) {
    const world = await prepare(t)
    await grant(t, USERS)
    await askEverybody(t, QUESTIONS, world)
  },
}

/** What is there to be asked about, some of it `mine`. */
async function prepare(t: Session): Promise<World> {
  await prepareEveryGroup(t)
  await prepareTransactions(t)
  const [mine, other] = [await createTopic(t, 'mine'), await createTopic(t, 'other')]
  for (const id of [NO_TOPIC_ID, mine, other]) t.introduce(id)
  for (const name of ['mine', 'other']) {
    await produceTo(t, name, batchOf(['a']))
    await commit(t, name)
  }
  await begin(t)
  await join(t, 'mine-consumers', 'mine')
  await join(t, 'mine-others', 'other')
  await share(t, 'mine-shared')
  await share(t, 'other-shared')
  await stream(t, 'mine-streams')
  await stream(t, 'other-streams')
  await makeToken(t)
  return { mine, other, created: new Map() }
}

/** Two transactions that go on for as long as the questions are put, one of them over both topics. */
async function begin(t: Session): Promise<void> {
  const timeout = { transactionTimeoutMs: 900_000 }
  const partitions = [0]
  const mine = await initProducer(t, 'mine', timeout)
  await addQuietly(t, mine, [
    { name: 'mine', partitions },
    { name: 'other', partitions },
  ])
  await initProducer(t, 'other', timeout)
}

async function commit(t: Session, groupId: string): Promise<void> {
  const partitions = [{ partitionIndex: 0, committedOffset: 1n, committedMetadata: '' }]
  const topics = ['mine', 'other'].map((name) => ({ name, partitions }))
  await t.requestUnrecorded(ApiKey.OffsetCommit, 9, { groupId, memberId: '', topics })
}

async function join(t: Session, groupId: string, topic: string): Promise<void> {
  const body = heartbeatBody(groupId, 'member', { subscribedTopicNames: [topic] })
  await t.requestUnrecorded(ApiKey.ConsumerGroupHeartbeat, 1, body, {
    until: ({ errorCode }) => errorCode === 0,
  })
}

/** A share group with one member, which reads both topics. */
async function share(t: Session, groupId: string): Promise<void> {
  const subscribedTopicNames = ['mine', 'other']
  const body = { groupId, memberId: 'member', memberEpoch: 0, rackId: null, subscribedTopicNames }
  const joined = await t.requestUnrecorded(ApiKey.ShareGroupHeartbeat, 1, body)
  const next = { ...body, memberEpoch: joined.memberEpoch }
  const isAssigned = ({ assignment }: Body) => assignment?.topicPartitions?.length === 2
  const assigned = await t.requestUnrecorded(ApiKey.ShareGroupHeartbeat, 1, next, {
    until: isAssigned,
  })
  if (!isAssigned(assigned)) throw new Error(`${groupId} got no partitions`)
}

/** A streams group with one member, which reads both topics. */
async function stream(t: Session, groupId: string): Promise<void> {
  const body = streamsBody(groupId, 'member', { topology: reading('mine', 'other') })
  await t.requestUnrecorded(ApiKey.StreamsGroupHeartbeat, 0, body)
}

async function makeToken(t: Session): Promise<void> {
  const owner = { ownerPrincipalType: 'User', ownerPrincipalName: 'mine' }
  const body = { ...owner, renewers: [], maxLifetimeMs: -1 }
  await t.requestUnrecorded(ApiKey.CreateDelegationToken, 3, body)
  await t.requestUnrecorded(
    ApiKey.DescribeDelegationToken,
    3,
    { owners: null },
    { until: ({ tokens }) => tokens.length === 1 },
  )
}
