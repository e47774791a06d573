import { partitionName } from '../../../protocol/topic-partition.ts'
import type { ReadPartition } from '../../diagnostics/diagnosis/evidence/group-detail.ts'

/** Identifies a group's committed offsets, because a group that is created again has no new ID. */
export const describeCommits = (partitions: readonly ReadPartition[]): string =>
  partitions
    .filter(({ committed }) => committed !== null)
    .map((each) => `${partitionName(each)}=${each.committed}`)
    .join()
