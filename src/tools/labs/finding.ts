import type { RecordView } from '../admin/views.ts'

/** One result that a lab step displays. */
export type Finding =
  /** A short paragraph. */
  | { readonly text: string }
  | {
      readonly table: {
        readonly names: readonly string[]
        readonly rows: readonly (readonly (string | number | null)[])[]
      }
    }
  /** Labelled sequences, such as the records of each partition. */
  | { readonly rows: readonly Row[] }
  /** A bar chart. */
  | { readonly bars: readonly Bar[] }
  /** Annotated bytes. */
  | { readonly dump: Dump }
  /** The broker's reaction to a request. The playground offers the exercise with an editor. */
  | { readonly sent: SentRequest; readonly exercise: string }
  /** A checked statement. The lab fails if it does not hold. */
  | { readonly claim: string; readonly holds: boolean }
  /** The choice of the step's prediction that the run observed. */
  | { readonly answer: string }

export interface Dump {
  readonly title: string
  readonly fields: readonly {
    readonly offset: number
    /** Bytes separated by spaces. */
    readonly hex: string
    readonly name: string
    readonly value: string | number | boolean | null
  }[]
}

export interface SentRequest {
  /** The bytes that were written to the connection. */
  readonly hex: string
  /** `waiting`: the frame is incomplete. `silent`: it is complete, but has no response. */
  readonly outcome: 'responded' | 'closed' | 'waiting' | 'silent'
  /** The names of the errors in the response. */
  readonly errors: readonly string[]
  /** The outcome as a sentence. */
  readonly result: string
  /** The diagnosis of a malformed request. */
  readonly mistake: string | null
}

export interface Row {
  readonly label: string
  readonly cells: readonly string[]
}

export interface Bar {
  readonly label: string
  readonly value: number
}

export const text = (content: string): Finding => ({ text: content })

export const table = (
  names: readonly string[],
  rows: readonly (readonly (string | number | null)[])[],
): Finding => ({ table: { names, rows } })

export const rows = (...all: readonly Row[]): Finding => ({ rows: all })

export const bars = (...all: readonly Bar[]): Finding => ({ bars: all })

/** @param holds must be computed from observed results, never hard-coded */
export const claim = (content: string, holds: boolean): Finding => ({ claim: content, holds })

export const YES_OR_NO: readonly string[] = ['Yes', 'No']

/** @param observed a choice, computed from observed results; a boolean selects from {@link YES_OR_NO} */
export const answer = (observed: string | number | boolean): Finding => ({
  answer: typeof observed === 'boolean' ? YES_OR_NO[observed ? 0 : 1]! : `${observed}`,
})

/**
 * Builds one row of records per partition.
 * @param partitionCount empty partitions also get a row
 * @param show formats a record (default: `key value`)
 */
export function partitionRows(
  topic: string,
  partitionCount: number,
  records: readonly RecordView[],
  show: (record: RecordView) => string = ({ key, value }) => [key, value].join(' ').trim(),
): readonly Row[] {
  return Array.from({ length: partitionCount }, (_, partition) => ({
    label: `${topic}-${partition}`,
    cells: records.filter((record) => record.partition === partition).map(show),
  }))
}
