import { t } from '#tap'
import {
  type PartitionAssignor,
  PartitionAssignorError,
} from '../../../../../src/coordinator/group/modern/assignor.ts'
import type { SubscribingMember } from '../../../../../src/coordinator/group/modern/modern-member.ts'
import { SubscribingGroup } from '../../../../../src/coordinator/group/modern/subscribing-group.ts'
import {
  type GroupKind,
  TargetAssignments,
} from '../../../../../src/coordinator/group/modern/target-assignment.ts'
import { TopicHashes } from '../../../../../src/coordinator/group/modern/topic-hashes.ts'
import { silentLogger } from '../../../../../src/env/logger.ts'
import { ErrorCode, KafkaError } from '../../../../../src/protocol/errors.ts'
import { ManualClock } from '../../../../support/storage/storage-fixture.ts'
import { idOf, TestTopics } from '../consumer/consumer-fixture.ts'

/** A minimal group type in which all subscribers share all partitions. */
class SharingGroup extends SubscribingGroup {
  get state() {
    return this.isEmpty ? 'Empty' : 'Stable'
  }
}

const everythingForAll: PartitionAssignor = {
  name: 'everything for all',
  assign: (group, topics) => {
    const shareOf = (memberId: string) =>
      [...group.memberSubscription(memberId).subscribedTopicIds].map((topicId) => {
        if (topics.numPartitions(topicId) > 2) throw new PartitionAssignorError('too many')
        return [topicId, new Set(Array(topics.numPartitions(topicId)).keys())] as const
      })
    return new Map(group.memberIds.map((memberId) => [memberId, new Map(shareOf(memberId))]))
  },
}

/** Creates a stub record with a description as its key. */
const stubRecord = (key: string) => ({ type: -1, key, version: 0, value: null })

const kind: GroupKind<SharingGroup, SubscribingMember> = {
  assignorAfter: () => everythingForAll,
  isAssignable: () => true,
  assignmentIntervalMs: () => 1000,
  groupEpochRecord: (_, epoch) => stubRecord(`epoch ${epoch}`),
  outdatedRecords: () => [],
  targetAssignmentRecord: (_, memberId, assignment) =>
    stubRecord(`${memberId} has ${[...assignment].map(([id, of]) => `${nameOf(id)} ${[...of]}`)}`),
  targetAssignmentMetadataRecord: (_, epoch) => stubRecord(`assigned ${epoch}`),
}

const nameOf = (id: string) => Buffer.from(id, 'base64url').toString().replace(/\.+$/, '')

function member(memberId: string, ...topics: string[]): SubscribingMember {
  return {
    memberId,
    memberEpoch: 0,
    previousMemberEpoch: 0,
    instanceId: null,
    rackId: null,
    clientId: 'client',
    clientHost: '/127.0.0.1',
    subscribedTopicNames: new Set(topics),
    subscribedTopicRegex: null,
  }
}

function start() {
  const metadata = new TestTopics()
  const clock = new ManualClock()
  const services = {
    clocks: { logical: clock, pacing: clock },
    logger: silentLogger,
    metadata,
    topicHashes: new TopicHashes(metadata),
  }
  const targets = new TargetAssignments(services, kind)
  const group = new SharingGroup('group')
  /** Simulates a heartbeat, applies the resulting records and returns their keys. */
  const heartbeat = (updated: SubscribingMember, hasChanged = false) => {
    const before = group.member(updated.memberId) ?? member(updated.memberId)
    const { epoch, assignment, records } = targets.update(group, before, updated, hasChanged)
    group.putMember(updated)
    for (const { key } of records) {
      const [type, number] = String(key).split(' ')
      if (type === 'epoch') group.groupEpoch = Number(number)
      if (type !== 'assigned') continue
      group.assignmentEpoch = Number(number)
      group.assignmentTimestampMs = clock.now()
    }
    if (epoch === group.assignmentEpoch) group.targetAssignment.set(updated.memberId, assignment)
    return records.map(({ key }) => key)
  }
  return { metadata, clock, group, heartbeat }
}

t.test('every group type bumps epochs and computes targets', async (t) => {
  const { metadata, clock, group, heartbeat } = start()
  metadata.put('orders', 2)
  t.strictSame(heartbeat(member('a', 'orders'), true), [
    'epoch 2',
    'a has orders 0,1',
    'assigned 2',
  ])
  t.strictSame(heartbeat(member('a', 'orders')), [], 'nothing has changed')
  t.strictSame(
    heartbeat(member('b', 'orders'), true),
    ['epoch 3'],
    'the assignment interval has not elapsed',
  )
  clock.advance(1000)
  t.strictSame(heartbeat(member('b', 'orders')), ['b has orders 0,1', 'assigned 3'])
  t.strictSame([group.state, group.targetAssignment.size], ['Stable', 2])
  t.ok(group.targetAssignment.get('b')!.has(idOf('orders')))
})

t.test('an assignor failure is reported', async (t) => {
  const { metadata, heartbeat } = start()
  metadata.put('orders', 3)
  const message = 'Failed to compute a new target assignment for epoch 2: too many'
  const error = new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR, message)
  t.throws(() => heartbeat(member('a', 'orders'), true), error)
})
