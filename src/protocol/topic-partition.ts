export interface TopicPartition {
  readonly topic: string
  readonly partition: number
}

/** Formats `topic-partition`, which is also a unique key. */
export const partitionName = ({ topic, partition }: TopicPartition): string =>
  `${topic}-${partition}`

/** Groups items by topic, in the order of first appearance. */
export const groupByTopic = <Item extends { readonly topic: string }>(
  items: Iterable<Item>,
): [topic: string, items: Item[]][] => [...Map.groupBy(items, ({ topic }) => topic)]

/** Compares by topic, then by partition. */
export function byTopicPartition(a: TopicPartition, b: TopicPartition): number {
  if (a.topic !== b.topic) return a.topic < b.topic ? -1 : 1
  return a.partition - b.partition
}
