import {
  describeConsumers,
  IMMEDIATE_ASSIGNMENT,
  LEAVE,
  LEAVE_STATIC,
  Member,
  settle,
} from '../../support/requests/consumer-requests.ts'
import { prepareEveryGroup } from '../../support/requests/fixtures.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import type { Script } from '../support/script.ts'
import { createTopicsInOrder } from '../support/topic-order.ts'

/** Static members of consumer groups, and subscriptions by regular expressions. */
export const consumerStatic: Script = {
  name: 'consumer-static',
  config: IMMEDIATE_ASSIGNMENT,
  async run(t) {
    await prepareEveryGroup(t)
    await createTopicsInOrder(t, { red: 4, green: 4, blue: 4, 'blue-2': 4 })
    await restarts(t)
    await changedOnRejoin(t)
    await inUse(t)
    await becomesStatic(t)
    await expressions(t)
    await badExpressions(t)
    await oddExpressions(t)
  },
}

const joinFields = (instanceId: string, ...subscribedTopicNames: string[]): object => ({
  instanceId,
  subscribedTopicNames,
})

/** A static member leaves temporarily, rejoins with a new member id, and retains its assignment. */
async function restarts(t: Session): Promise<void> {
  const groupId = 'restarts'
  const a = new Member(t, groupId, 'a', joinFields('i', 'red'))
  const b = new Member(t, groupId, 'b', joinFields('j', 'red'))
  await a.join('joins')
  await b.join('joins')
  await settle('both', a, b)
  const { memberEpoch } = a
  await a.leave('leaves temporarily', LEAVE_STATIC)
  await describeConsumers(t, 'a is away', groupId)
  await b.acknowledge('heartbeats')
  await a.heartbeat('heartbeats after leaving temporarily [FENCED_MEMBER_EPOCH]', { memberEpoch })
  await a.leave('leaves temporarily again', LEAVE_STATIC)
  const rejoined = new Member(t, groupId, 'a2', joinFields('i', 'red'))
  await rejoined.join('rejoins with a new member id')
  await describeConsumers(t, 'a is back', groupId)
  await rejoined.acknowledge('owns its previous partitions')
  await b.acknowledge('is unaffected')
  a.memberEpoch = memberEpoch
  await a.heartbeat('was replaced [FENCED_INSTANCE_ID]')
  await a.acknowledge('was replaced, and acknowledges [FENCED_INSTANCE_ID]')
  await a.join('was replaced, and joins [UNRELEASED_INSTANCE_ID]')
  await a.leave('was replaced, and leaves [FENCED_INSTANCE_ID]')
  await a.leave('was replaced, and leaves temporarily [FENCED_INSTANCE_ID]', LEAVE_STATIC)
  await rejoined.leave('leaves permanently', LEAVE)
  await b.acknowledge('gets all partitions')
  await describeConsumers(t, 'a has left', groupId)
  await b.leave('leaves temporarily', LEAVE_STATIC)
  await describeConsumers(t, 'b is away', groupId)
  await b.join('rejoins with the same member id')
  await describeConsumers(t, 'b is back', groupId)
}

/** A static member rejoins with another subscription or assignor. */
async function changedOnRejoin(t: Session): Promise<void> {
  const groupId = 'otherwise'
  const a = new Member(t, groupId, 'a', joinFields('i', 'red'))
  const b = new Member(t, groupId, 'b', joinFields('j', 'red', 'green'))
  await a.join('joins')
  await b.join('joins')
  await settle('both', a, b)
  await a.leave('leaves temporarily', LEAVE_STATIC)
  const rejoined = new Member(t, groupId, 'a2', {
    ...joinFields('i', 'green'),
    serverAssignor: 'range',
  })
  await rejoined.join('rejoins with another topic')
  await describeConsumers(t, 'another topic', groupId)
  await settle('another topic', rejoined, b)
  await describeConsumers(t, 'another topic, settled', groupId)
  await rejoined.leave('leaves temporarily', LEAVE_STATIC)
  await b.heartbeat('changes meanwhile', { subscribedTopicNames: ['green'] })
  await b.acknowledge('heartbeats')
  await describeConsumers(t, 'changed meanwhile', groupId)
  const third = new Member(t, groupId, 'a3', joinFields('i', 'green'))
  await third.join('rejoins a changed group')
  await settle('final state', third, b)
  await describeConsumers(t, 'final state', groupId)
}

