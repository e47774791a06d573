/** The fields of a partition in a Fetch request (default: partition 0 from offset 0). */
export interface FetchPartition {
  readonly partition?: number
  readonly fetchOffset?: number
  readonly [field: string]: unknown
}

/** Builds a consumer's Fetch request for one topic. By default, it has no session and does not wait. */
export function fetchBody(
  version: number,
  topic: object,
  partitions: readonly FetchPartition[],
  more: object = {},
): object {
  return {
    ...(version < 15 && { replicaId: -1 }),
    maxWaitMs: 0,
    minBytes: 1,
    maxBytes: 0x7fffffff,
    topics: [
      {
        ...topic,
        partitions: partitions.map((each) => ({
          partition: 0,
          fetchOffset: 0,
          partitionMaxBytes: 1_000_000,
          ...each,
        })),
      },
    ],
    forgottenTopicsData: [],
    ...(version >= 7 && { sessionId: 0, sessionEpoch: -1 }),
    ...more,
  }
}
