// Removes the groups that an image replaces, and writes the offsets of its own.

import { RecordState } from '../../../broker/share/run-list.ts'
import { pause } from '../../../env/time/clock.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { Admin } from '../../admin/admin.ts'
import { describeGroup } from '../../admin/inspect/groups.ts'
import type { GroupDescription, GroupMemberView } from '../../admin/views.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { Image, ImageShareGroup } from '../image/image.ts'
import { shareGroupsWarning } from '../seed/share-groups-warning.ts'

const MAX_REBALANCE_WAIT_MS = 10_000
const REBALANCE_POLL_MS = 5

/** Returns the groups that have members, or whose first member is still joining. */
export async function activeGroups(
  running: LocalBrokers,
  groupIds: readonly string[],
): Promise<ReadonlySet<string>> {
  const active = new Set<string>()
  for (const groupId of groupIds) {
    const { state } = await describeGroup(running, groupId)
    if (state !== 'Empty' && state !== 'Dead') active.add(groupId)
  }
  return active
}

/** @param onRemoved receives each group whose members have been removed */
export async function deleteGroups(
  running: LocalBrokers,
  groupIds: readonly string[],
  onRemoved: (group: GroupDescription) => void,
): Promise<void> {
  const admin = new Admin(() => running)
  const active: string[] = []
  for (const groupId of groupIds) {
    const description = await describeGroup(running, groupId)
    const members = [...description.members, ...pendingMembers(running, groupId)]
    await admin.removeMembers({ ...description, members })
    onRemoved(description)
    if (description.state !== 'Empty' || members.length > 0) active.push(groupId)
  }
  for (const groupId of active) await waitForRebalance(running, groupId)
  await admin.deleteGroups(groupIds)
  for (const { shares } of running.each) {
    for (const groupId of groupIds) shares.evictGroup(groupId)
  }
}

/** As in Kafka, a group's first rebalance lasts until its initial delay ends, even without members. */
async function waitForRebalance(running: LocalBrokers, groupId: string): Promise<void> {
  for (let waitedMs = 0; waitedMs < MAX_REBALANCE_WAIT_MS; waitedMs += REBALANCE_POLL_MS) {
    const { state } = await describeGroup(running, groupId)
    if (state !== 'PreparingRebalance') return
    await pause(running.services.clocks.pacing, REBALANCE_POLL_MS)
  }
}

/** DescribeGroups omits these members, but they keep a rebalancing group from becoming empty. */
function pendingMembers(running: LocalBrokers, groupId: string): readonly GroupMemberView[] {
  const unknown = {
    instanceId: null,
    clientId: '',
    clientHost: '',
    subscription: [],
    assignment: [],
  }
  return running.each
    .flatMap(({ groups }) => [...groups.partitions.loaded()])
    .flatMap(({ machine }) => [...(machine.groups.get(groupId)?.pendingJoins ?? [])])
    .map((memberId) => ({ ...unknown, memberId }))
}

export async function writeGroups(
  running: LocalBrokers,
  { groups, shareGroups }: Image,
): Promise<void> {
  const admin = new Admin(() => running)
  for (const { groupId, offsets } of groups) {
    const commits = offsets.map(({ topic, partition, offset, metadata }) => {
      return { topic, partition, offset: BigInt(offset), metadata: metadata ?? '' }
    })
    await admin.commitOffsets(groupId, commits)
  }
  const { metadata, logger } = running.services
  const groupIds = shareGroups.map(({ groupId }) => groupId)
  const skipped = shareGroupsWarning(groupIds, metadata.features)
  if (skipped !== undefined) {
    logger.warn({ snapshot: true }, skipped)
    return
  }
  for (const group of shareGroups) await writeShareGroup(running, group)
}

async function writeShareGroup(
  running: LocalBrokers,
  { groupId, partitions }: ImageShareGroup,
): Promise<void> {
  const starts = partitions.map(({ topic, partition, startOffset }) => {
    return { topic, partition, offset: BigInt(startOffset) }
  })
  await new Admin(() => running).setShareOffsets(groupId, starts)
  const { metadata, sharePersister } = running.services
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
