import { ApiKey } from '../../../src/protocol/api-keys.js'
import { JOIN } from '../../support/requests/consumer-requests.js'
import {
  batchOf,
  NO_TOPIC_ID,
  prepareGroups,
  produceTo,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.js'
import type { Session } from '../../support/requests/session.js'
import { type Script, topicName, versionsOf } from '../script.js'
import {
  AckType,
  beginShare,
  createShared,
  FEW_COORDINATORS,
  FINAL_EPOCH,
  loadShare,
  Mode,
  prepareShares,
  REDELIVERY_WAIT,
  SHORT_WAIT,
  ShareSessionMember,
} from '../share-requests.js'

const UNORDERED = { unordered: true }
/** Apache Kafka's handler fails. */
const FAILED = { deviation: 'failed-fetches' }

/** ShareFetch in every version: who is refused, sessions, and how much comes at a time. */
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
    t.introduce(NO_TOPIC_ID)
    for (const version of versionsOf(ApiKey.ShareFetch)) await eachVersion(t, version)
    await joined(t)
    await sessions(t)
    await changingTopics(t)
    await bytes(t)
    await records(t)
    await waits(t)
  },
}

/** As clients do it: the group's coordinator gives a member its partitions, which read from then on. */
async function joined(t: Session): Promise<void> {
  const topicId = await createShared(t, 'joined')
  const self = { groupId: 'joined', memberId: 'm', rackId: null, subscribedTopicNames: ['joined'] }
  await t.requestUnrecorded(
    ApiKey.ShareGroupHeartbeat,
    1,
    { ...self, memberEpoch: JOIN },
    { until: ({ assignment }) => assignment?.topicPartitions.length > 0 },
  )
  await loadShare(t, 'joined', topicId, 1)
  await produceTo(t, 'joined', batchOf(['one', 'two']))
  const m = new ShareSessionMember(t, 'joined', 'm')
  await m.fetch('as a member', [{ topicId }])
  await m.leave('accepts and leaves', [{ topicId, said: [[0, 1, AckType.ACCEPT]] }])
}

async function eachVersion(t: Session, version: number): Promise<void> {
  const name = topicName('shared', version)
  const topicId = await createShared(t, name, 2)
  const groupId = `group-${version}`
  await produceTo(t, name, batchOf(['one', 'two', 'three']))
  await produceTo(t, name, batchOf(['four', 'five']))
  const part = { topicId }
  const early = new ShareSessionMember(t, groupId, 'early', version)
  // Apache Kafka says so when it has waited.
  await early.fetch('a group that has not begun', [part], REDELIVERY_WAIT)
  await beginShare(t, groupId, topicId, 2)
  const a = new ShareSessionMember(t, groupId, 'a', version)
  await refused(a, topicId)
  await a.fetch('all there is', [part])
  await a.fetch('nothing new', [], SHORT_WAIT)
  // Kafka mentions the partition only if its state is loaded before the wait ends.
  await a.fetch('an empty partition too', [{ topicId, partition: 1 }], { maxWaitMs: 500 })
  await new ShareSessionMember(t, groupId, 'b', version).fetch('what a has', [part], SHORT_WAIT)
  await produceTo(t, name, batchOf(['six']), 1)
  await a.fetch('the other partition')
  await a.fetch('with nothing to acknowledge', [{ topicId, said: [] }], SHORT_WAIT)
  await a.fetch(
    'with an acknowledgement',
    [{ topicId, said: [[0, 4, AckType.ACCEPT]] }],
    SHORT_WAIT,
  )
  a.epoch = FINAL_EPOCH
  await a.fetch('the last time', [{ topicId, partition: 1, said: [[0, 0, AckType.RELEASE]] }])
  await a.fetch('after the last time')
  await new ShareSessionMember(t, groupId, 'c', version).fetch(
    'what a has left',
    [part, { topicId, partition: 1 }],
    {},
    UNORDERED,
  )
}

