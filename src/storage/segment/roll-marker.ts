import { DELETED_SUFFIX, fileName } from '../file-names.ts'

/**
 * An empty file that exists from a segment's roll until its batches and indexes are durable. Its name
 * records the segment's size.
 *
 * A crash in that window can lose the end of the segment but keep the next one. The resulting gap in
 * the offsets looks exactly like one left by compaction; the marker lets recovery tell them apart.
 *
 * The name ends in `.deleted`, so Apache Kafka removes the file when it opens the log. A marker
 * therefore never outlives the state that it describes.
 */
export interface RollMarker {
  readonly baseOffset: number
  /** Size of the complete segment in bytes. */
  readonly size: number
}

export function rollMarkerPath(directory: string, { baseOffset, size }: RollMarker): string {
  return `${directory}/${fileName(baseOffset, `.rolled-${size}${DELETED_SUFFIX}`)}`
}

/** Returns undefined for the name of any other file. */
export function parseRollMarker(name: string): RollMarker | undefined {
  const match = /^(\d{20})\.rolled-(\d+)\.deleted$/.exec(name)
  return match === null ? undefined : { baseOffset: Number(match[1]), size: Number(match[2]) }
}