/** An instance id that is in use is not available to another member. */
async function inUse(t: Session): Promise<void> {
  const groupId = 'in-use'
  const a = new Member(t, groupId, 'a', joinFields('i', 'red'))
  await a.join('joins')
  const rival = new Member(t, groupId, 'rival', joinFields('i', 'red'))
  await rival.join('joins as the same instance [UNRELEASED_INSTANCE_ID]')
  await rival.heartbeat('heartbeats as the same instance [FENCED_INSTANCE_ID]', {
    memberEpoch: a.memberEpoch,
  })
  await rival.leave('leaves as the same instance [FENCED_INSTANCE_ID]')
  await rival.leave('leaves temporarily as the same instance [FENCED_INSTANCE_ID]', LEAVE_STATIC)
  await a.join('joins again [UNRELEASED_INSTANCE_ID]')
  await a.heartbeat('sends another instance id [UNKNOWN_MEMBER_ID]', { instanceId: 'k' })
  await a.heartbeat('omits its instance id', { instanceId: null })
  await a.join('joins without its instance id', { instanceId: null })
  await describeConsumers(t, 'in use', groupId)
  await a.leave('leaves')
  await rival.join('retries the join [NONE]')
  await describeConsumers(t, 'free again', groupId)
}

async function becomesStatic(t: Session): Promise<void> {
  const groupId = 'becomes-static'
  const a = new Member(t, groupId, 'a', { subscribedTopicNames: ['red'] })
  await a.join('joins without an instance')
  await a.join('joins with an instance id', { instanceId: 'i' })
  await describeConsumers(t, 'after both joins', groupId)
}

/** Waits for an assignment, because a regex is resolved asynchronously. */
const assigned = { until: ({ assignment }: Body) => (assignment?.topicPartitions.length ?? 0) > 0 }

const expression = (subscribedTopicRegex: string, ...subscribedTopicNames: string[]): object => ({
  subscribedTopicRegex,
  subscribedTopicNames: subscribedTopicNames.length > 0 ? subscribedTopicNames : null,
})

async function expressions(t: Session): Promise<void> {
  const groupId = 'expressions'
  const a = new Member(t, groupId, 'a', expression('blue.*'))
  await a.join('joins')
  await a.join('is assigned', {}, assigned)
  await a.acknowledge('owns')
  await describeConsumers(t, 'one regex', groupId)
  const b = new Member(t, groupId, 'b', expression('blue.*'))
  await b.join('joins with the same regex')
  await settle('both', a, b)
  await describeConsumers(t, 'the same regex', groupId)
  const c = new Member(t, groupId, 'c', expression('gr..n', 'red', 'blue'))
  await c.join('joins with a regex and topic names')
  await c.join('is assigned a named topic', {}, assigned)
  await settle('three', a, b, c)
  await describeConsumers(t, 'three', groupId)
  await a.heartbeat('repeats its subscription', { subscribedTopicRegex: 'blue.*' })
  await a.heartbeat('adds topic names', { subscribedTopicNames: ['green'] })
  await a.heartbeat('clears its regex', { subscribedTopicRegex: '' })
  await settle('names', a, b, c)
  await describeConsumers(t, 'names', groupId)
  await a.heartbeat('subscribes to nothing', { subscribedTopicNames: [] })
  await settle('nothing', a, b, c)
  await c.leave('leaves')
  await b.leave('leaves')
  await a.leave('leaves')
  await describeConsumers(t, 'no members', groupId)
}

async function badExpressions(t: Session): Promise<void> {
  const groupId = 'bad-expressions'
  const bad = [
    '(',
    ')',
    '[',
    'a{2,1}',
    '*',
    '\\',
    '(?=a)',
    '(?!a)',
    '(?<=a)',
    '\\1',
    '(a)\\1',
    '+a',
  ]
  const odd = ['a**', '[b-a]', '(?<name>a)', '(?P<name>a)', 'a{1001}', '\\p{Foo}', '(?z)', 'a++']
  for (const each of [...bad, ...odd]) {
    const member = new Member(t, `${groupId}-${each}`, 'a', expression(each))
    const expected = each.includes('<name>') ? 'NONE' : 'INVALID_REGULAR_EXPRESSION'
    await member.join(`joins with ${each} [${expected}]`)
  }
  const a = new Member(t, groupId, 'a', expression('blue'))
  await a.join('joins')
  await a.join('is assigned', {}, assigned)
  await a.heartbeat('switches to an invalid regex [INVALID_REGULAR_EXPRESSION]', {
    subscribedTopicRegex: '(',
  })
  await a.acknowledge('heartbeats')
  await describeConsumers(t, 'after the invalid regex', groupId)
}

/** A regex must match the whole topic name, and can match internal topics. */
async function oddExpressions(t: Session): Promise<void> {
  const some = ['red|green', 'RED|(?i)GREEN', '[br].*', '^blue$', 'blue-\\d', '\\bred\\b', 'bl.e']
  for (const each of [...some, '.{3}', '__consumer_offsets|red', '(?s).*d']) {
    const groupId = `odd-${each}`
    const a = new Member(t, groupId, 'a', expression(each))
    await a.join(`joins with ${each}`)
    await a.join(`joins with ${each} again`, {}, assigned)
    await a.leave('leaves')
  }
  const a = new Member(t, 'none', 'a', expression('e|lu', 'red'))
  await a.join('joins with a name and a regex that matches only substrings')
  await a.acknowledge('heartbeats')
}
