import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { EMPTY_OUTCOME, type Outcome } from '../runtime/state-machine.ts'
import type { ClassicGroups } from './classic/classic-groups.ts'
import { ConsumerGroup } from './consumer/consumer-group.ts'
import {
  groupEpochRecord,
  targetAssignmentMetadataRecord,
  targetAssignmentRecord,
} from './consumer/records.ts'
import type { GroupServices } from './group-services.ts'
import { NO_TARGET } from './modern/assignor.ts'

const REVOCATION_CHECK_MS = 20

/**
 * Starts a rebalance that no member caused. Members of a classic group rejoin. A consumer group
 * (KIP-848) would keep its assignment, so it first gets an empty one, as if other members had taken
 * over its partitions.
 *
 * @returns the number of members
 * @throws KafkaError GROUP_ID_NOT_FOUND if there is no classic or consumer group with this id
 */
export function forceRebalance(
  services: GroupServices,
  classic: ClassicGroups,
  groupId: string,
): Outcome<number> {
  const group = services.groups.find(groupId)
  if (group === undefined) {
    const reason = services.groups.has(groupId) ? 'is a share or streams group' : 'does not exist'
    throw new KafkaError(
      ErrorCode.GROUP_ID_NOT_FOUND,
      `Cannot rebalance: group ${groupId} ${reason}`,
    )
  }
  const size = group instanceof ConsumerGroup ? group.members.size : group.size
  if (size === 0) return { records: [], response: 0 }
  if (!(group instanceof ConsumerGroup)) {
    const isRebalancing = group.state === 'PreparingRebalance'
    const records = isRebalancing ? [] : classic.rebalance.prepare(group, 'injected rebalance')
    return { records, response: size }
  }
  const epoch = group.groupEpoch + 1
  reassignAfterRevocation(services, groupId, epoch)
  const records = [
    groupEpochRecord(groupId, epoch, group.metadataHash),
    ...[...group.members.keys()].map((id) => targetAssignmentRecord(groupId, id, NO_TARGET)),
    targetAssignmentMetadataRecord(groupId, epoch, group.assignmentTimestampMs),
  ]
  return { records, response: size }
}

/** Bumps the group epoch once all members have reached `epoch`, unless something else does first. */
function reassignAfterRevocation(services: GroupServices, groupId: string, epoch: number): void {
  const { context, clocks, groups } = services
  const id = { kind: 'group', name: 'forced rebalance', key: groupId }
  context.timers.set(id, clocks.pacing, REVOCATION_CHECK_MS, () => {
    const group = groups.consumer.get(groupId)
    if (group?.groupEpoch !== epoch) return EMPTY_OUTCOME
    // A static member that has left temporarily has a negative epoch.
    const members = [...group.members.values()]
    if (members.some(({ memberEpoch }) => memberEpoch >= 0 && memberEpoch < epoch)) {
      reassignAfterRevocation(services, groupId, epoch)
      return EMPTY_OUTCOME
    }
    const records = [groupEpochRecord(groupId, epoch + 1, group.metadataHash)]
    return { records, response: undefined }
  })
}
