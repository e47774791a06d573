import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { heartbeatBody } from '../../support/requests/consumer-requests.ts'
import {
  batchOf,
  createTopic,
  NO_TOPIC_ID,
  prepareEveryGroup,
  prepareTransactions,
  produceTo,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.ts'
import { ADMIN, secured } from '../../support/requests/secured.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import {
  STREAMS_IMMEDIATE_ASSIGNMENT,
  statelessTopology,
  streamsBody,
} from '../../support/requests/streams-requests.ts'
import { addPartitions, initProducer } from '../../support/requests/transaction-requests.ts'
import type { Resources } from '../authorization/case.ts'
import { clusterCases } from '../authorization/cluster-cases.ts'
import { grant } from '../authorization/grants.ts'
import { groupCases } from '../authorization/group-cases.ts'
import { invalidCases } from '../authorization/invalid-cases.ts'
import { requestAsEveryUser, usersOf } from '../authorization/matrix.ts'
import { securityCases } from '../authorization/security-cases.ts'
import { shareCases } from '../authorization/share-cases.ts'
import { streamsCases } from '../authorization/streams-cases.ts'
import { topicCases } from '../authorization/topic-cases.ts'
import { transactionCases } from '../authorization/transaction-cases.ts'
import type { Script } from '../support/script.ts'

const CASES = [
  ...topicCases,
  ...groupCases,
  ...transactionCases,
  ...shareCases,
  ...streamsCases,
  ...clusterCases,
  ...securityCases,
  ...invalidCases,
]

const USERS = usersOf(CASES)

/** Session timeouts that outlast the script. */
const LONG_SESSIONS = Object.fromEntries(
  ['group.consumer', 'group.share', 'group.streams'].flatMap((kind) => [
    [`${kind}.session.timeout.ms`, '900000'],
    [`${kind}.max.session.timeout.ms`, '900000'],
  ]),
)

/** Sends every API as users who each have one ACL, or a combination that the API requires. */
export const authorization: Script = {
  name: 'authorization',
  defaultUser: ADMIN,
  config: {
    ...WITHOUT_RETENTION,
    ...secured(USERS),
    'delegation.token.secret.key': 'a secret',
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.num.partitions': '1',
    'share.coordinator.state.topic.num.partitions': '1',
    ...LONG_SESSIONS,
    ...STREAMS_IMMEDIATE_ASSIGNMENT,
  },
  async run(t) {
    const resources = await prepare(t)
    await grant(t, USERS)
    await requestAsEveryUser(t, CASES, resources)
  },
}

/** Creates the resources that the requests refer to. The ACLs cover those named `mine`. */
async function prepare(t: Session): Promise<Resources> {
  await prepareEveryGroup(t)
  await prepareTransactions(t)
  const [mine, other] = [await createTopic(t, 'mine'), await createTopic(t, 'other')]
  for (const id of [NO_TOPIC_ID, mine, other]) t.registerId(id)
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
  await createToken(t)
  return { mine, other, created: new Map() }
}

/** Initializes two transactional ids, and opens a transaction on both topics that outlasts the script. */
async function begin(t: Session): Promise<void> {
  const timeout = { transactionTimeoutMs: 900_000 }
  const partitions = [0]
  const mine = await initProducer(t, 'mine', timeout)
  await addPartitions(t, mine, [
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

/** Creates a share group with one member, which subscribes to both topics. */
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

/** Creates a streams group with one member, which reads both topics. */
async function stream(t: Session, groupId: string): Promise<void> {
  const body = streamsBody(groupId, 'member', { topology: statelessTopology('mine', 'other') })
  await t.requestUnrecorded(ApiKey.StreamsGroupHeartbeat, 0, body)
}

async function createToken(t: Session): Promise<void> {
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
