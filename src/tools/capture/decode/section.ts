import type { FrameDiagnosis } from '../../../protocol/mistakes/mistake.ts'
import type { TopicPartition } from '../../../protocol/topic-partition.ts'
import type { Explanation, Part } from '../explain/explain.ts'

/** A broker's response to an invalid batch. The topic is a name or an id. */
export interface BatchRejection extends TopicPartition {
  /** Such as `INVALID_RECORD`. */
  readonly error: string
  readonly reason: string
}

/** A unit of output: a frame, a record batch or a run of index entries. */
export interface Section {
  /** `Fetch request v17`, `record batch: offsets 0 to 9` */
  readonly title: string
  /** Present if the section is a frame. */
  readonly frame?: Omit<Explanation, 'parts'> & { readonly kind: 'request' | 'response' }
  /** Remarks on the whole section, such as how its type was guessed. */
  readonly notes: readonly string[]
  /** Present if the bytes are invalid. The notes include its description. */
  readonly diagnosis?: FrameDiagnosis
  /** Present if a Produce request has invalid batches. The notes include their descriptions. */
  readonly rejections?: readonly BatchRejection[]
  /** The position in the input. The offsets of the parts are relative to it. */
  readonly offset: number
  readonly bytes: Buffer
  readonly parts: readonly Part[]
}

export const withDiagnosis = (section: Section, diagnosis: FrameDiagnosis | undefined): Section =>
  diagnosis === undefined
    ? section
    : {
        ...section,
        diagnosis,
        notes: [...section.notes, `${diagnosis.severity}: ${diagnosis.description}`],
      }