async function refused(member: ShareSessionMember, topicId: string): Promise<void> {
  const part = [{ topicId }]
  await member.fetch('no group', part, { groupId: null })
  await member.fetch('an empty group', part, { groupId: '', ...SHORT_WAIT })
  await member.fetch('no member', part, { memberId: null })
  await member.fetch('an empty member', part, { memberId: '' })
  await member.fetch('a long member', part, { memberId: 'm'.repeat(37) })
  await member.fetch('no session', part, { shareSessionEpoch: 1 })
  await member.fetch('no session to end', [], { shareSessionEpoch: FINAL_EPOCH })
  await member.fetch('a negative epoch', [], { shareSessionEpoch: -2 })
  await member.fetch('acknowledges at first', [{ topicId, said: [[0, 1, AckType.ACCEPT]] }])
  const renewal = { isRenewAck: true, maxWaitMs: 10, minBytes: 1, maxBytes: 1, maxRecords: 1 }
  if (member.version >= 2) await member.fetch('renews at first', part, renewal)
  await member.fetch('nothing', [], SHORT_WAIT)
  member.epoch = 0
  await member.fetch('an unknown topic', [{ topicId: NO_TOPIC_ID }])
  await member.fetch('the unknown topic again', [])
  await member.fetch('the unknown topic forgotten', [], {
    forgottenTopicsData: [{ topicId: NO_TOPIC_ID, partitions: [0] }],
    ...SHORT_WAIT,
  })
  member.epoch = 0
  await member.fetch('an unknown partition', [{ topicId, partition: 7 }])
  await member.fetch('the unknown partition again', [])
  member.epoch = 0
  await member.fetch('no records', part, { maxRecords: 0 })
  await member.fetch('no bytes', [], { maxBytes: 0 })
  await member.fetch('fewer than no records', [], { maxRecords: -1, ...SHORT_WAIT })
  await member.fetch('fewer than no bytes', [], { maxBytes: -1, ...SHORT_WAIT }, FAILED)
  member.epoch = 0
}

/** Epochs, and the partitions that a session has. */
async function sessions(t: Session): Promise<void> {
  const topicId = await createShared(t, 'sessions', 3)
  const other = await createShared(t, 'other', 1)
  await beginShare(t, 'sessions', topicId, 3)
  await beginShare(t, 'sessions', other)
  await loadShare(t, 'sessions', topicId, 3)
  await loadShare(t, 'sessions', other, 1)
  const a = new ShareSessionMember(t, 'sessions', 'a')
  const parts = [0, 1, 2].map((partition) => ({ topicId, partition }))
  await a.fetch('begins', parts, SHORT_WAIT, UNORDERED)
  await a.fetch('an epoch again', [], { shareSessionEpoch: 0, ...SHORT_WAIT })
  await a.fetch('one epoch too far', [], { shareSessionEpoch: 3 })
  await a.fetch('the last epoch again', [], { shareSessionEpoch: 1, ...SHORT_WAIT })
  a.epoch = 0
  await a.fetch('begins anew', parts.slice(0, 1), SHORT_WAIT)
  await a.fetch('more', [...parts.slice(1), { topicId: other }], SHORT_WAIT, UNORDERED)
  await a.fetch('a partition that it has', parts.slice(1), SHORT_WAIT)
  for (const partition of [0, 1, 2]) {
    await produceTo(t, 'sessions', batchOf([`of ${partition}`]), partition)
  }
  await a.fetch('one at a time', [], { maxRecords: 1 })
  await a.fetch('one at a time, the second', [], { maxRecords: 1 })
  await a.fetch('one at a time, the third', [], { maxRecords: 1 })
  const forgottenTopicsData = [{ topicId, partitions: [1, 2, 9] }]
  await a.fetch('forgets', [], { forgottenTopicsData, ...SHORT_WAIT })
  for (const partition of [0, 1]) await produceTo(t, 'sessions', batchOf(['more']), partition)
  await a.fetch('what is left')
  await a.fetch('forgets and asks', parts.slice(1, 2), {
    forgottenTopicsData: [{ topicId, partitions: [1] }],
    ...SHORT_WAIT,
  })
  await a.fetch('a partition twice', [parts[1]!, parts[1]!], SHORT_WAIT)
  await a.acknowledge('what was forgotten', [
    { topicId, partition: 2, said: [[0, 0, AckType.ACCEPT]] },
  ])
}

