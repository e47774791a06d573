import { ApiKey } from '../../../src/protocol/api-keys.ts'
import {
  describeConsumers,
  IMMEDIATE_ASSIGNMENT,
  Member,
  settle,
} from '../../support/requests/consumer-requests.ts'
import { createTopic, prepareEveryGroup } from '../../support/requests/fixtures.ts'
import type { Body, RequestOptions, Session } from '../../support/requests/session.ts'
import type { Script } from '../support/script.ts'
import { createTopicsInOrder } from '../support/topic-order.ts'

/** Revocation and assignment in consumer groups with several members. */
export const consumerRebalances: Script = {
  name: 'consumer-rebalances',
  config: {
    ...IMMEDIATE_ASSIGNMENT,
    'group.consumer.min.session.timeout.ms': '500',
    'group.consumer.min.heartbeat.interval.ms': '100',
  },
  async run(t) {
    await prepareEveryGroup(t)
    await createTopicsInOrder(t, { six: 6, three: 3, four: 4 })
    for (const assignor of ['uniform', 'range']) {
      await upToFour(t, assignor)
      await differentTopics(t, assignor)
      await changes(t, assignor)
    }
    await steps(t)
    await votes(t)
    await changingTopics(t)
    await rebalanceTimeout(t)
    await sessionTimeout(t)
    await subscribedToNothing(t)
  },
}

const subscribed = (serverAssignor: string, ...subscribedTopicNames: string[]): object => ({
  serverAssignor,
  subscribedTopicNames,
})

async function upToFour(t: Session, assignor: string): Promise<void> {
  const groupId = `four-${assignor}`
  const members: Member[] = []
  for (const each of ['1', '2', '3', '4']) {
    const member = new Member(t, groupId, `m${each}`, subscribed(assignor, 'six', 'three'))
    members.push(member)
    await member.join('joins')
    await describeConsumers(t, `m${each} joined`, groupId)
    await settle(`after m${each}`, ...members)
    await describeConsumers(t, `m${each} settled`, groupId)
  }
  for (const at of [1, 0, 1]) {
    const [gone] = members.splice(at, 1)
    await gone!.leave('leaves')
    await settle(`without ${gone!.memberId}`, ...members)
    await describeConsumers(t, `${gone!.memberId} left`, groupId)
  }
}

async function differentTopics(t: Session, assignor: string): Promise<void> {
  const groupId = `different-${assignor}`
  const a = new Member(t, groupId, 'a', subscribed(assignor, 'six'))
  const b = new Member(t, groupId, 'b', subscribed(assignor, 'six', 'three'))
  const c = new Member(t, groupId, 'c', subscribed(assignor, 'three', 'four'))
  const d = new Member(t, groupId, 'd', subscribed(assignor))
  await a.join('joins')
  await b.join('joins')
  await settle('two', a, b)
  await c.join('joins')
  await settle('three', a, b, c)
  await d.join('joins')
  await settle('four', a, b, c, d)
  await describeConsumers(t, 'four', groupId)
  await b.leave('leaves')
  await settle('without b', a, c, d)
  await describeConsumers(t, 'without b', groupId)
}

async function changes(t: Session, assignor: string): Promise<void> {
  const groupId = `changes-${assignor}`
  const a = new Member(t, groupId, 'a', subscribed(assignor, 'six'))
  const b = new Member(t, groupId, 'b', subscribed(assignor, 'six'))
  await a.join('joins')
  await b.join('joins')
  await settle('both', a, b)
  await a.heartbeat('subscribes to another topic', { subscribedTopicNames: ['four'] })
  await describeConsumers(t, 'a subscribed', groupId)
  await settle('another', a, b)
  await describeConsumers(t, 'another', groupId)
  await b.heartbeat('subscribes to both', { subscribedTopicNames: ['four', 'six'] })
  await settle('both topics', a, b)
  await a.heartbeat('subscribes to both', { subscribedTopicNames: ['six', 'four'] })
  await settle('equal subscriptions', a, b)
  await describeConsumers(t, 'equal subscriptions', groupId)
}

/** Each heartbeat of a reconciliation, including early and late acknowledgements. */
async function steps(t: Session): Promise<void> {
  const groupId = 'steps'
  const a = new Member(t, groupId, 'a', subscribed('uniform', 'six'))
  const b = new Member(t, groupId, 'b', subscribed('uniform', 'six'))
  const describe = (label: string) => describeConsumers(t, label, groupId)
  const currentAssignment = async () => (await describe('now')) && a.assigned
  await a.join('joins')
  await a.acknowledge('owns all partitions')
  const all = await currentAssignment()
  const before = a.memberEpoch
  await b.join('joins')
  await describe('b joined')
  await b.heartbeat('waits')
  await b.acknowledge('waits, owning nothing')
  await a.heartbeat('receives a revocation')
  await describe('after the revocation for a')
  await a.heartbeat('still reports its old assignment', { topicPartitions: all })
  await b.heartbeat('still waits')
  await a.heartbeat('reports too few partitions', {
    topicPartitions: [{ ...all[0], partitions: [0] }],
  })
  await describe('a reported too few partitions')
  await b.heartbeat('gets some partitions')
  await describe('b got some partitions')
  await a.heartbeat('sends the previous epoch [FENCED_MEMBER_EPOCH]', { memberEpoch: before })
  await a.heartbeat('sends the previous epoch and its partitions [NONE]', {
    memberEpoch: before,
    topicPartitions: a.assigned,
  })
  await a.acknowledge('acknowledges the remaining partitions')
  await b.heartbeat('heartbeats without acknowledging')
  await b.acknowledge('acknowledges the assignment')
  await describe('done')
  await b.leave('leaves')
  await describe('b left')
  await a.heartbeat('gets all again')
  await describe('a got all')
  await b.join('joins again')
  await a.leave('leaves meanwhile')
  await describe('a left')
  await b.heartbeat('gets all partitions')
  await b.acknowledge('owns all partitions')
  await describe('b alone')
  await b.leave('leaves too')
  await describe('empty')
}

