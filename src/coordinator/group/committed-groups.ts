import type { OffsetCommitKey } from '../../protocol/schema/group-records.ts'
import type { CoordinatorRecord } from '../runtime/record.ts'
import { consumerGroupReplay } from './consumer/replay.ts'
import type { GroupServices } from './group-services.ts'
import { GroupStore } from './group-store.ts'
import { type CommittedOffset, OffsetState } from './offsets/offset-state.ts'
import { shareGroupReplay } from './share/replay.ts'
import { streamsGroupReplay } from './streams/replay.ts'

/**
 * A copy of one partition's groups and offsets at its high watermark, which reads use.
 * The state machine reports each change as it replays it, and the copy applies it on commit.
 */
export class CommittedGroups {
  readonly groups = new GroupStore()
  readonly offsetState = new OffsetState()
  readonly #replays: readonly { replay(record: CoordinatorRecord): boolean }[]
  private readonly services: GroupServices

  constructor(services: GroupServices) {
    this.services = services
    const onMemberRemoved = (): void => {}
    this.#replays = [
      consumerGroupReplay(this.groups, onMemberRemoved),
      shareGroupReplay(this.groups, services.clocks.logical, onMemberRemoved),
      streamsGroupReplay(this.groups, onMemberRemoved),
    ]
  }

  replayOffset(key: OffsetCommitKey, offset: CommittedOffset | null, producerId: number): void {
    this.services.context.whenCommitted(() => this.offsetState.replay(key, offset, producerId))
  }

  replayEndTransaction(producerId: number, isCommit: boolean): void {
    this.services.context.whenCommitted(() =>
      this.offsetState.replayEndTransaction(producerId, isCommit),
    )
  }

  /** Replays a record of a consumer, share or streams group. */
  replayModernGroup(record: CoordinatorRecord): void {
    this.services.context.whenCommitted(() => {
      for (const each of this.#replays) each.replay(record)
    })
  }

  /**
   * Follows the creation or deletion of a classic group. As in Kafka, only its existence waits for
   * the commit. Its members and its generation are soft state, so both stores have the same object.
   */
  updateClassicGroup(groupId: string): void {
    const group = this.services.groups.get(groupId)
    this.services.context.whenCommitted(() => {
      if (group === undefined || group.isDiscarded) {
        this.groups.classic.delete(groupId)
        return
      }
      this.groups.consumer.delete(groupId)
      this.groups.streams.delete(groupId)
      this.groups.putClassic(groupId, group)
    })
  }
}
