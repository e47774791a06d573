import { ApiKey } from '../../../src/protocol/api-keys.js'
import {
  describeConsumers,
  heartbeatBody,
  IMMEDIATE_ASSIGNMENT,
  Member,
} from '../../support/requests/consumer-requests.js'
import { prepareEveryGroup } from '../../support/requests/fixtures.js'
import { join, joinBody, syncBody } from '../../support/requests/group-requests.js'
import type { Session } from '../../support/requests/session.js'
import type { Script } from '../script.js'
import { createConsumed } from '../topic-order.js'

function policy(value: string): Script {
  return {
    name: `consumer-policy-${value}`,
    config: { ...IMMEDIATE_ASSIGNMENT, 'group.consumer.migration.policy': value },
    async run(t) {
      await prepareEveryGroup(t)
      await createConsumed(t, 'a', 2)
      await upgrade(t)
      await downgrade(t)
    },
  }
}

/** What `group.consumer.migration.policy` doesn't allow. */
export const consumerPolicies: readonly Script[] = ['disabled', 'upgrade', 'downgrade'].map(policy)

const A = { subscribedTopicNames: ['a'] }

async function upgrade(t: Session): Promise<void> {
  const joined = await join(t, 9, 'upgrade')
  await t.request('sync', ApiKey.SyncGroup, 5, syncBody('upgrade', joined))
  const newer = new Member(t, 'upgrade', 'newer', A)
  await newer.join('joins a classic group')
  await describeConsumers(t, 'joined', 'upgrade')
  const { memberId } = joined
  const members = [{ memberId }]
  await t.request('leaves', ApiKey.LeaveGroup, 5, { groupId: 'upgrade', members })
  await newer.join('joins an empty classic group')
  await describeConsumers(t, 'joined', 'upgrade')
}

async function downgrade(t: Session): Promise<void> {
  const newer = new Member(t, 'downgrade', 'newer', A)
  await newer.join('joins')
  await newer.own('owns all')
  const body = joinBody('downgrade', { groupInstanceId: 'classic' })
  const joined = await t.request('joins a consumer group', ApiKey.JoinGroup, 9, body)
  await describeConsumers(t, 'mixed or not', 'downgrade')
  await newer.own('gives up')
  await newer.leave('leaves')
  await t.request('left', ApiKey.DescribeGroups, 6, { groups: ['downgrade'] })
  await describeConsumers(t, 'left', 'downgrade')
  const { memberId, generationId } = joined
  const as = { groupId: 'downgrade', groupInstanceId: 'classic', memberId, generationId }
  await t.request('classic', ApiKey.Heartbeat, 4, as)
  const again = joinBody('downgrade', { groupInstanceId: 'classic', memberId })
  await t.request('joins again', ApiKey.JoinGroup, 9, again, { on: 'again' })
  const last = heartbeatBody('downgrade', 'another', A)
  await t.request('joins at last', ApiKey.ConsumerGroupHeartbeat, 1, last)
}
