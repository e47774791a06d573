import { ApiKey } from '../../../src/protocol/api-keys.ts'
import {
  IMMEDIATE_ASSIGNMENT,
  Member,
  subscription,
} from '../../support/requests/consumer-requests.ts'
import {
  createTopic,
  prepareEveryGroup,
  prepareTransactions,
  UNKNOWN_ID,
} from '../../support/requests/fixtures.ts'
import { joinBody } from '../../support/requests/group-requests.ts'
import type { Session } from '../../support/requests/session.ts'
import { initProducer } from '../../support/requests/transaction-requests.ts'
import type { Script } from '../support/script.ts'

const SUBSCRIBED = { subscribedTopicNames: ['a'] }

/** The effects of rejected requests on a group, and a tie between assignors. */
export const groupEdges: Script = {
  name: 'group-edges',
  config: {
    ...IMMEDIATE_ASSIGNMENT,
    'group.consumer.assignor.offload.enable': 'false',
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.num.partitions': '1',
  },
  async run(t) {
    await createTopic(t, 'a')
    await createTopic(t, 'b')
    await prepareEveryGroup(t)
    await prepareTransactions(t)
    await rejectedCommits(t)
    await assignorTie(t)
    await staleJoin(t)
    await rejectedUpgrade(t)
  },
}

function commitBody(groupId: string, committedMetadata = '', name = 'a'): object {
  const partitions = [{ partitionIndex: 0, committedOffset: 1n, committedMetadata }]
  return { groupId, memberId: '', topics: [{ name, partitions }] }
}

async function rejectedCommits(t: Session): Promise<void> {
  const large = 'x'.repeat(4097)
  const label = 'a new group [OFFSET_METADATA_TOO_LARGE]'
  await t.request(label, ApiKey.OffsetCommit, 8, commitBody('plain', large))
  const producer = await initProducer(t, 'committer')
  await t.request(label, ApiKey.TxnOffsetCommit, 5, { ...producer, ...commitBody('txn', large) })
  const unknown = commitBody('unknown-topic', '', UNKNOWN_ID)
  await t.request('no topic [UNKNOWN_TOPIC_OR_PARTITION]', ApiKey.OffsetCommit, 8, unknown)
  for (const group of ['plain', 'txn', 'unknown-topic']) {
    await t.request(`the group ${group}`, ApiKey.DeleteGroups, 2, { groupsNames: [group] })
  }
}

async function assignorTie(t: Session): Promise<void> {
  const a = new Member(t, 'tie', 'a', { ...SUBSCRIBED, serverAssignor: 'range' })
  const b = new Member(t, 'tie', 'b', { subscribedTopicNames: ['b'], serverAssignor: 'uniform' })
  await a.join('requests range')
  await b.join('requests uniform')
  await a.heartbeat('changes nothing', {}, { deviation: 'assignor-tie' })
}

async function staleJoin(t: Session): Promise<void> {
  const member = new Member(t, 'stale', 'c', SUBSCRIBED)
  await member.join('joins')
  await member.leave('leaves')
  await t.request('an empty group [NONE]', ApiKey.OffsetCommit, 8, commitBody('stale'))
  const join = joinBody('stale', { memberId: UNKNOWN_ID })
  await t.request('a stale member [UNKNOWN_MEMBER_ID]', ApiKey.JoinGroup, 9, join)
  await t.request('another group [NONE]', ApiKey.OffsetCommit, 8, commitBody('other'))
  const body = { groupId: 'stale', topics: [{ name: 'a', partitionIndexes: [0] }] }
  await t.request('after the join', ApiKey.OffsetFetch, 7, body, { deviation: 'rejected-joins' })
}

async function rejectedUpgrade(t: Session): Promise<void> {
  const groupId = 'upgrade'
  const protocols = [{ name: 'range', metadata: subscription(['a']) }]
  const body = (groupInstanceId: string) => joinBody(groupId, { groupInstanceId, protocols })
  const { memberId } = await t.request('the first member', ApiKey.JoinGroup, 9, body('first'))
  const waiting = t.connection('second').send(ApiKey.JoinGroup, 9, body('second'))
  await t.requestUnrecorded(
    ApiKey.DescribeGroups,
    5,
    { groups: [groupId] },
    { until: ({ groups }) => groups[0].members.length === 2 },
  )
  const invalid = new Member(t, groupId, 'd', { ...SUBSCRIBED, subscribedTopicRegex: '(' })
  await invalid.join('has an invalid pattern [INVALID_REGULAR_EXPRESSION]')
  await t.requestUnrecorded(ApiKey.LeaveGroup, 5, { groupId, members: [{ memberId }] })
  t.record('the waiting member [REBALANCE_IN_PROGRESS]', await waiting, {
    deviation: 'rejected-joins',
  })
}
