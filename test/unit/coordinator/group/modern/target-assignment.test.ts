import t from 'tap'
import {
  type PartitionAssignor,
  PartitionAssignorError,
} from '../../../../../src/coordinator/group/modern/assignor.js'
import type { SubscribingMember } from '../../../../../src/coordinator/group/modern/modern-member.js'
import { SubscribingGroup } from '../../../../../src/coordinator/group/modern/subscribing-group.js'
import {
  type GroupKind,
  TargetAssignments,
} from '../../../../../src/coordinator/group/modern/target-assignment.js'
import { TopicHashes } from '../../../../../src/coordinator/group/modern/topic-hashes.js'
import { silentLogger } from '../../../../../src/env/logger.js'
import { ErrorCode, KafkaError } from '../../../../../src/protocol/errors.js'
import { ManualClock } from '../../../../support/storage/storage-fixture.js'
import { idOf, TestTopics } from '../consumer/consumer-fixture.js'

/** A kind of groups with nothing of its own, in which everybody shares everything. */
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

/** A record is what it says, as text in its key. */
const says = (key: string) => ({ type: -1, key, version: 0, value: null })

const kind: GroupKind<SharingGroup, SubscribingMember> = {
  assignorAfter: () => everythingForAll,
  isAssignable: () => true,
  assignmentIntervalMs: () => 1000,
  groupEpochRecord: (_, epoch) => says(`epoch ${epoch}`),
  outdatedRecords: () => [],
  targetAssignmentRecord: (_, memberId, assignment) =>
    says(`${memberId} has ${[...assignment].map(([id, of]) => `${nameOf(id)} ${[...of]}`)}`),
  targetAssignmentMetadataRecord: (_, epoch) => says(`assigned ${epoch}`),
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
  /** What a heartbeat leads to; the group takes over the epoch, and the target as replay would. */
  const heard = (updated: SubscribingMember, hasChanged = false) => {
    const before = group.member(updated.memberId) ?? member(updated.memberId)
    const { epoch, assignment, records } = targets.update(group, before, updated, hasChanged)
    group.putMember(updated)
    for (const { key } of records) {
      const [what, number] = String(key).split(' ')
      if (what === 'epoch') group.groupEpoch = Number(number)
      if (what !== 'assigned') continue
      group.assignmentEpoch = Number(number)
      group.assignmentTimestampMs = clock.now()
    }
    if (epoch === group.assignmentEpoch) group.targetAssignment.set(updated.memberId, assignment)
    return records.map(({ key }) => key)
  }
  return { metadata, clock, group, heard }
}

t.test('every group type bumps epochs and computes targets', async (t) => {
  const { metadata, clock, group, heard } = start()
  metadata.put('orders', 2)
  t.strictSame(heard(member('a', 'orders'), true), ['epoch 2', 'a has orders 0,1', 'assigned 2'])
  t.strictSame(heard(member('a', 'orders')), [], 'nothing has changed')
  t.strictSame(heard(member('b', 'orders'), true), ['epoch 3'], 'too soon to assign anew')
  clock.advance(1000)
  t.strictSame(heard(member('b', 'orders')), ['b has orders 0,1', 'assigned 3'])
  t.strictSame([group.state, group.targetAssignment.size], ['Stable', 2])
  t.ok(group.targetAssignment.get('b')!.has(idOf('orders')))
})

t.test('an assignor failure is reported', async (t) => {
  const { metadata, heard } = start()
  metadata.put('orders', 3)
  const message = 'Failed to compute a new target assignment for epoch 2: too many'
  const error = new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR, message)
  t.throws(() => heard(member('a', 'orders'), true), error)
})
