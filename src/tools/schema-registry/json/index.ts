import { printJson } from '../../../util/json.ts'
import type { ExplainWork, Finding } from '../format.ts'
import { SchemaComparison } from './compare.ts'
import { Documents, type SchemaSource } from './documents.ts'
import { explainProblems } from './explain.ts'
import { describe, type Incompatibility } from './incompatibility.ts'
import { Validator } from './validate.ts'

/** The comparison budget. Only nested unions come near it, and they could otherwise run indefinitely. */
const MIN_STEPS = 100_000
const STEPS_PER_CHARACTER = 0.2

const comparisonOf = (reader: SchemaSource, writer: SchemaSource): SchemaComparison =>
  new SchemaComparison(
    MIN_STEPS + (reader.schema.length + writer.schema.length) * STEPS_PER_CHARACTER,
  )

/** JSON Schema, drafts 4 to 2020-12. Each method throws a SyntaxError if a schema is invalid. */
export const json = {
  /** @returns compact text that preserves number spelling and property order */
  print(source: SchemaSource): string {
    return printJson(new Documents(source).json)
  },

  /** Like `print`, but with sorted properties. */
  normalise(source: SchemaSource): string {
    return printJson(new Documents(source).json, true)
  },

  /** @returns why `reader` does not accept all data that `writer` accepts */
  compare(reader: SchemaSource, writer: SchemaSource): readonly Incompatibility[] {
    const comparison = comparisonOf(reader, writer)
    const problems = comparison.compare(new Documents(reader).main, [new Documents(writer).main])
    return problems.map(describe)
  },

  explain({ isReaderNew, ...sources }: ExplainWork): readonly Finding[] {
    const comparison = comparisonOf(sources.reader, sources.writer)
    const reader = new Documents(sources.reader).main
    const writer = new Documents(sources.writer).main
    const lenient = comparison.compare(reader, [writer])
    const exact = comparison.exact.compare(reader, [writer])
    return explainProblems({ lenient, exact }, { reader, writer }, isReaderNew)
  },

  validator: (source: SchemaSource): Validator => new Validator(new Documents(source).main),

  /** JSON Schema has no other formats. */
  present(_source: SchemaSource, _format: string): string | undefined {
    return undefined
  },
}
