import type { LogView, Partition } from '../partition.ts'
import type { FetchPartition, FetchPartitionResponse } from './fetch-partition.ts'

/** A partition's state at the time of a read, from which a delayed fetch measures new data. */
export interface ReadPosition {
  readonly partition: Partition
  readonly request: FetchPartition
  readonly response: FetchPartitionResponse
  /** Bytes that were available for the response. */
  readonly readableBytes: number
  /** The visible part of the log at that time. */
  readonly view: LogView
  /** The partition's change count at that time. */
  readonly changeCount: number
}
