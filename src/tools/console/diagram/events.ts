import { partitionName } from '../../../protocol/topic-partition.ts'
import { listed } from '../../../util/format.ts'
import {
  anchorOf,
  compactedOffsets,
  type DiagramEvent,
  type DiagramGroup,
  type DiagramNode,
  type DiagramPartition,
  describeLostQuorum,
  leaderOf,
} from './model.ts'
import { RecentMap } from './recent-map.ts'

const MAX_EVENTS = 200
const MAX_LISTED = 40
/** Maximum number of nodes, partitions or groups whose previous state is retained. */
const MAX_SUBJECTS = 500

/** A change replaces the earlier one of its series, so that steady progress does not bury rare events. */
type Change = readonly [tone: DiagramEvent['tone'], text: string, series?: string]

interface Scope {
  readonly topic?: string
  readonly groupId?: string
}

/** Describes the differences between successive observations of the cluster. */
export class EventLog {
  readonly #events = new RecentMap<string | number, DiagramEvent & Scope>(MAX_EVENTS)
  readonly #nodes = new RecentMap<string, DiagramNode>(MAX_SUBJECTS)
  readonly #partitions = new RecentMap<string, DiagramPartition>(MAX_SUBJECTS)
  readonly #groups = new RecentMap<string, DiagramGroup>(MAX_SUBJECTS)
  readonly #gaps = new RecentMap<string, readonly number[]>(MAX_SUBJECTS)
  /** The groups that did not exist when a request for them arrived. All their members are new. */
  readonly #absent = new RecentMap<string, true>(MAX_SUBJECTS)
  /** The topics with which each group was last drawn. Its events outlast the group and its coordinator. */
  readonly #drawnWith = new RecentMap<string, readonly string[]>(MAX_SUBJECTS)
  #lastId = 0
  #hasMajority = true
  private readonly nowMs: () => number

  constructor(nowMs: () => number) {
    this.nowMs = nowMs
  }

  add(changes: Iterable<Change>, scope: Scope = {}): void {
    for (const [tone, text, series] of changes) {
      // Replacing the newest event leaves no gap in the numbers.
      const isNewest = series !== undefined && this.#events.get(series)?.id === this.#lastId
      const id = isNewest ? this.#lastId : ++this.#lastId
      this.#events.set(series ?? id, { id, atMs: this.nowMs(), tone, text, ...scope })
    }
  }

