import { RecordState } from '../../../broker/share/run-list.js'
import { RESTORE_CLIENT_ID } from '../../../controller/channel.js'
import { pause } from '../../../env/time/clock.js'
import { ErrorCode, KafkaError } from '../../../protocol/errors.js'
import type { Admin } from '../../admin/admin.js'
import { describeGroup } from '../../admin/inspect/groups.js'
import type { GroupDescription, GroupMemberView } from '../../admin/views.js'
import type { LocalBrokers } from '../../diagnostics/local-broker.js'
import type { ServerFaults } from '../nodes/server-faults.js'
import { loadPartitions } from '../seed/partition-copy.js'
import { shareGroupsWarning } from '../seed/share-groups-warning.js'
import { resourceConfigs } from './capture.js'
import { shiftOffsets } from './shift-offsets.js'
import type { BrokerSnapshot, ShareGroupSnapshot, TopicSnapshot } from './snapshot.js'

const MAX_REBALANCE_WAIT_MS = 10_000
const REBALANCE_POLL_MS = 5

/** The existing topics, groups and transactions that a restore replaces. */
export interface RestoreScope {
  topics(): readonly string[]
  groups(): Promise<readonly string[]>
  /** Returns the transactional ids of open transactions. */
  openTransactions(): Promise<readonly string[]>
  /** Reports the removal of a group's members. */
  removed(group: GroupDescription): void
  /** Reports new topics before they receive their records. */
  created(topics: readonly TopicSnapshot[]): void
}

/**
 * Restores a snapshot by rolling forward: topics are recreated with new ids, groups lose their members and
 * are recreated, and open transactions are aborted and their producers fenced. The metadata log and the
 * coordinator logs only grow.
 */
export class SnapshotRestorer {
  constructor(
    private readonly running: LocalBrokers,
    private readonly admin: Admin,
    private readonly faults: ServerFaults,
    private readonly scope: RestoreScope,
  ) {}

  /** Must be called while no client request is in flight. */
  async restore(snapshot: BrokerSnapshot): Promise<void> {
    await this.#abortTransactions()
    await this.#deleteGroups(await this.scope.groups())
    await this.admin.deleteTopics(this.scope.topics())
    await this.#setConfigs(snapshot)
    await this.#createTopics(snapshot.topics)
    await this.#load(snapshot)
  }

  /**
   * Like {@link restore}, but keeps topics, configs and groups with members, so that consumers continue
   * without a rebalance. Deletes the records, and appends those of the snapshot at new offsets.
   */
  async restoreRecords(snapshot: BrokerSnapshot): Promise<void> {
    await this.#abortTransactions()
    const active = new Set<string>()
    const groupIds = await this.scope.groups()
    for (const groupId of groupIds) {
      // A group whose first member is still joining has no members, but cannot be deleted.
      const { state } = await describeGroup(this.running, groupId)
      if (state !== 'Empty' && state !== 'Dead') active.add(groupId)
    }
    await this.#deleteGroups(groupIds.filter((groupId) => !active.has(groupId)))
    const existing = new Set(this.scope.topics())
    await this.#createTopics(snapshot.topics.filter(({ name }) => !existing.has(name)))
    const { topicsByName } = this.running.services.metadata
    const endOffsets = this.scope.topics().map((name) => {
      const { size: length } = topicsByName.get(name)!.partitions
      const ends = Array.from(
        { length },
        (_, i) => this.running.partition(name, i).log.logEndOffset,
      )
      return [name, ends] as const
    })
    await this.#load(shiftOffsets(snapshot, new Map(endOffsets), active))
  }

