// The published types include this file, so it imports only plain types.

import type { ShareStateBatch } from '../../../coordinator/share/persister.ts'
import type { ConfigResourceType } from '../../../metadata/config/resource.ts'
import type { CommittedOffset } from '../../admin/views.ts'

/** Buffers of whole batches, with their original offsets. They can be read repeatedly, and must not be changed. */
export type Slices = readonly Buffer[] | AsyncIterable<Buffer>

/** A partition's record batches, as stored in its log. */
export interface ImagePartition<S extends Slices = Slices> {
  readonly partition: number
  readonly logStartOffset: number
  readonly endOffset: number
  readonly slices: S
}

export interface ImageTopic<S extends Slices = Slices> {
  readonly name: string
  readonly partitionCount: number
  /** Undefined selects the broker's default. */
  readonly replicationFactor?: number | undefined
  readonly configs: ReadonlyMap<string, string>
  /** The clean-up settings under which the records were kept. */
  readonly keptUnder?: readonly Readonly<Record<string, string>>[]
  /** The partitions that have, or have had, records. */
  readonly partitions: readonly ImagePartition<S>[]
}

export interface ImageGroup {
  readonly groupId: string
  readonly offsets: readonly Pick<CommittedOffset, 'topic' | 'partition' | 'offset' | 'metadata'>[]
}

/** A share group's state in one partition. */
export interface ImageSharedPartition {
  readonly topic: string
  readonly partition: number
  readonly startOffset: number
  /** The state of delivered records from the start offset on. None is acquired. */
  readonly batches: readonly ShareStateBatch[]
}

export interface ImageShareGroup {
  readonly groupId: string
  readonly partitions: readonly ImageSharedPartition[]
}

/** The dynamic configs of a resource other than a topic. */
export interface ResourceConfigs {
  readonly type: ConfigResourceType
  readonly name: string
  readonly configs: ReadonlyMap<string, string>
}

/** The contents of a broker outside its logs: a snapshot, a clone, the baseline of a reset, or an undo. */
export interface Image<S extends Slices = Slices> {
  readonly topics: readonly ImageTopic<S>[]
  readonly groups: readonly ImageGroup[]
  readonly shareGroups: readonly ImageShareGroup[]
  readonly configs: readonly ResourceConfigs[]
  /** The record of the startup seeds from which the contents came. */
  readonly seedRecord?: string | undefined
}

export const EMPTY_IMAGE: Image = { topics: [], groups: [], shareGroups: [], configs: [] }

export const groupIdsOf = ({ groups, shareGroups }: Image): readonly string[] =>
  [...groups, ...shareGroups].map(({ groupId }) => groupId)

/** Returns an image with other slices, such as those of a copy. Converts one partition at a time. */
export async function mapSlices<From extends Slices, To extends Slices>(
  image: Image<From>,
  convert: (slices: From) => To | Promise<To>,
): Promise<Image<To>> {
  const topics: ImageTopic<To>[] = []
  for (const topic of image.topics) {
    const partitions: ImagePartition<To>[] = []
    for (const each of topic.partitions) {
      partitions.push({ ...each, slices: await convert(each.slices) })
    }
    topics.push({ ...topic, partitions })
  }
  return { ...image, topics }
}
