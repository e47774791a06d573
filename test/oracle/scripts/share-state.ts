import { ApiKey } from '../../../src/protocol/api-keys.js'
import { createTopic } from '../../support/requests/fixtures.js'
import type { Body, Session } from '../../support/requests/session.js'
import { type Script, topicName, versionsOf } from '../script.js'

const SHARE = 2
const NOWHERE = 'AAAAAAAAAAAAAAAAAAAAAA'
const UPDATES_PER_SNAPSHOT = 3

/** How far share groups are in partitions, as brokers ask the share coordinator. */
export const shareState: Script = {
  name: 'share-state',
  config: {
    'share.coordinator.state.topic.num.partitions': '3',
    'share.coordinator.snapshot.update.records.per.snapshot': `${UPDATES_PER_SNAPSHOT}`,
  },
  async run(t) {
    const topicId = await createTopic(t, 'read', 20)
    await notThereYet(t, topicId)
    await find(t, topicId)
    await prepareShares(t, topicId)
    for (const version of versionsOf(ApiKey.WriteShareGroupState)) {
      const id = await createTopic(t, topicName('shared', version), 3)
      const share = new Share(t, `group-${version}`, id, version)
      await lifeOf(share)
      await epochs(new Share(t, `epochs-${version}`, id, version))
      await batches(new Share(t, `batches-${version}`, id, version))
      await invalid(new Share(t, `invalid-${version}`, id, version))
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

/** One partition of a group, whose requests are told. */
class Share {
  constructor(
    readonly t: Session,
    readonly groupId: string,
    readonly topicId: string,
    readonly version = 1,
    readonly partition = 0,
  ) {}

  at(partition: number): Share {
    return new Share(this.t, this.groupId, this.topicId, this.version, partition)
  }

  initialize(label: string, stateEpoch = 0, startOffset = -1): Promise<Body> {
    return this.#ask(label, ApiKey.InitializeShareGroupState, 0, { stateEpoch, startOffset })
  }

  read(label: string, leaderEpoch = 0): Promise<Body> {
    return this.#ask(label, ApiKey.ReadShareGroupState, 0, { leaderEpoch })
  }

  write(label: string, stateBatches: readonly Batch[], more: object = {}): Promise<Body> {
    const count = this.version === 0 ? {} : { deliveryCompleteCount: 2 }
    return this.#ask(label, ApiKey.WriteShareGroupState, this.version, {
      stateEpoch: 0,
      leaderEpoch: 0,
      startOffset: -1,
      ...count,
      stateBatches,
      ...more,
    })
  }

  remove(label: string): Promise<Body> {
    return this.#ask(label, ApiKey.DeleteShareGroupState, 0, {})
  }

  summary(label: string): Promise<Body> {
    const api = ApiKey.ReadShareGroupStateSummary
    return this.#ask(label, api, this.version, { leaderEpoch: 0 })
  }

  #ask(label: string, api: number, version: number, more: object): Promise<Body> {
    const { t, groupId, topicId, partition } = this
    const body = { groupId, topics: [{ topicId, partitions: [{ partition, ...more }] }] }
    return t.request(`${groupId}, ${label}`, api, version, body)
  }
}

async function notThereYet(t: Session, topicId: string): Promise<void> {
  const early = new Share(t, 'early', topicId)
  await early.initialize('before the topic')
  await early.read('before the topic')
  await early.write('before the topic', [])
  await early.remove('before the topic')
  await early.summary('before the topic')
}

