import type { Logger } from '../../../env/logger.ts'
import { failureFields } from '../../../network/failure-fields.ts'
import { partitionForKey } from '../../partition-for-key.ts'
import type { CoordinatorRuntime } from '../../runtime/coordinator-runtime.ts'
import { type GroupStateMachine, MAX_TOMBSTONES } from '../group-state-machine.ts'

export interface TopicDeletionOptions {
  readonly runtime: CoordinatorRuntime<GroupStateMachine>
  /** The partition count of `__consumer_offsets`. */
  readonly partitionCount: number
  readonly logger: Logger
}

export interface DeletedTopic {
  readonly name: string
  readonly id: string
}

/** Deletes the offsets and share state of deleted topics. Resolves when the records are written. */
export async function deleteOffsetsOfTopics(
  topics: readonly DeletedTopic[],
  options: TopicDeletionOptions,
): Promise<void> {
  const { runtime } = options
  const deleted = new Map(topics.map(({ name, id }) => [name, id]))
  await runtime.allLoaded()
  const deletions: Promise<void>[] = []
  const ids = new Set(deleted.values())
  for (const { machine } of runtime.active()) {
    for (const groupId of machine.groupsWithOffsets()) {
      deletions.push(deleteOffsets(groupId, deleted, options))
    }
    for (const groupId of machine.shareGroupsWithState(ids)) {
      deletions.push(removeShareTopics(groupId, ids, options))
    }
  }
  await Promise.all(deletions)
}

/** Writes batches of tombstones until no offsets of the topics remain. */
async function deleteOffsets(
  groupId: string,
  topics: ReadonlyMap<string, string>,
  { runtime, partitionCount, logger }: TopicDeletionOptions,
): Promise<void> {
  for (;;) {
    let count = 0
    try {
      await runtime.run(partitionForKey(groupId, partitionCount), (machine) => {
        const records = machine.offsetTombstones(groupId, topics)
        count = records.length
        return { records, response: undefined, isSplittable: true }
      })
    } catch (error) {
      logger.warn(
        { groupId, ...failureFields(error) },
        'failed to delete the offsets of deleted topics',
      )
      return
    }
    if (count < MAX_TOMBSTONES) return
  }
}

/**
 * Removes the topics from a share group. The share coordinator deletes its own state separately.
 */
async function removeShareTopics(
  groupId: string,
  topicIds: ReadonlySet<string>,
  { runtime, partitionCount, logger }: TopicDeletionOptions,
): Promise<void> {
  try {
    await runtime.run(partitionForKey(groupId, partitionCount), ({ share }) =>
      share.offsets.onTopicsDeleted(groupId, topicIds),
    )
  } catch (error) {
    logger.warn(
      { groupId, ...failureFields(error) },
      'failed to remove deleted topics from a share group',
    )
  }
}
