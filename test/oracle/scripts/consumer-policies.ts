import { ApiKey } from '../../../src/protocol/api-keys.ts'
import {
  describeConsumers,
  heartbeatBody,
  IMMEDIATE_ASSIGNMENT,
  Member,
} from '../../support/requests/consumer-requests.ts'
import { prepareEveryGroup } from '../../support/requests/fixtures.ts'
import { join, joinBody, syncBody } from '../../support/requests/group-requests.ts'
import type { Session } from '../../support/requests/session.ts'
import type { Script } from '../support/script.ts'
import { createGroupTopic } from '../support/topic-order.ts'

function policy(value: string): Script {
  return {
    name: `consumer-policy-${value}`,
    config: { ...IMMEDIATE_ASSIGNMENT, 'group.consumer.migration.policy': value },
    async run(t) {
      await prepareEveryGroup(t)
      await createGroupTopic(t, 'a', 2)
      await upgrade(t)
      await downgrade(t)
    },
  }
}

/** Migration under each restrictive `group.consumer.migration.policy`. */
export const consumerPolicies: readonly Script[] = ['disabled', 'upgrade', 'downgrade'].map(policy)

const A = { subscribedTopicNames: ['a'] }

async function upgrade(t: Session): Promise<void> {
  const joined = await join(t, 9, 'upgrade')
  await t.request('sync', ApiKey.SyncGroup, 5, syncBody('upgrade', joined))
  const consumer = new Member(t, 'upgrade', 'newer', A)
  await consumer.join('joins a classic group')
  await describeConsumers(t, 'joined', 'upgrade')
  const { memberId } = joined
  const members = [{ memberId }]
  await t.request('leaves', ApiKey.LeaveGroup, 5, { groupId: 'upgrade', members })
  await consumer.join('joins after the classic member left')
  await describeConsumers(t, 'joined', 'upgrade')
}

async function downgrade(t: Session): Promise<void> {
  const consumer = new Member(t, 'downgrade', 'newer', A)
  await consumer.join('joins')
  await consumer.acknowledge('owns all partitions')
  const body = joinBody('downgrade', { groupInstanceId: 'classic' })
  const joined = await t.request('joins a consumer group', ApiKey.JoinGroup, 9, body)
  await describeConsumers(t, 'after the classic join', 'downgrade')
  await consumer.acknowledge('heartbeats after the classic join')
  await consumer.leave('leaves')
  await t.request('left', ApiKey.DescribeGroups, 6, { groups: ['downgrade'] })
  await describeConsumers(t, 'left', 'downgrade')
  const { memberId, generationId } = joined
  const identity = { groupId: 'downgrade', groupInstanceId: 'classic', memberId, generationId }
  await t.request('classic', ApiKey.Heartbeat, 4, identity)
  const rejoin = joinBody('downgrade', { groupInstanceId: 'classic', memberId })
  await t.request('joins again', ApiKey.JoinGroup, 9, rejoin, { on: 'again' })
  const last = heartbeatBody('downgrade', 'another', A)
  await t.request('another member joins', ApiKey.ConsumerGroupHeartbeat, 1, last)
}
