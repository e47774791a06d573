import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { createTopic } from '../../support/requests/fixtures.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import { type Script, topicName, versionsOf } from '../support/script.ts'

const SHARE = 2
const ZERO_ID = 'AAAAAAAAAAAAAAAAAAAAAA'
const UPDATES_PER_SNAPSHOT = 3

/** The inter-broker APIs of the share coordinator, which stores the state of share partitions. */
export const shareState: Script = {
  name: 'share-state',
  config: {
    'share.coordinator.state.topic.num.partitions': '3',
    'share.coordinator.snapshot.update.records.per.snapshot': `${UPDATES_PER_SNAPSHOT}`,
  },
  async run(t) {
    const topicId = await createTopic(t, 'read', 20)
    await beforeStateTopic(t, topicId)
    await find(t, topicId)
    await prepareShares(t, topicId)
    for (const version of versionsOf(ApiKey.WriteShareGroupState)) {
      const id = await createTopic(t, topicName('shared', version), 3)
      const share = new ShareStateClient(t, `group-${version}`, id, version)
      await lifecycle(share)
      await epochs(new ShareStateClient(t, `epochs-${version}`, id, version))
      await batches(new ShareStateClient(t, `batches-${version}`, id, version))
      await invalid(new ShareStateClient(t, `invalid-${version}`, id, version))
    }
    await several(t, topicId)
    await deletedTopic(t)
  },
}

interface Batch {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryState: number
  readonly deliveryCount: number
}

function batch(
  firstOffset: number,
  lastOffset: number,
  deliveryState: number,
  deliveryCount = 1,
): Batch {
  return { firstOffset, lastOffset, deliveryState, deliveryCount }
}

/** Sends and records the state requests for one partition of a group. */
class ShareStateClient {
  readonly t: Session
  readonly groupId: string
  readonly topicId: string
  readonly version
  readonly partition

  constructor(t: Session, groupId: string, topicId: string, version = 1, partition = 0) {
    this.t = t
    this.groupId = groupId
    this.topicId = topicId
    this.version = version
    this.partition = partition
  }

  at(partition: number): ShareStateClient {
    return new ShareStateClient(this.t, this.groupId, this.topicId, this.version, partition)
  }

  initialize(label: string, stateEpoch = 0, startOffset = -1): Promise<Body> {
    return this.#send(label, ApiKey.InitializeShareGroupState, 0, { stateEpoch, startOffset })
  }

  read(label: string, leaderEpoch = 0): Promise<Body> {
    return this.#send(label, ApiKey.ReadShareGroupState, 0, { leaderEpoch })
  }

  write(label: string, stateBatches: readonly Batch[], more: object = {}): Promise<Body> {
    const count = this.version === 0 ? {} : { deliveryCompleteCount: 2 }
    return this.#send(label, ApiKey.WriteShareGroupState, this.version, {
      stateEpoch: 0,
      leaderEpoch: 0,
      startOffset: -1,
      ...count,
      stateBatches,
      ...more,
    })
  }

  remove(label: string): Promise<Body> {
    return this.#send(label, ApiKey.DeleteShareGroupState, 0, {})
  }

  summary(label: string): Promise<Body> {
    const api = ApiKey.ReadShareGroupStateSummary
    return this.#send(label, api, this.version, { leaderEpoch: 0 })
  }

  #send(label: string, api: number, version: number, more: object): Promise<Body> {
    const { t, groupId, topicId, partition } = this
    const body = { groupId, topics: [{ topicId, partitions: [{ partition, ...more }] }] }
    return t.request(`${groupId}, ${label}`, api, version, body)
  }
}

async function beforeStateTopic(t: Session, topicId: string): Promise<void> {
  const early = new ShareStateClient(t, 'early', topicId)
  await early.initialize('before the state topic exists [NOT_COORDINATOR]')
  await early.read('before the state topic exists [NOT_COORDINATOR]')
  await early.write('before the state topic exists [NOT_COORDINATOR]', [])
  await early.remove('before the state topic exists [NOT_COORDINATOR]')
  await early.summary('before the state topic exists [NOT_COORDINATOR]')
}