  observe(
    nodes: readonly DiagramNode[],
    partitions: readonly DiagramPartition[],
    groups: readonly DiagramGroup[],
  ): void {
    for (const node of nodes) {
      const before = swap(this.#nodes, anchorOf(node.role, node.nodeId), node)
      if (before || node.state === 'starting')
        this.add(nodeChanges(before ?? { ...node, state: 'stopped' }, node))
    }
    const lostQuorum = describeLostQuorum(nodes)
    if (lostQuorum && this.#hasMajority) this.add([['bad', lostQuorum]])
    if (!lostQuorum && !this.#hasMajority)
      this.add([['good', 'A majority of the controllers is reachable again.']])
    this.#hasMajority = !lostQuorum
    for (const each of partitions) {
      const before = swap(this.#partitions, `${each.topicId}/${partitionName(each)}`, each)
      if (before) this.add(partitionChanges(before, each), { topic: each.topic })
    }
    for (const group of groups) {
      const { groupId } = group
      const empty = this.#absent.delete(groupId)
        ? { ...group, state: 'Empty', generation: 0, members: [] }
        : undefined
      this.add(groupChanges(swap(this.#groups, groupId, group) ?? empty, group), { groupId })
    }
  }

  /** Reports the offsets that compaction has removed from the leaders' described records. */
  observeRecords(partitions: readonly DiagramPartition[]): void {
    for (const each of partitions) {
      const leader = leaderOf(each)
      if (leader?.records === undefined) continue
      const name = partitionName(each)
      const gaps = compactedOffsets(leader)
      const before = swap(this.#gaps, `${each.topicId}/${name}/${leader.nodeId}`, gaps)
      const removed = without(gaps, before ?? gaps).map(String)
      if (removed.length === 0) continue
      const text = `${name}: compaction removed ${removed.length > 1 ? 'offsets' : 'offset'} ${listed(removed)}.`
      this.add([['plain', text]], { topic: each.topic })
    }
  }

  noteAbsent(groupId: string): void {
    this.#absent.set(groupId, true)
  }

  /** Discards the previous state of a topic that is no longer observed. */
  evict(topic: string): void {
    for (const [key, each] of this.#partitions)
      if (each.topic === topic) this.#partitions.delete(key)
  }

  /** Lists the events of the nodes and of the given topics and of the groups drawn with them, newest first. */
  list(topics: readonly string[], groups: readonly DiagramGroup[]): DiagramEvent[] {
    for (const { groupId } of groups) this.#drawnWith.set(groupId, topics)
    return [...this.#events.values()]
      .filter(({ topic }) => topic === undefined || topics.includes(topic))
      .filter(
        ({ groupId }) =>
          groupId === undefined ||
          this.#drawnWith.get(groupId)?.some((topic) => topics.includes(topic)),
      )
      .slice(-MAX_LISTED)
      .reverse()
  }
}

function swap<T>(map: Map<string, T>, key: string, value: T): T | undefined {
  const before = map.get(key)
  map.set(key, value)
  return before
}

const NODE_STATES: Readonly<Record<DiagramNode['state'], string>> = {
  starting: 'was started',
  running: 'is online',
  isolated: 'is isolated from the other nodes',
  paused: 'is paused',
  stopped: 'was stopped',
  killed: 'was killed',
  failed: 'failed',
  remote: 'runs in another process',
}

function* nodeChanges(before: DiagramNode, node: DiagramNode): Generator<Change> {
  const { nodeId, state, isFenced, quorum } = node
  const name = `${node.role === 'broker' ? 'Broker' : 'Controller'} ${nodeId}`
  // A start completes only after the broker is unfenced, which is its last event.
  if (state !== before.state && !(before.state === 'starting' && state === 'running'))
    yield [
      state === 'running' || state === 'starting' ? 'good' : 'bad',
      `${name} ${NODE_STATES[state]}.`,
    ]
  if (isFenced === true && before.isFenced === false)
    yield ['warn', `The controller fenced broker ${nodeId}: it cannot lead partitions.`]
  if (isFenced === false && before.isFenced === true)
    yield ['good', `The controller unfenced broker ${nodeId}.`]
  if (quorum === undefined) return
  const { epoch, votedFor } = quorum
  const isSameEpoch = epoch === before.quorum?.epoch
  const isNewVote =
    before.quorum !== undefined && !(isSameEpoch && votedFor === before.quorum.votedFor)
  if (isNewVote && votedFor !== undefined && votedFor !== nodeId)
    yield ['plain', `${name} voted for ${votedFor} in epoch ${epoch}.`]
  if (isSameEpoch && quorum.name === before.quorum?.name) return
  const changes: Readonly<Record<string, Change>> = {
    prospective: [
      'warn',
      `${name} has no contact with a leader and requests pre-votes.`,
      `${name}/${epoch}`,
    ],
    candidate: ['warn', `${name} is a candidate in epoch ${epoch} and requests votes.`],
    leader: ['good', `${name} won the election for epoch ${epoch} and is the active controller.`],
    resigned: ['warn', `${name} resigned as the leader of epoch ${epoch}.`],
  }
  if (quorum.name in changes) yield changes[quorum.name]!
}

const without = (ids: readonly number[], others: readonly number[]): number[] =>
  ids.filter((id) => !others.includes(id))

function* partitionChanges(before: DiagramPartition, now: DiagramPartition): Generator<Change> {
  const name = partitionName(now)
  const { leader, leaderEpoch, isr, minIsr = 0 } = now
  const [left, joined] = [without(before.isr, isr), without(isr, before.isr)]
  const [had, has] = [before, now].map(({ replicas }) => replicas.map(({ nodeId }) => nodeId))
  const [added, removed] = [without(has!, had!), without(had!, has!)]
  const brokers = (ids: readonly number[]) =>
    `${ids.length > 1 ? 'brokers' : 'broker'} ${listed(ids.map(String))}`
  if (added.length > 0) yield ['plain', `${name}: a reassignment added ${brokers(added)}.`]
  if (left.length > 0) {
    const change = joined.length > 0 ? `changed, ${brokers(joined)} joined it and` : 'shrank,'
    const effect = isr.length < minIsr ? ' It is below the minimum, so acks=all fails.' : ''
    yield ['warn', `${name}: the ISR ${change} ${brokers(left)} left it.${effect}`]
  } else if (joined.length > 0)
    yield ['good', `${name}: the ISR expanded, ${brokers(joined)} joined it.`]
  if (leader !== before.leader) {
    yield leader < 0
      ? ['bad', `${name} has no leader and is offline.`]
      : ['good', `${name}: broker ${leader} was elected leader in epoch ${leaderEpoch}.`]
  }
  if (removed.length > 0) yield ['plain', `${name}: a reassignment removed ${brokers(removed)}.`]
  const from = before.replicas.find(({ nodeId }) => nodeId === leader)?.offsets
  const to = leaderOf(now)?.offsets
  if (from === undefined || to === undefined) return
  if (to.highWatermark > from.highWatermark)
    yield ['plain', `${name}: the high watermark advanced to ${to.highWatermark}.`, name]
  if (to.logStartOffset > from.logStartOffset)
    yield [
      'warn',
      `${name}: the records before offset ${to.logStartOffset} were deleted.`,
      `${name}/start`,
    ]
}

function* groupChanges(before: DiagramGroup | undefined, group: DiagramGroup): Generator<Change> {
  const { groupId, state, generation, coordinator } = group
  // A group that is settled when first observed may have been so for a long time.
  if (before === undefined && (state === 'Stable' || state === 'Empty')) return
  if (before !== undefined) {
    if (coordinator !== undefined && coordinator !== before.coordinator)
      yield ['warn', `Broker ${coordinator} is now the coordinator of group ${groupId}.`]
    const [left, joined] = [onlyIn(before, group), onlyIn(group, before)]
    if (left.length > 0) yield ['warn', `Group ${groupId} lost ${listed(left)}.`]
    if (joined.length > 0) yield ['plain', `${listed(joined)} joined group ${groupId}.`]
    if (state === before.state && generation === before.generation) return
  }
  const round =
    generation === undefined
      ? ''
      : ` in ${group.type === 'classic' ? 'generation' : 'epoch'} ${generation}`
  const changes: Readonly<Record<string, Change>> = {
    PreparingRebalance: [
      'warn',
      `Group ${groupId} is rebalancing: every member must send JoinGroup.`,
    ],
    CompletingRebalance: [
      'warn',
      `Group ${groupId} has its members${round}; the group leader assigns the partitions.`,
    ],
    Assigning: ['warn', `Group ${groupId} needs a new assignment${round}.`],
    Reconciling: [
      'warn',
      `Group ${groupId} is reconciling${round}: members move to the new assignment.`,
    ],
    Stable: ['good', `Group ${groupId} is stable${round}.`],
    Empty: ['plain', `Group ${groupId} is empty.`],
  }
  if (state in changes) yield changes[state]!
}

/** Names the members of `group` that `other` lacks. */
function onlyIn(group: DiagramGroup, other: DiagramGroup): string[] {
  const ids = new Set(other.members.map(({ memberId }) => memberId))
  return group.members
    .filter(({ memberId }) => !ids.has(memberId))
    .map((each) => each.clientId || each.memberId)
}
