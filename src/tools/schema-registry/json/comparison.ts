import type { SchemaEquality } from './equality.ts'
import type { Problem } from './incompatibility.ts'
import type { Schema } from './schema.ts'
import type { WriterConstraints } from './writer-constraints.ts'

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