async function find(t: Session, topicId: string): Promise<void> {
  const keys = [`g:${topicId}:0`, `a:b:${topicId}:0`, `g:${topicId}:007`, `g:${topicId}:-1`]
  const wrong = ['', 'g', 'g:0', `g:${topicId}`, `:${topicId}:0`, ` :${topicId}:0`, 'g:t:0']
  const odd = [`g:${topicId}:x`, `g:${topicId}:0:`, `g:${topicId}:2147483648`, `g:${ZERO_ID}:0`]
  for (const version of versionsOf(ApiKey.FindCoordinator).slice(1)) {
    for (const key of version < 4 ? [keys[0]!, 'g'] : []) {
      await t.request('share [INVALID_REQUEST]', ApiKey.FindCoordinator, version, {
        key,
        keyType: SHARE,
      })
    }
    if (version < 4) continue
    const body = { keyType: SHARE, coordinatorKeys: [...keys, ...wrong, ...odd] }
    await t.request('share', ApiKey.FindCoordinator, version, body, {
      until: ({ coordinators }) => version < 6 || coordinators[0].errorCode === 0,
    })
  }
}

/** Waits until every partition of the coordinator's topic is loaded. */
async function prepareShares(t: Session, topicId: string): Promise<void> {
  const partitions = Array.from({ length: 20 }, (_, partition) => ({ partition, leaderEpoch: 0 }))
  const body = { groupId: 'any', topics: [{ topicId, partitions }] }
  await t.requestUnrecorded(ApiKey.ReadShareGroupStateSummary, 1, body, {
    until: ({ results }) =>
      results[0].partitions.every(({ errorCode }: { errorCode: number }) => errorCode === 0),
  })
}

async function lifecycle(share: ShareStateClient): Promise<void> {
  await share.summary('uninitialized')
  await share.read('uninitialized [INVALID_REQUEST]')
  await share.write('uninitialized [INVALID_REQUEST]', [batch(0, 1, 2)])
  await share.remove('uninitialized')
  await share.initialize('initial state')
  await share.summary('initialized')
  await share.read('initialized')
  await share.write('acknowledges', [batch(0, 4, 2), batch(5, 5, 0)], { startOffset: 0 })
  await share.read('after the write')
  await share.summary('after the write')
  for (let offset = 6; offset < 6 + 2 * UPDATES_PER_SNAPSHOT; offset++) {
    await share.write(`archives ${offset}`, [batch(offset, offset, 4, 5)], { startOffset: 5 })
    await share.summary(`after ${offset}`)
  }
  await share.read('after all writes')
  await share.initialize('starts again', 1, 100)
  await share.read('reinitialized')
  await share.summary('reinitialized')
  await share.remove('delete')
  await share.remove('deleted again')
  await share.read('after the deletion [INVALID_REQUEST]')
  await share.summary('after the deletion')
  await share.initialize('recreated', 0, 7)
  await share.read('recreated')
}

async function epochs(share: ShareStateClient): Promise<void> {
  await share.initialize('initial state', 3)
  await share.read('a leader', 5)
  await share.summary('a leader')
  await share.read('an earlier leader [FENCED_LEADER_EPOCH]', 4)
  await share.read('without an epoch [INVALID_REQUEST]', -1)
  await share.write('an earlier leader [FENCED_LEADER_EPOCH]', [], {
    stateEpoch: 3,
    leaderEpoch: 4,
  })
  await share.write('a later leader', [batch(0, 0, 2)], { stateEpoch: 3, leaderEpoch: 9 })
  await share.read('the same leader', 5)
  await share.write('an earlier state epoch [FENCED_STATE_EPOCH]', [], {
    stateEpoch: 2,
    leaderEpoch: 5,
  })
  await share.write('both epochs earlier [FENCED_LEADER_EPOCH]', [], {
    stateEpoch: 2,
    leaderEpoch: 4,
  })
  await share.write('a later state epoch', [batch(1, 1, 2)], { stateEpoch: 4, leaderEpoch: 5 })
  await share.write('without epochs [INVALID_REQUEST]', [batch(2, 2, 2)], {
    stateEpoch: -1,
    leaderEpoch: -1,
  })
  await share.read('the next leader', 6)
  await share.initialize('earlier [FENCED_STATE_EPOCH]', 2)
  await share.initialize('the same', 3, 5)
  await share.summary('the same')
  await share.read('an earlier leader after reinitialization [FENCED_LEADER_EPOCH]', 5)
  await share.write('the leader after reinitialization', [], { stateEpoch: 3, leaderEpoch: 6 })
  await share.summary('written')
  await share.initialize('without an epoch [INVALID_REQUEST]', -1, 6)
  await share.read('without an epoch', 6)
  await share.write('an earlier state epoch after reinitialization [FENCED_STATE_EPOCH]', [], {
    stateEpoch: 2,
    leaderEpoch: 6,
  })
}

