import { ApiKey } from '../../../src/protocol/api-keys.ts'
import {
  batchOf,
  NO_TOPIC_ID,
  produceTo,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.ts'
import type { Session } from '../../support/requests/session.ts'
import { type Script, topicName, versionsOf } from '../support/script.ts'
import {
  AckType,
  awaitShareLoaded,
  configureGroup,
  createShareTopic,
  FEW_COORDINATORS,
  FINAL_EPOCH,
  initializeShareState,
  prepareShares,
  REDELIVERY_WAIT,
  RENEWAL,
  SHORT_WAIT,
  ShareSessionMember,
} from '../support/share-requests.ts'

const { GAP, ACCEPT, RELEASE, REJECT, RENEW } = AckType
const UNORDERED = { unordered: true }

/** ShareAcknowledge in every version: validation, delivery limits, lock expiry and renewal. */
export const shareAcknowledge: Script = {
  name: 'share-acknowledge',
  config: {
    ...WITHOUT_RETENTION,
    ...FEW_COORDINATORS,
    'group.share.min.record.lock.duration.ms': '1000',
  },
  async run(t) {
    await prepareShares(t)
    t.registerId(NO_TOPIC_ID)
    for (const version of versionsOf(ApiKey.ShareAcknowledge)) await eachVersion(t, version)
    await invalidAcknowledgements(t)
    await foreignRecords(t)
    await piggybacked(t)
    await deliveries(t)
    await locks(t)
    await renewals(t)
    await closedSessions(t)
  },
}

/** Creates a share partition with batches of three records, and returns the topic id. */
async function createSharePartition(t: Session, groupId: string, batches: number): Promise<string> {
  const topicId = await createShareTopic(t, groupId)
  await initializeShareState(t, groupId, topicId)
  for (let i = 0; i < batches; i++) {
    await produceTo(t, groupId, batchOf([`${i}.0`, `${i}.1`, `${i}.2`]))
  }
  return topicId
}

async function eachVersion(t: Session, version: number): Promise<void> {
  const groupId = topicName('said', version)
  const topicId = await createSharePartition(t, groupId, 2)
  const part = (...acks: number[][]) => [{ topicId, acks }]
  const a = new ShareSessionMember(t, groupId, 'a', version)
  await invalidRequests(a, topicId)
  await a.fetch('all', [{ topicId }])
  await a.acknowledge('an empty request', [])
  await a.acknowledge('a partition without acknowledgements', part())
  await a.acknowledge('an unknown topic [UNKNOWN_TOPIC_ID]', [
    { topicId: NO_TOPIC_ID, acks: [[0, 0, ACCEPT]] },
  ])
  await a.acknowledge('an unknown partition [UNKNOWN_TOPIC_OR_PARTITION]', [
    { topicId, partition: 5, acks: [[0, 0, ACCEPT]] },
  ])
  await a.acknowledge('one record', part([0, 0, ACCEPT]))
  await a.acknowledge('repeated [NONE]', part([0, 0, ACCEPT]))
  await a.acknowledge('one type per record', part([1, 4, ACCEPT, RELEASE, REJECT, GAP]))
  await a.acknowledge(
    'renews [INVALID_REQUEST, v2+ NONE]',
    part([5, 5, RENEW]),
    version >= 2 ? { isRenewAck: true } : {},
  )
  await a.fetch('the released record')
  await a.leave('the last record', part([5, 5, ACCEPT]))
  await a.acknowledge('after the requests [SHARE_SESSION_NOT_FOUND]', part([5, 5, ACCEPT]), {
    shareSessionEpoch: FINAL_EPOCH,
  })
}

async function invalidRequests(member: ShareSessionMember, topicId: string): Promise<void> {
  const part = [{ topicId, acks: [[0, 0, ACCEPT]] }]
  await member.acknowledge('no group [INVALID_REQUEST]', part, { groupId: null })
  await member.acknowledge('no member [INVALID_REQUEST]', part, { memberId: null })
  await member.acknowledge('an empty member [INVALID_REQUEST]', part, { memberId: '' })
  await member.acknowledge('a long member id [INVALID_REQUEST]', part, { memberId: 'm'.repeat(37) })
  await member.acknowledge('the first epoch [INVALID_SHARE_SESSION_EPOCH]', part)
  await member.acknowledge('no session [SHARE_SESSION_NOT_FOUND]', part, { shareSessionEpoch: 1 })
  await member.acknowledge('closing an unknown session [SHARE_SESSION_NOT_FOUND]', part, {
    shareSessionEpoch: FINAL_EPOCH,
  })
}

/** Acknowledgements that are malformed or do not match the member's acquired records. */
async function invalidAcknowledgements(t: Session): Promise<void> {
  const topicId = await createSharePartition(t, 'wrong', 4)
  const a = new ShareSessionMember(t, 'wrong', 'a')
  await a.fetch('two batches', [{ topicId }], { maxRecords: 6 })
  const cases: [string, number[][]][] = [
    ['no type [INVALID_REQUEST]', [[0, 2]]],
    ['too few types [INVALID_REQUEST]', [[0, 2, ACCEPT, ACCEPT]]],
    ['too many types [INVALID_REQUEST]', [[0, 2, ACCEPT, ACCEPT, ACCEPT, ACCEPT]]],
    ['a negative type [INVALID_REQUEST]', [[0, 2, -1]]],
    ['an unknown type [INVALID_REQUEST]', [[0, 2, 5]]],
    ['a renewal without isRenewAck [INVALID_REQUEST]', [[0, 2, RENEW]]],
    ['last offset before first offset [INVALID_REQUEST]', [[2, 0, ACCEPT]]],
    ['negative offsets [INVALID_REQUEST]', [[-5, -1, ACCEPT]]],
    ['from a negative offset on [INVALID_REQUEST]', [[-5, 1, ACCEPT]]],
    [
      'overlapping batches [INVALID_REQUEST]',
      [
        [0, 2, ACCEPT],
        [1, 3, ACCEPT],
      ],
    ],
    [
      'batches that share an offset [INVALID_RECORD_STATE]',
      [
        [0, 2, ACCEPT],
        [2, 4, ACCEPT],
      ],
    ],
    [
      'batches that are not in order [INVALID_REQUEST]',
      [
        [3, 4, ACCEPT],
        [0, 1, ACCEPT],
      ],
    ],
    ['unacquired records [INVALID_REQUEST]', [[6, 8, ACCEPT]]],
    ['partly unacquired records [INVALID_REQUEST]', [[3, 8, ACCEPT]]],
    ['offsets beyond the log end [INVALID_REQUEST]', [[90, 99, ACCEPT]]],
    [
      'a valid batch before an invalid one [INVALID_REQUEST]',
      [
        [0, 2, ACCEPT],
        [6, 8, ACCEPT],
      ],
    ],
  ]
  for (const [label, acks] of cases) await a.acknowledge(label, [{ topicId, acks }])
  await a.acknowledge('all acquired records [NONE]', [{ topicId, acks: [[0, 5, ACCEPT]] }])
  await a.acknowledge('all again', [{ topicId, acks: [[0, 5, ACCEPT]] }])
  await a.acknowledge('an already accepted record', [{ topicId, acks: [[2, 2, ACCEPT]] }])
  await a.fetch('remaining records')
  await a.acknowledge('accepted and acquired records', [{ topicId, acks: [[0, 11, ACCEPT]] }])
  await a.acknowledge('no acquired records remain', [{ topicId, acks: [[6, 11, ACCEPT]] }])
}

/** Acknowledgements for another member's records, and for a partition that the group has never fetched. */
async function foreignRecords(t: Session): Promise<void> {
  const topicId = await createSharePartition(t, 'others', 2)
  const a = new ShareSessionMember(t, 'others', 'a')
  const b = new ShareSessionMember(t, 'others', 'b')
  await a.fetch('the first batch', [{ topicId }], { maxRecords: 1 })
  await b.fetch('the second batch', [{ topicId }])
  await b.acknowledge('records of a [INVALID_RECORD_STATE]', [{ topicId, acks: [[0, 2, ACCEPT]] }])
  await b.acknowledge('one record of a [INVALID_RECORD_STATE]', [
    { topicId, acks: [[1, 1, ACCEPT]] },
  ])
  await b.acknowledge('its own and those of a [INVALID_RECORD_STATE]', [
    { topicId, acks: [[0, 5, ACCEPT]] },
  ])
  await a.acknowledge('its own and those of b [INVALID_RECORD_STATE]', [
    {
      topicId,
      acks: [
        [0, 0, ACCEPT],
        [3, 3, ACCEPT],
      ],
    },
  ])
  await a.acknowledge('releases one record', [{ topicId, acks: [[1, 1, RELEASE]] }])
  await b.fetch('the record that a released', [], REDELIVERY_WAIT)
  await a.acknowledge('the record that b acquired [INVALID_RECORD_STATE]', [
    { topicId, acks: [[1, 1, ACCEPT]] },
  ])
  const unread = await createShareTopic(t, 'unread')
  await a.acknowledge('a partition that was never fetched [UNKNOWN_TOPIC_OR_PARTITION]', [
    { topicId: unread, acks: [[0, 0, ACCEPT]] },
  ])
  const both = [
    { topicId, acks: [[2, 2, ACCEPT]] },
    { topicId: unread, acks: [[0, 0, ACCEPT]] },
    { topicId: NO_TOPIC_ID, acks: [[0, 0, ACCEPT]] },
  ]
  await a.acknowledge(
    'valid and invalid partitions [UNKNOWN_TOPIC_OR_PARTITION and UNKNOWN_TOPIC_ID]',
    both,
    {},
    UNORDERED,
  )
}

/** Acknowledgements in a ShareFetch request. */
async function piggybacked(t: Session): Promise<void> {
  const topicId = await createSharePartition(t, 'piggybacked', 3)
  const a = new ShareSessionMember(t, 'piggybacked', 'a')
  await a.fetch('a batch', [{ topicId }], { maxRecords: 1 })
  await a.fetch('accepts, and fetches the next batch', [{ topicId, acks: [[0, 2, ACCEPT]] }], {
    maxRecords: 1,
  })
  await a.fetch(
    'accepts again, and fetches the next batch',
    [{ topicId, acks: [[0, 5, ACCEPT]] }],
    {
      maxRecords: 1,
    },
  )
  await a.fetch(
    'invalid, and gets nothing [INVALID_REQUEST]',
    [{ topicId, acks: [[5, 3, ACCEPT]] }],
    SHORT_WAIT,
  )
  await a.fetch(
    'an unknown partition [UNKNOWN_TOPIC_OR_PARTITION]',
    [{ topicId, partition: 4, acks: [[0, 0, ACCEPT]] }],
    SHORT_WAIT,
  )
  await a.fetch('forgets and accepts', [{ topicId, acks: [[7, 7, ACCEPT]] }], {
    forgottenTopicsData: [{ topicId, partitions: [0] }],
    ...SHORT_WAIT,
  })
  a.epoch = FINAL_EPOCH
  await a.fetch('the final fetch', [{ topicId, acks: [[6, 6, ACCEPT]] }])
  a.epoch = 0
  const b = new ShareSessionMember(t, 'piggybacked', 'b')
  await b.fetch('the records of the forgotten partition stay acquired', [{ topicId }], SHORT_WAIT)
}

/** Released records are redelivered until they reach the delivery limit. */
async function deliveries(t: Session): Promise<void> {
  for (const limit of [2, 5, 10]) {
    const groupId = `deliveries-${limit}`
    await configureGroup(t, groupId, { 'share.delivery.count.limit': `${limit}` })
    const topicId = await createShareTopic(t, groupId)
    await initializeShareState(t, groupId, topicId)
    await awaitShareLoaded(t, groupId, topicId, 1)
    await produceTo(t, groupId, batchOf(Array.from({ length: 8 }, (_, at) => `${at}`)))
    const a = new ShareSessionMember(t, groupId, 'a')
    for (let round = 1; round <= 40; round++) {
      const requested = round === 1 ? [{ topicId }] : []
      const { responses } = await a.fetch(`limit ${limit}, fetch ${round}`, requested, {
        maxWaitMs: 300,
      })
      const acquired = responses[0]?.partitions[0]?.acquiredRecords ?? []
      if (acquired.length === 0) break
      const acks = acquired.map(({ firstOffset, lastOffset }: Record<string, number>) => [
        firstOffset,
        lastOffset,
        RELEASE,
      ])
      await a.acknowledge(`limit ${limit}, release ${round}`, [{ topicId, acks }])
    }
  }
}

/** Expiry of acquisition locks. */
async function locks(t: Session): Promise<void> {
  await configureGroup(t, 'locks', { 'share.record.lock.duration.ms': '1000' })
  const topicId = await createSharePartition(t, 'locks', 2)
  const a = new ShareSessionMember(t, 'locks', 'a')
  const b = new ShareSessionMember(t, 'locks', 'b')
  await a.fetch('all', [{ topicId }])
  await b.fetch('records whose locks expired', [{ topicId }])
  await a.acknowledge('too late [INVALID_RECORD_STATE]', [{ topicId, acks: [[0, 2, ACCEPT]] }])
  await b.acknowledge('in time [NONE]', [{ topicId, acks: [[0, 5, ACCEPT]] }])
}

/** Lock renewal, also in a group that disables it. */
async function renewals(t: Session): Promise<void> {
  const topicId = await createSharePartition(t, 'renewals', 2)
  const a = new ShareSessionMember(t, 'renewals', 'a')
  await a.fetch('all', [{ topicId }])
  const renewAck = { isRenewAck: true }
  await a.acknowledge('renews a batch', [{ topicId, acks: [[0, 2, RENEW]] }], renewAck)
  await a.acknowledge('renews one', [{ topicId, acks: [[1, 1, RENEW]] }], renewAck)
  const mixed = [{ topicId, acks: [[0, 2, RENEW, ACCEPT, RENEW]] }]
  await a.acknowledge('renews and accepts', mixed, renewAck)
  await a.acknowledge('renews an accepted record [INVALID_RECORD_STATE]', mixed, renewAck)
  await a.fetch('renews with a fetch', [{ topicId, acks: [[3, 5, RENEW]] }], RENEWAL)
  await a.fetch('isRenewAck without acknowledgements', [], RENEWAL)
  await a.fetch('isRenewAck with an accept', [{ topicId, acks: [[3, 3, ACCEPT]] }], RENEWAL)
  await a.fetch(
    'renews without isRenewAck [INVALID_REQUEST]',
    [{ topicId, acks: [[4, 4, RENEW]] }],
    SHORT_WAIT,
  )
  for (const field of ['maxWaitMs', 'minBytes', 'maxBytes', 'maxRecords']) {
    const more = { ...RENEWAL, [field]: 1 }
    await a.fetch(
      `renews with ${field} [INVALID_REQUEST]`,
      [{ topicId, acks: [[4, 4, RENEW]] }],
      more,
    )
  }
  await configureGroup(t, 'renewals', { 'share.renew.acknowledge.enable': 'false' })
  await a.acknowledge(
    'renewal disabled [INVALID_RECORD_STATE]',
    [{ topicId, acks: [[4, 4, RENEW]] }],
    renewAck,
  )
  await a.acknowledge(
    'renewal disabled, with an accept [INVALID_RECORD_STATE]',
    [{ topicId, acks: [[4, 5, ACCEPT, RENEW]] }],
    renewAck,
  )
  await a.acknowledge('accepts the records that it still holds [NONE]', [
    { topicId, acks: [[4, 5, ACCEPT]] },
  ])
}

/** Closing a session or its connection releases the acquired records. */
async function closedSessions(t: Session): Promise<void> {
  const topicId = await createSharePartition(t, 'ends', 3)
  const a = new ShareSessionMember(t, 'ends', 'a')
  const b = new ShareSessionMember(t, 'ends', 'b')
  await a.fetch('all', [{ topicId }])
  await a.leave('accepts some', [{ topicId, acks: [[0, 3, ACCEPT]] }])
  await b.fetch('records released when a closed its session', [{ topicId }], REDELIVERY_WAIT)
  await b.leave('sends an empty request')
  await a.fetch('records released when b closed its session', [{ topicId }], REDELIVERY_WAIT)
  await b.fetch('joins', [{ topicId }], SHORT_WAIT)
  t.connection('ends a').close()
  await b.fetch('records released when a disconnected', [], REDELIVERY_WAIT)
}
