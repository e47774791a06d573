import { ApiKey } from '../../../src/protocol/api-keys.js'
import {
  batchOf,
  NO_TOPIC_ID,
  produceTo,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.js'
import type { Session } from '../../support/requests/session.js'
import { type Script, topicName, versionsOf } from '../script.js'
import {
  AckType,
  beginShare,
  configureGroup,
  createShared,
  FEW_COORDINATORS,
  FINAL_EPOCH,
  loadShare,
  prepareShares,
  REDELIVERY_WAIT,
  RENEWAL,
  SHORT_WAIT,
  ShareSessionMember,
} from '../share-requests.js'

const { GAP, ACCEPT, RELEASE, REJECT, RENEW } = AckType
const UNORDERED = { unordered: true }

/** ShareAcknowledge in every version, and what members may say of which records. */
export const shareAcknowledge: Script = {
  name: 'share-acknowledge',
  config: {
    ...WITHOUT_RETENTION,
    ...FEW_COORDINATORS,
    'group.share.min.record.lock.duration.ms': '1000',
  },
  async run(t) {
    await prepareShares(t)
    t.introduce(NO_TOPIC_ID)
    for (const version of versionsOf(ApiKey.ShareAcknowledge)) await eachVersion(t, version)
    await wrong(t)
    await others(t)
    await piggybacked(t)
    await deliveries(t)
    await locks(t)
    await renewals(t)
    await ends(t)
  },
}

/** A group with a partition that has batches of three records. */
async function shared(t: Session, groupId: string, batches: number): Promise<string> {
  const topicId = await createShared(t, groupId)
  await beginShare(t, groupId, topicId)
  for (let i = 0; i < batches; i++) {
    await produceTo(t, groupId, batchOf([`${i}.0`, `${i}.1`, `${i}.2`]))
  }
  return topicId
}

async function eachVersion(t: Session, version: number): Promise<void> {
  const groupId = topicName('said', version)
  const topicId = await shared(t, groupId, 2)
  const part = (...said: number[][]) => [{ topicId, said }]
  const a = new ShareSessionMember(t, groupId, 'a', version)
  await refused(a, topicId)
  await a.fetch('all', [{ topicId }])
  await a.acknowledge('nothing', [])
  await a.acknowledge('nothing of a partition', part())
  await a.acknowledge('an unknown topic', [{ topicId: NO_TOPIC_ID, said: [[0, 0, ACCEPT]] }])
  await a.acknowledge('an unknown partition', [{ topicId, partition: 5, said: [[0, 0, ACCEPT]] }])
  await a.acknowledge('one record', part([0, 0, ACCEPT]))
  await a.acknowledge('it again', part([0, 0, ACCEPT]))
  await a.acknowledge('each its own', part([1, 4, ACCEPT, RELEASE, REJECT, GAP]))
  await a.acknowledge('renews', part([5, 5, RENEW]), version >= 2 ? { isRenewAck: true } : {})
  await a.fetch('what came back')
  await a.leave('the last one', part([5, 5, ACCEPT]))
  await a.acknowledge('after that', part([5, 5, ACCEPT]), { shareSessionEpoch: FINAL_EPOCH })
}

async function refused(member: ShareSessionMember, topicId: string): Promise<void> {
  const part = [{ topicId, said: [[0, 0, ACCEPT]] }]
  await member.acknowledge('no group', part, { groupId: null })
  await member.acknowledge('no member', part, { memberId: null })
  await member.acknowledge('an empty member', part, { memberId: '' })
  await member.acknowledge('a long member', part, { memberId: 'm'.repeat(37) })
  await member.acknowledge('the first epoch', part)
  await member.acknowledge('no session', part, { shareSessionEpoch: 1 })
  await member.acknowledge('no session to end', part, { shareSessionEpoch: FINAL_EPOCH })
}

/** What doesn't fit the records that the member has; each time, all of it is refused. */
async function wrong(t: Session): Promise<void> {
  const topicId = await shared(t, 'wrong', 4)
  const a = new ShareSessionMember(t, 'wrong', 'a')
  await a.fetch('two batches', [{ topicId }], { maxRecords: 6 })
  const cases: [string, number[][]][] = [
    ['no type', [[0, 2]]],
    ['too few types', [[0, 2, ACCEPT, ACCEPT]]],
    ['too many types', [[0, 2, ACCEPT, ACCEPT, ACCEPT, ACCEPT]]],
    ['a negative type', [[0, 2, -1]]],
    ['an unknown type', [[0, 2, 5]]],
    ['a renewal that is not announced', [[0, 2, RENEW]]],
    ['the end before the beginning', [[2, 0, ACCEPT]]],
    ['negative offsets', [[-5, -1, ACCEPT]]],
    ['from a negative offset on', [[-5, 1, ACCEPT]]],
    [
      'overlapping batches',
      [
        [0, 2, ACCEPT],
        [1, 3, ACCEPT],
      ],
    ],
    [
      'batches that share an offset',
      [
        [0, 2, ACCEPT],
        [2, 4, ACCEPT],
      ],
    ],
    [
      'batches that are not in order',
      [
        [3, 4, ACCEPT],
        [0, 1, ACCEPT],
      ],
    ],
    ['records that nobody has', [[6, 8, ACCEPT]]],
    ['some that nobody has', [[3, 8, ACCEPT]]],
    ['records that there are not', [[90, 99, ACCEPT]]],
    [
      'right ones before wrong ones',
      [
        [0, 2, ACCEPT],
        [6, 8, ACCEPT],
      ],
    ],
  ]
  for (const [label, said] of cases) await a.acknowledge(label, [{ topicId, said }])
  await a.acknowledge('all that it has', [{ topicId, said: [[0, 5, ACCEPT]] }])
  await a.acknowledge('all again', [{ topicId, said: [[0, 5, ACCEPT]] }])
  await a.acknowledge('what was before', [{ topicId, said: [[2, 2, ACCEPT]] }])
  await a.fetch('the rest')
  await a.acknowledge('more than is left', [{ topicId, said: [[0, 11, ACCEPT]] }])
  await a.acknowledge('none is left', [{ topicId, said: [[6, 11, ACCEPT]] }])
}

/** Records of another member, and of a group that has never read. */
async function others(t: Session): Promise<void> {
  const topicId = await shared(t, 'others', 2)
  const a = new ShareSessionMember(t, 'others', 'a')
  const b = new ShareSessionMember(t, 'others', 'b')
  await a.fetch('the first batch', [{ topicId }], { maxRecords: 1 })
  await b.fetch('the second batch', [{ topicId }])
  await b.acknowledge('records of a', [{ topicId, said: [[0, 2, ACCEPT]] }])
  await b.acknowledge('one record of a', [{ topicId, said: [[1, 1, ACCEPT]] }])
  await b.acknowledge('its own and those of a', [{ topicId, said: [[0, 5, ACCEPT]] }])
  await a.acknowledge('its own and those of b', [
    {
      topicId,
      said: [
        [0, 0, ACCEPT],
        [3, 3, ACCEPT],
      ],
    },
  ])
  await a.acknowledge('one given back', [{ topicId, said: [[1, 1, RELEASE]] }])
  await b.fetch('what a gave back', [], REDELIVERY_WAIT)
  await a.acknowledge('what b has now', [{ topicId, said: [[1, 1, ACCEPT]] }])
  const unread = await createShared(t, 'unread')
  await a.acknowledge('a partition that nobody reads', [
    { topicId: unread, said: [[0, 0, ACCEPT]] },
  ])
  const both = [
    { topicId, said: [[2, 2, ACCEPT]] },
    { topicId: unread, said: [[0, 0, ACCEPT]] },
    { topicId: NO_TOPIC_ID, said: [[0, 0, ACCEPT]] },
  ]
  await a.acknowledge('right and wrong partitions', both, {}, UNORDERED)
}

/** Acknowledgements that come with the next fetch. */
async function piggybacked(t: Session): Promise<void> {
  const topicId = await shared(t, 'piggybacked', 3)
  const a = new ShareSessionMember(t, 'piggybacked', 'a')
  await a.fetch('a batch', [{ topicId }], { maxRecords: 1 })
  await a.fetch('accepts, and gets the next', [{ topicId, said: [[0, 2, ACCEPT]] }], {
    maxRecords: 1,
  })
  await a.fetch('wrong, and gets the next', [{ topicId, said: [[0, 5, ACCEPT]] }], {
    maxRecords: 1,
  })
  await a.fetch('invalid, and gets nothing', [{ topicId, said: [[5, 3, ACCEPT]] }], SHORT_WAIT)
  await a.fetch(
    'an unknown partition',
    [{ topicId, partition: 4, said: [[0, 0, ACCEPT]] }],
    SHORT_WAIT,
  )
  await a.fetch('forgets and accepts', [{ topicId, said: [[3, 5, ACCEPT]] }], {
    forgottenTopicsData: [{ topicId, partitions: [0] }],
    ...SHORT_WAIT,
  })
  a.epoch = FINAL_EPOCH
  await a.fetch('the last time', [{ topicId, said: [[6, 6, ACCEPT]] }])
  a.epoch = 0
  const b = new ShareSessionMember(t, 'piggybacked', 'b')
  await b.fetch('what is left', [{ topicId }], SHORT_WAIT)
}

/** Records that come back until they are at their limit. */
async function deliveries(t: Session): Promise<void> {
  for (const limit of [2, 5, 10]) {
    const groupId = `deliveries-${limit}`
    await configureGroup(t, groupId, { 'share.delivery.count.limit': `${limit}` })
    const topicId = await createShared(t, groupId)
    await beginShare(t, groupId, topicId)
    await loadShare(t, groupId, topicId, 1)
    await produceTo(t, groupId, batchOf(Array.from({ length: 8 }, (_, at) => `${at}`)))
    const a = new ShareSessionMember(t, groupId, 'a')
    for (let turn = 1; turn <= 40; turn++) {
      const asked = turn === 1 ? [{ topicId }] : []
      const { responses } = await a.fetch(`limit ${limit}, turn ${turn}`, asked, { maxWaitMs: 300 })
      const acquired = responses[0]?.partitions[0]?.acquiredRecords ?? []
      if (acquired.length === 0) break
      const said = acquired.map(({ firstOffset, lastOffset }: Record<string, number>) => [
        firstOffset,
        lastOffset,
        RELEASE,
      ])
      await a.acknowledge(`limit ${limit}, gives back ${turn}`, [{ topicId, said }])
    }
  }
}

/** Locks that run out. */
async function locks(t: Session): Promise<void> {
  await configureGroup(t, 'locks', { 'share.record.lock.duration.ms': '1000' })
  const topicId = await shared(t, 'locks', 2)
  const a = new ShareSessionMember(t, 'locks', 'a')
  const b = new ShareSessionMember(t, 'locks', 'b')
  await a.fetch('all', [{ topicId }])
  await b.fetch('what a had for too long', [{ topicId }])
  await a.acknowledge('too late', [{ topicId, said: [[0, 2, ACCEPT]] }])
  await b.acknowledge('in time', [{ topicId, said: [[0, 5, ACCEPT]] }])
}

/** Locks that are renewed, and groups that don't allow it. */
async function renewals(t: Session): Promise<void> {
  const topicId = await shared(t, 'renewals', 2)
  const a = new ShareSessionMember(t, 'renewals', 'a')
  await a.fetch('all', [{ topicId }])
  const announced = { isRenewAck: true }
  await a.acknowledge('renews a batch', [{ topicId, said: [[0, 2, RENEW]] }], announced)
  await a.acknowledge('renews one', [{ topicId, said: [[1, 1, RENEW]] }], announced)
  const mixed = [{ topicId, said: [[0, 2, RENEW, ACCEPT, RENEW]] }]
  await a.acknowledge('renews and accepts', mixed, announced)
  await a.acknowledge('renews what was accepted', mixed, announced)
  await a.fetch('renews with a fetch', [{ topicId, said: [[3, 5, RENEW]] }], RENEWAL)
  await a.fetch('announces and renews nothing', [], RENEWAL)
  await a.fetch('announces and accepts', [{ topicId, said: [[3, 3, ACCEPT]] }], RENEWAL)
  await a.fetch('renews without saying so', [{ topicId, said: [[4, 4, RENEW]] }], SHORT_WAIT)
  for (const field of ['maxWaitMs', 'minBytes', 'maxBytes', 'maxRecords']) {
    const more = { ...RENEWAL, [field]: 1 }
    await a.fetch(`renews with ${field}`, [{ topicId, said: [[4, 4, RENEW]] }], more)
  }
  await configureGroup(t, 'renewals', { 'share.renew.acknowledge.enable': 'false' })
  await a.acknowledge('may not renew', [{ topicId, said: [[4, 4, RENEW]] }], announced)
  await a.acknowledge(
    'may not renew one of two',
    [{ topicId, said: [[4, 5, ACCEPT, RENEW]] }],
    announced,
  )
  await a.acknowledge('has it still', [{ topicId, said: [[4, 5, ACCEPT]] }])
}

/** Sessions that end, and what becomes of their records. */
async function ends(t: Session): Promise<void> {
  const topicId = await shared(t, 'ends', 3)
  const a = new ShareSessionMember(t, 'ends', 'a')
  const b = new ShareSessionMember(t, 'ends', 'b')
  await a.fetch('all', [{ topicId }])
  await a.leave('accepts some', [{ topicId, said: [[0, 3, ACCEPT]] }])
  await b.fetch('what a left', [{ topicId }], REDELIVERY_WAIT)
  await b.leave('says nothing')
  await a.fetch('what b left', [{ topicId }], REDELIVERY_WAIT)
  await b.fetch('joins', [{ topicId }], SHORT_WAIT)
  t.connection('ends a').close()
  await b.fetch('what a had when it was gone', [], REDELIVERY_WAIT)
}