async function find(t: Session, topicId: string): Promise<void> {
  const keys = [`g:${topicId}:0`, `a:b:${topicId}:0`, `g:${topicId}:007`, `g:${topicId}:-1`]
  const wrong = ['', 'g', 'g:0', `g:${topicId}`, `:${topicId}:0`, ` :${topicId}:0`, 'g:t:0']
  const odd = [`g:${topicId}:x`, `g:${topicId}:0:`, `g:${topicId}:2147483648`, `g:${NOWHERE}:0`]
  for (const version of versionsOf(ApiKey.FindCoordinator).slice(1)) {
    for (const key of version < 4 ? [keys[0]!, 'g'] : []) {
      await t.request('share', ApiKey.FindCoordinator, version, { key, keyType: SHARE })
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

async function lifeOf(share: Share): Promise<void> {
  await share.summary('not begun')
  await share.read('not begun')
  await share.write('not begun', [batch(0, 1, 2)])
  await share.remove('not begun')
  await share.initialize('begins')
  await share.summary('begun')
  await share.read('begun')
  await share.write('acknowledges', [batch(0, 4, 2), batch(5, 5, 0)], { startOffset: 0 })
  await share.read('sees it')
  await share.summary('sees it')
  for (let offset = 6; offset < 6 + 2 * UPDATES_PER_SNAPSHOT; offset++) {
    await share.write(`archives ${offset}`, [batch(offset, offset, 4, 5)], { startOffset: 5 })
    await share.summary(`after ${offset}`)
  }
  await share.read('sees all')
  await share.initialize('begins anew', 1, 100)
  await share.read('begun anew')
  await share.summary('begun anew')
  await share.remove('ends')
  await share.remove('ends again')
  await share.read('ended')
  await share.summary('ended')
  await share.initialize('is back', 0, 7)
  await share.read('is back')
}

async function epochs(share: Share): Promise<void> {
  await share.initialize('begins', 3)
  await share.read('a leader', 5)
  await share.summary('a leader')
  await share.read('an earlier leader', 4)
  await share.read('of no epoch', -1)
  await share.write('an earlier leader', [], { stateEpoch: 3, leaderEpoch: 4 })
  await share.write('a later leader', [batch(0, 0, 2)], { stateEpoch: 3, leaderEpoch: 9 })
  await share.read('the same leader', 5)
  await share.write('an earlier state', [], { stateEpoch: 2, leaderEpoch: 5 })
  await share.write('both earlier', [], { stateEpoch: 2, leaderEpoch: 4 })
  await share.write('a later state', [batch(1, 1, 2)], { stateEpoch: 4, leaderEpoch: 5 })
  await share.write('of no epochs', [batch(2, 2, 2)], { stateEpoch: -1, leaderEpoch: -1 })
  await share.read('the next leader', 6)
  await share.initialize('earlier', 2)
  await share.initialize('the same', 3, 5)
  await share.summary('the same')
  await share.read('an earlier leader after that', 5)
  await share.write('the leader after that', [], { stateEpoch: 3, leaderEpoch: 6 })
  await share.summary('written')
  await share.initialize('of no epoch', -1, 6)
  await share.read('of no epoch', 6)
  await share.write('an earlier state after that', [], { stateEpoch: 2, leaderEpoch: 6 })
}

async function batches(share: Share): Promise<void> {
  const cases: [string, Batch[]][] = [
    ['overlaps', [batch(0, 9, 0, 1), batch(5, 14, 2, 1), batch(3, 4, 0, 2)]],
    ['is lower', [batch(0, 20, 0, 1)]],
    ['is within', [batch(16, 17, 2, 1)]],
    ['touches', [batch(18, 18, 2, 1), batch(21, 30, 0, 1)]],
    ['comes twice', [batch(40, 41, 2, 3), batch(40, 41, 2, 3), batch(40, 41, 0, 3)]],
    ['is not in order', [batch(60, 61, 2), batch(50, 55, 0), batch(52, 60, 0)]],
    ['leaves two that touch', [batch(70, 74, 0, 2), batch(75, 80, 0, 1), batch(75, 82, 0, 2)]],
  ]
  await share.initialize('begins', 0, 0)
  for (const [label, stateBatches] of cases) {
    await share.write(label, stateBatches)
    await share.read(label)
  }
  await share.write('moves on', [], { startOffset: 53 })
  await share.read('moves on')
  await share.write('moves on with more', [batch(50, 72, 4, 9)], { startOffset: 71 })
  await share.read('moves on with more')
  await share.write('goes back', [], { startOffset: 1 })
  await share.read('goes back')
}

async function invalid(share: Share): Promise<void> {
  for (const [label, wrong] of [
    ['a negative partition', share.at(-1)],
    ['a partition that is not there', share.at(3)],
    ['no topic', new Share(share.t, share.groupId, NOWHERE, share.version)],
    ['no group', new Share(share.t, '', share.topicId, share.version)],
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
      const asked = Object.entries(topics).map(([id, partitions]) => ({
        topicId: id,
        partitions: partitions.map((partition) => ({ partition, ...more })),
      }))
      return t.request(label, api, version, { groupId: 'several', topics: asked }, options)
    }
    await request('several partitions', { [topicId]: [19, 1, 18, 0, 17, 2] })
    await request('more partitions', { [topicId]: Array.from({ length: 20 }, (_, at) => 19 - at) })
    await request('a partition twice', { [topicId]: [1, 0, 1] })
    await request('several topics', { [topicId]: [1, 0], [other]: [1, 5, 0] }, { unordered: true })
    await request('no partitions', { [topicId]: [] })
    await request('some without partitions', { [topicId]: [], [other]: [0] })
    await request('nothing', {})
  }
}

async function deletedTopic(t: Session): Promise<void> {
  const topicId = await createTopic(t, 'deleted', 1)
  const share = new Share(t, 'deleted', topicId)
  await share.initialize('begins', 4)
  await t.requestUnrecorded(ApiKey.DeleteTopics, 6, {
    topics: [{ name: 'deleted', topicId: NOWHERE }],
    timeoutMs: 10_000,
  })
  const body = { groupId: 'deleted', topics: [{ topicId, partitions: [{ partition: 0 }] }] }
  await t.requestUnrecorded(ApiKey.ReadShareGroupStateSummary, 0, body, {
    until: ({ results }) => results[0].partitions[0].errorCode !== 0,
  })
  await share.initialize('deleted', 4)
  await share.remove('deleted')
  await share.summary('deleted')
}