/** Topics that are deleted while a session has them, and made anew. */
async function changingTopics(t: Session): Promise<void> {
  const topicId = await createShared(t, 'changing', 1)
  const steady = await createShared(t, 'steady', 1)
  await beginShare(t, 'changing', topicId)
  await beginShare(t, 'changing', steady)
  await loadShare(t, 'changing', steady, 1)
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
  await a.fetch('it was deleted', [], {}, FAILED)
  await a.fetch('it was deleted, and another', [{ topicId: steady }], SHORT_WAIT, FAILED)
  await a.acknowledge('a record of it', [{ topicId, said: [[0, 0, AckType.ACCEPT]] }])
  const created = await createShared(t, 'changing')
  await beginShare(t, 'changing', created)
  await loadShare(t, 'changing', created, 1)
  await produceTo(t, 'changing', batchOf(['two']))
  await a.fetch('another topic of that name', [{ topicId: created }], {
    forgottenTopicsData: [{ topicId, partitions: [0] }],
  })
}

/** Bytes that may come: of one partition, and of several. */
async function bytes(t: Session): Promise<void> {
  const topicId = await createShared(t, 'bytes', 2)
  const limits = [1, 580, 1200, 2400, 100_000]
  for (const groupId of ['bytes', ...limits.map((maxBytes) => `bytes-${maxBytes}`)]) {
    await beginShare(t, groupId, topicId, 2)
    await loadShare(t, groupId, topicId, 2)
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
    // Of several partitions, Apache Kafka may read each by itself, and then gives at least a batch of each.
    if (maxBytes < 1200) continue
    const two = new ShareSessionMember(t, groupId, 'two')
    await two.fetch(`at most ${maxBytes} bytes of two`, parts, { maxBytes }, UNORDERED)
  }
  const patient = new ShareSessionMember(t, 'bytes', 'patient')
  await patient.fetch('more than there is', parts, { minBytes: 1e6, maxWaitMs: 200 }, UNORDERED)
}

/** Records that may come, in both modes. */
async function records(t: Session): Promise<void> {
  const topicId = await createShared(t, 'records', 1)
  for (let i = 0; i < 5; i++) {
    await produceTo(t, 'records', batchOf(Array.from({ length: 4 }, (_, at) => `${i}.${at}`)))
  }
  const part = [{ topicId }]
  for (const [mode, shareAcquireMode] of Object.entries(Mode)) {
    for (const maxRecords of [1, 6, 50]) {
      for (const batchSize of [1, 5]) {
        const groupId = `records-${mode}-${maxRecords}-${batchSize}`
        await beginShare(t, groupId, topicId)
        const limits = { maxRecords, batchSize, shareAcquireMode }
        const label = `${mode}, ${maxRecords} records in batches of ${batchSize}`
        const a = new ShareSessionMember(t, groupId, 'a')
        await a.fetch(label, part, limits)
        if (maxRecords < 50) await a.fetch(`${label} again`, [], limits)
      }
    }
  }
  await beginShare(t, 'records', topicId)
  const mode = { shareAcquireMode: 2 }
  await new ShareSessionMember(t, 'records', 'a').fetch(
    'a mode that there is not',
    part,
    mode,
    FAILED,
  )
}

/** Who waits hears of new records, and of those that come back. */
async function waits(t: Session): Promise<void> {
  const topicId = await createShared(t, 'waits', 1)
  await beginShare(t, 'waits', topicId)
  const part = [{ topicId }]
  const a = new ShareSessionMember(t, 'waits', 'a')
  const b = new ShareSessionMember(t, 'waits', 'b')
  const first = a.fetch('waits for a record', part)
  await produceTo(t, 'waits', batchOf(['one', 'two']))
  await first
  const second = b.fetch('waits for what a has', part, REDELIVERY_WAIT)
  await a.acknowledge('gives one back', [{ topicId, said: [[1, 1, AckType.RELEASE]] }])
  await second
}