  async #abortTransactions(): Promise<void> {
    await this.running.waitForGroupsLoaded()
    for (const transactionalId of await this.scope.openTransactions()) {
      await this.faults.fenceProducer(transactionalId)
    }
  }

  async #createTopics(topics: readonly TopicSnapshot[]): Promise<void> {
    await this.admin.createTopics(
      topics.map(({ name, partitionCount, configs }) => ({
        name,
        partitions: partitionCount,
        configs,
      })),
      this.running.client.withClientId(RESTORE_CLIENT_ID),
    )
    this.scope.created(topics)
  }

  /** Writes the snapshot's records and offsets to existing topics. */
  async #load(snapshot: BrokerSnapshot): Promise<void> {
    const copies = snapshot.topics.flatMap(({ name: topic, partitions }) =>
      partitions.map((each) => ({ ...each, topic, slices: copiesOf(each.slices) })),
    )
    await loadPartitions(this.running, copies)
    for (const { groupId, offsets } of snapshot.groups) {
      const commits = offsets.map(({ topic, partition, offset, metadata }) => {
        return { topic, partition, offset: BigInt(offset), metadata: metadata ?? '' }
      })
      await this.admin.commitOffsets(groupId, commits)
    }
    await this.#restoreShareGroups(snapshot.shareGroups)
  }

  async #restoreShareGroups(groups: readonly ShareGroupSnapshot[]): Promise<void> {
    const { metadata, logger } = this.running.services
    const groupIds = groups.map(({ groupId }) => groupId)
    const skipped = shareGroupsWarning(groupIds, metadata.features)
    if (skipped !== undefined) {
      logger.warn({ snapshot: true }, skipped)
      return
    }
    for (const group of groups) await this.#restoreShares(group)
  }

  async #restoreShares({ groupId, partitions }: ShareGroupSnapshot): Promise<void> {
    const starts = partitions.map(({ topic, partition, startOffset }) => {
      return { topic, partition, offset: BigInt(startOffset) }
    })
    await this.admin.setShareOffsets(groupId, starts)
    const { metadata, sharePersister } = this.running.services
    const delivered = partitions.filter(({ batches }) => batches.length > 0)
    const states = delivered.map(({ topic, partition, startOffset, batches }) => {
      const complete = batches.filter((each) => each.deliveryState !== RecordState.AVAILABLE)
      const deliveryCompleteCount = complete.reduce(
        (sum, { firstOffset, lastOffset }) => sum + lastOffset - firstOffset + 1,
        0,
      )
      const { id: topicId, partitions: images } = metadata.topicsByName.get(topic)!
      const { leaderEpoch } = images.get(partition)!
      const state = { startOffset, deliveryCompleteCount, stateBatches: batches }
      return { topicId, partition, leaderEpoch, ...state }
    })
    const ids = states.map(({ topicId, partition }) => ({ topicId, partition }))
    const summaries = await sharePersister.readSummary(groupId, ids)
    const writes = states.map((state, i) => ({ ...state, stateEpoch: summaries[i]!.stateEpoch }))
    for (const { errorCode, errorMessage } of await sharePersister.write(groupId, writes)) {
      if (errorCode === ErrorCode.NONE) continue
      throw new KafkaError(errorCode, `share group ${groupId}: ${errorMessage}`)
    }
  }

  async #deleteGroups(groupIds: readonly string[]): Promise<void> {
    const active: string[] = []
    for (const groupId of groupIds) {
      const description = await describeGroup(this.running, groupId)
      const members = [...description.members, ...this.#pendingMembers(groupId)]
      await this.admin.removeMembers({ ...description, members })
      this.scope.removed(description)
      if (description.state !== 'Empty' || members.length > 0) active.push(groupId)
    }
    for (const groupId of active) await this.#waitForRebalance(groupId)
    await this.admin.deleteGroups(groupIds)
    for (const { shares } of this.running.each) {
      for (const groupId of groupIds) shares.evictGroup(groupId)
    }
  }

  /** As in Kafka, a group's first rebalance lasts until its initial delay ends, even without members. */
  async #waitForRebalance(groupId: string): Promise<void> {
    for (let waitedMs = 0; waitedMs < MAX_REBALANCE_WAIT_MS; waitedMs += REBALANCE_POLL_MS) {
      const { state } = await describeGroup(this.running, groupId)
      if (state !== 'PreparingRebalance') return
      await pause(this.running.services.clocks.pacing, REBALANCE_POLL_MS)
    }
  }

  /** DescribeGroups omits these members, but they keep a rebalancing group from becoming empty. */
  #pendingMembers(groupId: string): readonly GroupMemberView[] {
    const unknown = {
      instanceId: null,
      clientId: '',
      clientHost: '',
      subscription: [],
      assignment: [],
    }
    return this.running.each
      .flatMap(({ groups }) => [...groups.partitions.loaded()])
      .flatMap(({ machine }) => [...(machine.groups.get(groupId)?.pendingJoins ?? [])])
      .map((memberId) => ({ ...unknown, memberId }))
  }

  async #setConfigs({ configs: wanted }: BrokerSnapshot): Promise<void> {
    for (const { type, name, configs } of resourceConfigs(this.running.services.metadata)) {
      const kept = wanted.find((each) => each.type === type && each.name === name)?.configs
      const remove = [...configs.keys()].filter((key) => kept?.has(key) !== true)
      await this.admin.changeConfigs(type, name, new Map(), remove)
    }
    for (const { type, name, configs } of wanted) {
      const current = this.running.services.metadata.configs(type, name)
      const changed = [...configs].filter(([key, value]) => current.get(key) !== value)
      await this.admin.changeConfigs(type, name, new Map(changed))
    }
  }
}

/** The log changes the batches that it receives, and a snapshot can be restored again. */
function* copiesOf(slices: readonly Buffer[]): Generator<Buffer> {
  for (const slice of slices) yield Buffer.from(slice)
}
