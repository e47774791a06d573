import type { GroupMetadata } from '../group-metadata.ts'

/** An assignment as it appears in describe responses. */
export interface DescribedAssignment {
  readonly topicPartitions: {
    readonly topicId: string
    readonly topicName: string
    readonly partitions: number[]
  }[]
}

/** Omits deleted topics. */
export function describedAssignment(
  assignment: ReadonlyMap<string, Iterable<number>>,
  metadata: GroupMetadata,
): DescribedAssignment {
  return {
    topicPartitions: [...assignment].flatMap(([topicId, partitions]) => {
      const topic = metadata.topicById(topicId)
      return topic === undefined
        ? []
        : [{ topicId, topicName: topic.name, partitions: [...partitions].sort((a, b) => a - b) }]
    }),
  }
}