/** The group uses the assignor that most members request. */
async function votes(t: Session): Promise<void> {
  const groupId = 'votes'
  const wants = ['range', undefined, 'uniform', 'uniform']
  const members: Member[] = []
  for (const [at, serverAssignor] of wants.entries()) {
    const joinFields = {
      subscribedTopicNames: ['three'],
      ...(serverAssignor && { serverAssignor }),
    }
    const member = new Member(t, groupId, `v${at}`, joinFields)
    members.push(member)
    await member.join('joins')
    await describeConsumers(t, `${at + 1} votes`, groupId)
  }
  await members[1]!.heartbeat('votes', { serverAssignor: 'range' })
  await describeConsumers(t, 'a tie', groupId)
  await members[2]!.heartbeat('changes its assignor', { serverAssignor: 'range' })
  await describeConsumers(t, 'another majority', groupId)
}

const assignedNow: RequestOptions = { until: ({ assignment }: Body) => assignment !== null }

/** Topics that are created, that grow and that are deleted while a group is subscribed. */
async function changingTopics(t: Session): Promise<void> {
  const groupId = 'changing'
  const a = new Member(t, groupId, 'a', subscribed('uniform', 'changing', 'three'))
  await a.join('joins')
  await a.acknowledge('owns the existing topic')
  await describeConsumers(t, 'before the topic exists', groupId)
  t.registerId(await createTopic(t, 'changing', 2))
  await a.heartbeat('gets the new topic', {}, assignedNow)
  await a.acknowledge('owns the new topic')
  await describeConsumers(t, 'with the new topic', groupId)
  await t.requestUnrecorded(ApiKey.CreatePartitions, 3, {
    topics: [{ name: 'changing', count: 4, assignments: null }],
    timeoutMs: 10_000,
    validateOnly: false,
  })
  await a.heartbeat('gets the added partitions', {}, assignedNow)
  await a.acknowledge('owns the added partitions')
  await describeConsumers(t, 'with added partitions', groupId)
  await t.requestUnrecorded(ApiKey.DeleteTopics, 5, { topicNames: ['changing'], timeoutMs: 10_000 })
  await a.heartbeat('loses the deleted topic', {}, assignedNow)
  await a.acknowledge('acknowledges the revocation')
  await describeConsumers(t, 'deleted', groupId)
  t.registerId(await createTopic(t, 'changing', 1))
  await a.heartbeat('gets the recreated topic', {}, assignedNow)
  await a.acknowledge('owns the recreated topic')
  await describeConsumers(t, 'with the recreated topic', groupId)
}

/** A member that does not acknowledge a revocation within the rebalance timeout is removed. */
async function rebalanceTimeout(t: Session): Promise<void> {
  const groupId = 'slow'
  const joinFields = { ...subscribed('uniform', 'six'), rebalanceTimeoutMs: 300 }
  const a = new Member(t, groupId, 'a', joinFields)
  const b = new Member(t, groupId, 'b', joinFields)
  await a.join('joins')
  await a.acknowledge('owns all partitions')
  await b.join('joins')
  await a.heartbeat('receives a revocation')
  const gone: RequestOptions = { until: ({ errorCode }: Body) => errorCode !== 0 }
  await a.heartbeat('exceeds the rebalance timeout [UNKNOWN_MEMBER_ID]', {}, gone)
  await describeConsumers(t, 'a was removed', groupId)
  await b.heartbeat('gets all partitions')
  await a.join('joins again')
  await b.heartbeat('receives a revocation')
  await b.heartbeat('exceeds the rebalance timeout [UNKNOWN_MEMBER_ID]', {}, gone)
}

/** A member that stops sending heartbeats is removed. */
async function sessionTimeout(t: Session): Promise<void> {
  const groupId = 'silent'
  await t.requestUnrecorded(ApiKey.IncrementalAlterConfigs, 1, {
    resources: [
      {
        resourceType: 32,
        resourceName: groupId,
        configs: [
          { name: 'consumer.session.timeout.ms', configOperation: 0, value: '1500' },
          { name: 'consumer.heartbeat.interval.ms', configOperation: 0, value: '500' },
        ],
      },
    ],
    validateOnly: false,
  })
  const a = new Member(t, groupId, 'a', subscribed('uniform', 'six'))
  await a.join(
    'joins',
    {},
    { until: ({ heartbeatIntervalMs }: Body) => heartbeatIntervalMs === 500 },
  )
  await t.request(
    'after the session timeout',
    ApiKey.ConsumerGroupDescribe,
    1,
    { groupIds: [groupId], includeAuthorizedOperations: false },
    { until: ({ groups }: Body) => groups[0].members.length === 0 },
  )
  await a.heartbeat('heartbeats again [UNKNOWN_MEMBER_ID]')
}

/** A member with an empty subscription joins after another member has left. */
async function subscribedToNothing(t: Session): Promise<void> {
  const groupId = 'nothing'
  const a = new Member(t, groupId, 'a', subscribed('uniform', 'six'))
  const b = new Member(t, groupId, 'b', subscribed('uniform', 'six'))
  await a.join('joins')
  await b.join('joins')
  await settle('both', a, b)
  await b.leave('leaves')
  await new Member(t, groupId, 'c', subscribed('uniform')).join('joins')
  const deviation = 'subscribed-to-nothing'
  await describeConsumers(t, 'nothing', groupId, 1, { deviation })
}
