import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { JOIN } from '../../support/requests/consumer-requests.ts'
import {
  batchOf,
  NO_TOPIC_ID,
  prepareGroups,
  produceTo,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.ts'
import type { Session } from '../../support/requests/session.ts'
import { type Script, topicName, versionsOf } from '../support/script.ts'
import {
  AckType,
  awaitShareLoaded,
  createShareTopic,
  FEW_COORDINATORS,
  FINAL_EPOCH,
  initializeShareState,
  Mode,
  prepareShares,
  REDELIVERY_WAIT,
  SHORT_WAIT,
  ShareSessionMember,
} from '../support/share-requests.ts'

const UNORDERED = { unordered: true }
/** Marks requests for which Apache Kafka returns a less specific error. */
const FAILED = { deviation: 'failed-fetches' }

/** ShareFetch in every version: validation, sessions, and byte and record limits. */
export const shareFetch: Script = {
  name: 'share-fetch',
  config: {
    ...WITHOUT_RETENTION,
    ...FEW_COORDINATORS,
    'group.share.assignment.interval.ms': '0',
  },
  async run(t) {
    await prepareGroups(t)
    await prepareShares(t)
    t.registerId(NO_TOPIC_ID)
    for (const version of versionsOf(ApiKey.ShareFetch)) await eachVersion(t, version)
    await joined(t)
    await sessions(t)
    await changingTopics(t)
    await bytes(t)
    await records(t)
    await waits(t)
  },
}

/** The normal client flow: join the group, wait for an assignment, then fetch. */
async function joined(t: Session): Promise<void> {
  const topicId = await createShareTopic(t, 'joined')
  const joinFields = {
    groupId: 'joined',
    memberId: 'm',
    rackId: null,
    subscribedTopicNames: ['joined'],
  }
  await t.requestUnrecorded(
    ApiKey.ShareGroupHeartbeat,
    1,
    { ...joinFields, memberEpoch: JOIN },
    { until: ({ assignment }) => assignment?.topicPartitions.length > 0 },
  )
  await awaitShareLoaded(t, 'joined', topicId, 1)
  await produceTo(t, 'joined', batchOf(['one', 'two']))
  const m = new ShareSessionMember(t, 'joined', 'm')
  await m.fetch('as a member', [{ topicId }])
  await m.leave('accepts and leaves', [{ topicId, acks: [[0, 1, AckType.ACCEPT]] }])
}

async function eachVersion(t: Session, version: number): Promise<void> {
  const name = topicName('shared', version)
  const topicId = await createShareTopic(t, name, 2)
  const groupId = `group-${version}`
  await produceTo(t, name, batchOf(['one', 'two', 'three']))
  await produceTo(t, name, batchOf(['four', 'five']))
  const part = { topicId }
  const early = new ShareSessionMember(t, groupId, 'early', version)
  // Apache Kafka returns the error only after the wait.
  await early.fetch('an uninitialized group [ANY_ERROR]', [part], REDELIVERY_WAIT)
  await initializeShareState(t, groupId, topicId, 2)
  const a = new ShareSessionMember(t, groupId, 'a', version)
  await invalidRequests(a, topicId)
  await a.fetch('all records', [part])
  await a.fetch('nothing new', [], SHORT_WAIT)
  // Kafka mentions the partition only if its state is loaded before the wait ends.
  await a.fetch('an empty partition too', [{ topicId, partition: 1 }], { maxWaitMs: 500 })
  await new ShareSessionMember(t, groupId, 'b', version).fetch(
    'records that a has acquired',
    [part],
    SHORT_WAIT,
  )
  await produceTo(t, name, batchOf(['six']), 1)
  await a.fetch('the other partition')
  await a.fetch('with nothing to acknowledge', [{ topicId, acks: [] }], SHORT_WAIT)
  await a.fetch(
    'with an acknowledgement',
    [{ topicId, acks: [[0, 4, AckType.ACCEPT]] }],
    SHORT_WAIT,
  )
  a.epoch = FINAL_EPOCH
  await a.fetch('the final fetch', [{ topicId, partition: 1, acks: [[0, 0, AckType.RELEASE]] }])
  await a.fetch('after the final fetch [SHARE_SESSION_NOT_FOUND]')
  await new ShareSessionMember(t, groupId, 'c', version).fetch(
    'the record that a released',
    [part, { topicId, partition: 1 }],
    {},
    UNORDERED,
  )
}

async function invalidRequests(member: ShareSessionMember, topicId: string): Promise<void> {
  const part = [{ topicId }]
  await member.fetch('no group [INVALID_REQUEST]', part, { groupId: null })
  await member.fetch('an empty group [UNKNOWN_SERVER_ERROR]', part, { groupId: '', ...SHORT_WAIT })
  member.epoch = 0
  await member.fetch('no member [INVALID_REQUEST]', part, { memberId: null })
  await member.fetch('an empty member [INVALID_REQUEST]', part, { memberId: '' })
  await member.fetch('a long member id [INVALID_REQUEST]', part, { memberId: 'm'.repeat(37) })
  await member.fetch('no session [SHARE_SESSION_NOT_FOUND]', part, { shareSessionEpoch: 1 })
  await member.fetch('closing an unknown session [SHARE_SESSION_NOT_FOUND]', [], {
    shareSessionEpoch: FINAL_EPOCH,
  })
  await member.fetch('a negative epoch without a session [SHARE_SESSION_NOT_FOUND]', [], {
    shareSessionEpoch: -2,
  })
  await member.fetch('acknowledges in the first fetch [INVALID_REQUEST]', [
    { topicId, acks: [[0, 1, AckType.ACCEPT]] },
  ])
  const renewal = { isRenewAck: true, maxWaitMs: 10, minBytes: 1, maxBytes: 1, maxRecords: 1 }
  if (member.version >= 2)
    await member.fetch('renews in the first fetch [INVALID_REQUEST]', part, renewal)
  await member.fetch('an empty request [NONE]', [], SHORT_WAIT)
  member.epoch = 0
  await member.fetch('an unknown topic [UNKNOWN_TOPIC_ID]', [{ topicId: NO_TOPIC_ID }])
  await member.fetch('the unknown topic again [UNKNOWN_TOPIC_ID]', [])
  await member.fetch('the unknown topic forgotten', [], {
    forgottenTopicsData: [{ topicId: NO_TOPIC_ID, partitions: [0] }],
    ...SHORT_WAIT,
  })
  member.epoch = 0
  await member.fetch('an unknown partition [UNKNOWN_TOPIC_OR_PARTITION]', [
    { topicId, partition: 7 },
  ])
  await member.fetch('the unknown partition again [UNKNOWN_TOPIC_OR_PARTITION]', [])
  member.epoch = 0
  await member.fetch('no records', part, { maxRecords: 0 })
  await member.fetch('no bytes', [], { maxBytes: 0 })
  await member.fetch('negative maxRecords', [], { maxRecords: -1, ...SHORT_WAIT })
  await member.fetch('negative maxBytes [ANY_ERROR]', [], { maxBytes: -1, ...SHORT_WAIT }, FAILED)
  member.epoch = 0
}

/** Session epochs, and adding and forgetting partitions. */
async function sessions(t: Session): Promise<void> {
  const topicId = await createShareTopic(t, 'sessions', 3)
  const other = await createShareTopic(t, 'other', 1)
  await initializeShareState(t, 'sessions', topicId, 3)
  await initializeShareState(t, 'sessions', other)
  await awaitShareLoaded(t, 'sessions', topicId, 3)
  await awaitShareLoaded(t, 'sessions', other, 1)
  const a = new ShareSessionMember(t, 'sessions', 'a')
  const parts = [0, 1, 2].map((partition) => ({ topicId, partition }))
  await a.fetch('begins', parts, SHORT_WAIT, UNORDERED)
  await a.fetch('epoch 0 again [NONE]', [], { shareSessionEpoch: 0, ...SHORT_WAIT })
  await a.fetch('a skipped epoch [INVALID_SHARE_SESSION_EPOCH]', [], { shareSessionEpoch: 3 })
  await a.fetch('a negative epoch [INVALID_SHARE_SESSION_EPOCH]', [], { shareSessionEpoch: -2 })
  await a.fetch('the next epoch [NONE]', [], { shareSessionEpoch: 1, ...SHORT_WAIT })
  await a.fetch('the last epoch again [INVALID_SHARE_SESSION_EPOCH]', [], {
    shareSessionEpoch: 1,
    ...SHORT_WAIT,
  })
  a.epoch = 0
  await a.fetch('starts again', parts.slice(0, 1), SHORT_WAIT)
  await a.fetch('more', [...parts.slice(1), { topicId: other }], SHORT_WAIT, UNORDERED)
  await a.fetch('partitions already in the session', parts.slice(1), SHORT_WAIT)
  for (const partition of [0, 1, 2]) {
    await produceTo(t, 'sessions', batchOf([`of ${partition}`]), partition)
  }
  await a.fetch('one at a time', [], { maxRecords: 1 })
  await a.fetch('one at a time, the second', [], { maxRecords: 1 })
  await a.fetch('one at a time, the third', [], { maxRecords: 1 })
  const forgottenTopicsData = [{ topicId, partitions: [1, 2, 9] }]
  await a.fetch('forgets', [], { forgottenTopicsData, ...SHORT_WAIT })
  for (const partition of [0, 1]) await produceTo(t, 'sessions', batchOf(['more']), partition)
  await a.fetch('remaining records')
  await a.fetch('forgets and requests the same partition', parts.slice(1, 2), {
    forgottenTopicsData: [{ topicId, partitions: [1] }],
    ...SHORT_WAIT,
  })
  await a.fetch('a partition twice', [parts[1]!, parts[1]!], SHORT_WAIT)
  await a.acknowledge('a forgotten partition', [
    { topicId, partition: 2, acks: [[0, 0, AckType.ACCEPT]] },
  ])
}

/** A topic that is deleted and recreated while it is in a session. */
async function changingTopics(t: Session): Promise<void> {
  const topicId = await createShareTopic(t, 'changing', 1)
  const steady = await createShareTopic(t, 'steady', 1)
  await initializeShareState(t, 'changing', topicId)
  await initializeShareState(t, 'changing', steady)
  await awaitShareLoaded(t, 'changing', steady, 1)
  await produceTo(t, 'changing', batchOf(['one']))
  const a = new ShareSessionMember(t, 'changing', 'a')
  await a.fetch('a topic', [{ topicId }])
  await t.requestUnrecorded(ApiKey.DeleteTopics, 5, { topicNames: ['changing'], timeoutMs: 10_000 })
  const list = { name: 'changing', partitions: [{ partitionIndex: 0, timestamp: -1n }] }
  await t.requestUnrecorded(
    ApiKey.ListOffsets,
    1,
    { replicaId: -1, topics: [list] },
    { until: ({ topics }) => topics[0].partitions[0].errorCode === 3 },
  )
  await a.fetch('a deleted topic [UNKNOWN_TOPIC_OR_PARTITION]', [], {}, FAILED)
  await a.fetch(
    'a deleted and an existing topic [UNKNOWN_TOPIC_OR_PARTITION]',
    [{ topicId: steady }],
    SHORT_WAIT,
    FAILED,
  )
  await a.acknowledge('a record of the deleted topic [UNKNOWN_TOPIC_ID]', [
    { topicId, acks: [[0, 0, AckType.ACCEPT]] },
  ])
  const created = await createShareTopic(t, 'changing')
  await initializeShareState(t, 'changing', created)
  await awaitShareLoaded(t, 'changing', created, 1)
  await produceTo(t, 'changing', batchOf(['two']))
  await a.fetch('the recreated topic', [{ topicId: created }], {
    forgottenTopicsData: [{ topicId, partitions: [0] }],
  })
}

/** Byte limits, for one partition and for two. */
async function bytes(t: Session): Promise<void> {
  const topicId = await createShareTopic(t, 'bytes', 2)
  const limits = [1, 580, 1200, 2400, 100_000]
  for (const groupId of ['bytes', ...limits.map((maxBytes) => `bytes-${maxBytes}`)]) {
    await initializeShareState(t, groupId, topicId, 2)
    await awaitShareLoaded(t, groupId, topicId, 2)
  }
  for (const partition of [0, 1]) {
    for (let i = 0; i < 4; i++) await produceTo(t, 'bytes', batchOf(['x'.repeat(500)]), partition)
  }
  const parts = [{ topicId }, { topicId, partition: 1 }]
  for (const maxBytes of limits) {
    const groupId = `bytes-${maxBytes}`
    const one = new ShareSessionMember(t, groupId, 'one')
    await one.fetch(`at most ${maxBytes} bytes`, parts.slice(0, 1), { maxBytes })
    const isAll = maxBytes >= 2400
    await one.fetch(`at most ${maxBytes} bytes again`, [], { maxBytes, ...(isAll && SHORT_WAIT) })
    // Apache Kafka may read the partitions separately, and then returns at least one batch from each.
    if (maxBytes < 1200) continue
    const two = new ShareSessionMember(t, groupId, 'two')
    await two.fetch(`at most ${maxBytes} bytes from two partitions`, parts, { maxBytes }, UNORDERED)
  }
  const longPoll = new ShareSessionMember(t, 'bytes', 'patient')
  await longPoll.fetch('minBytes not reached', parts, { minBytes: 1e6, maxWaitMs: 200 }, UNORDERED)
}

/** Record limits in both acquire modes. */
async function records(t: Session): Promise<void> {
  const topicId = await createShareTopic(t, 'records', 1)
  for (let i = 0; i < 5; i++) {
    await produceTo(t, 'records', batchOf(Array.from({ length: 4 }, (_, at) => `${i}.${at}`)))
  }
  const part = [{ topicId }]
  for (const [mode, shareAcquireMode] of Object.entries(Mode)) {
    for (const maxRecords of [1, 6, 50]) {
      for (const batchSize of [1, 5]) {
        const groupId = `records-${mode}-${maxRecords}-${batchSize}`
        await initializeShareState(t, groupId, topicId)
        const limits = { maxRecords, batchSize, shareAcquireMode }
        const label = `${mode}, ${maxRecords} records in batches of ${batchSize}`
        const a = new ShareSessionMember(t, groupId, 'a')
        await a.fetch(label, part, limits)
        if (maxRecords < 50) await a.fetch(`${label} again`, [], limits)
      }
    }
  }
  await initializeShareState(t, 'records', topicId)
  const mode = { shareAcquireMode: 2 }
  await new ShareSessionMember(t, 'records', 'a').fetch(
    'an unknown acquire mode [ANY_ERROR]',
    part,
    mode,
    FAILED,
  )
}

/** A waiting fetch receives new and released records. */
async function waits(t: Session): Promise<void> {
  const topicId = await createShareTopic(t, 'waits', 1)
  await initializeShareState(t, 'waits', topicId)
  const part = [{ topicId }]
  const a = new ShareSessionMember(t, 'waits', 'a')
  const b = new ShareSessionMember(t, 'waits', 'b')
  const first = a.fetch('waits for a record', part)
  await produceTo(t, 'waits', batchOf(['one', 'two']))
  await first
  const second = b.fetch('waits for a released record', part, REDELIVERY_WAIT)
  await a.acknowledge('releases one record', [{ topicId, acks: [[1, 1, AckType.RELEASE]] }])
  await second
}