async function batches(share: ShareStateClient): Promise<void> {
  const cases: [string, Batch[]][] = [
    ['overlaps', [batch(0, 9, 0, 1), batch(5, 14, 2, 1), batch(3, 4, 0, 2)]],
    ['a lower delivery state', [batch(0, 20, 0, 1)]],
    ['a contained batch', [batch(16, 17, 2, 1)]],
    ['adjacent batches', [batch(18, 18, 2, 1), batch(21, 30, 0, 1)]],
    ['duplicate batches', [batch(40, 41, 2, 3), batch(40, 41, 2, 3), batch(40, 41, 0, 3)]],
    ['unordered batches', [batch(60, 61, 2), batch(50, 55, 0), batch(52, 60, 0)]],
    [
      'adjacent batches after merging',
      [batch(70, 74, 0, 2), batch(75, 80, 0, 1), batch(75, 82, 0, 2)],
    ],
  ]
  await share.initialize('initial state', 0, 0)
  for (const [label, stateBatches] of cases) {
    await share.write(label, stateBatches)
    await share.read(label)
  }
  await share.write('a higher start offset', [], { startOffset: 53 })
  await share.read('a higher start offset')
  await share.write('a higher start offset and a batch', [batch(50, 72, 4, 9)], { startOffset: 71 })
  await share.read('a higher start offset and a batch')
  await share.write('a lower start offset', [], { startOffset: 1 })
  await share.read('a lower start offset')
}

async function invalid(share: ShareStateClient): Promise<void> {
  for (const [label, wrong] of [
    ['a negative partition [INVALID_REQUEST]', share.at(-1)],
    ['an unknown partition [ANY_ERROR]', share.at(3)],
    ['no topic [ANY_ERROR]', new ShareStateClient(share.t, share.groupId, ZERO_ID, share.version)],
    ['no group', new ShareStateClient(share.t, '', share.topicId, share.version)],
  ] as const) {
    await wrong.initialize(label)
    await wrong.read(label)
    await wrong.write(label, [])
    await wrong.remove(label)
    await wrong.summary(label)
  }
}

const APIS = [
  [ApiKey.InitializeShareGroupState, 0, { stateEpoch: 0, startOffset: 3 }],
  [ApiKey.ReadShareGroupState, 0, { leaderEpoch: 0 }],
  [
    ApiKey.WriteShareGroupState,
    1,
    { stateEpoch: 0, leaderEpoch: 0, startOffset: 4, stateBatches: [], deliveryCompleteCount: 0 },
  ],
  [ApiKey.ReadShareGroupStateSummary, 1, { leaderEpoch: 0 }],
  [ApiKey.DeleteShareGroupState, 0, {}],
] as const

async function several(t: Session, topicId: string): Promise<void> {
  const other = await createTopic(t, 'other', 2)
  for (const [api, version, more] of APIS) {
    const request = (label: string, topics: Record<string, number[]>, options = {}) => {
      const requested = Object.entries(topics).map(([id, partitions]) => ({
        topicId: id,
        partitions: partitions.map((partition) => ({ partition, ...more })),
      }))
      return t.request(label, api, version, { groupId: 'several', topics: requested }, options)
    }
    await request('several partitions', { [topicId]: [19, 1, 18, 0, 17, 2] })
    await request('more partitions', { [topicId]: Array.from({ length: 20 }, (_, at) => 19 - at) })
    await request('a partition twice', { [topicId]: [1, 0, 1] })
    await request('several topics', { [topicId]: [1, 0], [other]: [1, 5, 0] }, { unordered: true })
    await request('no partitions', { [topicId]: [] })
    await request('some without partitions', { [topicId]: [], [other]: [0] })
    await request('an empty request', {})
  }
}

async function deletedTopic(t: Session): Promise<void> {
  const topicId = await createTopic(t, 'deleted', 1)
  const share = new ShareStateClient(t, 'deleted', topicId)
  await share.initialize('initial state', 4)
  await t.requestUnrecorded(ApiKey.DeleteTopics, 6, {
    topics: [{ name: 'deleted', topicId: ZERO_ID }],
    timeoutMs: 10_000,
  })
  const body = { groupId: 'deleted', topics: [{ topicId, partitions: [{ partition: 0 }] }] }
  await t.requestUnrecorded(ApiKey.ReadShareGroupStateSummary, 0, body, {
    until: ({ results }) => results[0].partitions[0].errorCode !== 0,
  })
  await share.initialize('deleted [UNKNOWN_TOPIC_OR_PARTITION]', 4)
  await share.remove('deleted [UNKNOWN_TOPIC_OR_PARTITION]')
  await share.summary('deleted [UNKNOWN_TOPIC_OR_PARTITION]')
}
