import { OFFSETS_TOPIC } from '../../../../src/coordinator/group/offsets-topic.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { groupRecords } from '../../../../src/protocol/record-types.ts'
import {
  GroupMetadataKey,
  type GroupMetadataValue,
  OffsetCommitKey,
  type OffsetCommitValue,
} from '../../../../src/protocol/schema/group-records.ts'
import { SyncGroupRequest, SyncGroupResponse } from '../../../../src/protocol/schema/sync-group.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import { committerOf } from '../../../support/cluster/group-member.ts'
import { getOrCreate } from '../model/get-or-create.ts'
import type { SimulationContext } from '../simulated-workload.ts'
import { decodeBatch, type StoredRecord } from './records.ts'

/** Checks the generations of classic groups against `__consumer_offsets`. */
export class ClassicGroupModel {
  /** The committed records of each group. */
  readonly #generations = new Map<string, GroupMetadataValue[]>()

  constructor({ observer, counters }: SimulationContext) {
    observer.onCommitted.push((batch, { topic }) => {
      if (topic !== OFFSETS_TOPIC) return
      for (const record of decodeBatch(groupRecords, batch)) this.#committed(record)
    })
    observer.onRequest(SyncGroupRequest, SyncGroupResponse, (request) => (response) => {
      if (response.errorCode !== ErrorCode.NONE) return
      const { groupId, generationId, memberId } = request
      const member = this.#generations
        .get(groupId)
        ?.findLast(({ generation }) => generation === generationId)
        ?.members.find((each) => each.memberId === memberId)
      assertInvariant(
        'SyncGroup returns the committed assignment',
        member?.assignment.equals(response.assignment) === true,
        () => `${memberId} got [${[...response.assignment]}] in generation ${generationId}`,
      )
      counters['classic assignments']++
    })
  }

  #committed({ type, key, value }: StoredRecord): void {
    if (value === null || (type !== GroupMetadataKey.key && type !== OffsetCommitKey.key)) return
    const { group } = key as GroupMetadataKey
    const generations = getOrCreate(this.#generations, group, () => [])
    const last = generations.at(-1)
    if (type === GroupMetadataKey.key) {
      const next = value as GroupMetadataValue
      assertInvariant(
        'generations never decrease',
        next.generation >= (last?.generation ?? 0),
        () => `${group} has generation ${next.generation} after ${last?.generation}`,
      )
      generations.push(next)
    } else if (last !== undefined) {
      const { memberId, epoch } = committerOf(value as OffsetCommitValue)
      assertInvariant(
        'only the current generation commits offsets',
        epoch === last.generation && last.members.some((each) => each.memberId === memberId),
        () => `${memberId} of generation ${epoch} committed in generation ${last.generation}`,
      )
    }
  }
}
