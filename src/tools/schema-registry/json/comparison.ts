import type { SchemaEquality } from './equality.js'
import type { Problem } from './incompatibility.js'
import type { Schema } from './schema.js'
import type { WriterConstraints } from './writer-constraints.js'

/** The running comparison, through which the keyword checks recurse. See `SchemaComparison`. */
export interface Comparison {
  readonly isExact: boolean
  readonly exact: Comparison
  readonly equality: SchemaEquality
  compare(reader: Schema, writers: readonly Schema[]): readonly Problem[]
  compareSame(
    reader: Schema,
    written: WriterConstraints,
    more?: readonly Schema[],
  ): readonly Problem[]
  spend(steps: number): void
}
