import { indentJson } from '../../../util/json.ts'
import { exceedsValues } from '../../../util/json-size.ts'
import type { SchemaContent, SubjectSchema } from '../../schema-registry/model.ts'
import type { CompatibilityVerdict, SchemaRegistry } from '../../schema-registry/registry.ts'
import { unlessAbsent } from '../../schema-registry/registry-error.ts'
import { reviewChange, reviewedVersion, reviewSubject } from '../../schema-registry/review.ts'
import type { Reading } from '../../schema-registry/review-model.ts'
import { reviewLines } from '../../schema-registry/review-text.ts'

/** Larger or slower diffs are shown as a removal of the old text and an addition of the new one. */
const MAX_CHANGES = 2000
const MAX_DIFF_MS = 250
/** A larger or deeper schema is shown as stored, because indentation multiplies its size. */
const MAX_INDENTED_VALUES = 50_000
const MAX_INDENTED_DEPTH = 64

/** A run of unchanged, added or removed lines. */
export interface DiffChunk {
  readonly kind: 'same' | 'added' | 'removed'
  readonly lines: readonly string[]
}

export interface SchemaComparison {
  readonly changes: readonly DiffChunk[]
  /** Whether new consumers can read old records. */
  readonly backward: Reading
  /** Whether running consumers can read new records. */
  readonly forward: Reading
}

/** Formats a schema for display. */
export const formatSchema = ({ schemaType, schema }: SubjectSchema): string =>
  schemaType === 'PROTOBUF' || exceedsValues(schema, MAX_INDENTED_VALUES)
    ? schema
    : indentJson(schema, { maxDepth: MAX_INDENTED_DEPTH })

/** @throws RegistryError */
export async function comparison(
  registry: SchemaRegistry,
  older: SubjectSchema,
  newer: SubjectSchema,
): Promise<SchemaComparison> {
  const [old, edited] = [
    await reviewedVersion(registry, older),
    await reviewedVersion(registry, newer),
  ]
  const { comparisons } = await reviewChange(registry.formats, edited, [old], 'FULL')
  const { backward, forward } = comparisons[0]!
  return {
    changes: await changedLines(formatSchema(older), formatSchema(newer)),
    backward,
    forward,
  }
}

/** Returns the sentences of `samsa schemas check`. @throws RegistryError if the schema is invalid */
export async function checkSchema(
  registry: SchemaRegistry,
  subject: string,
  content: SchemaContent,
): Promise<CompatibilityVerdict> {
  const { formats } = registry
  const source = await registry.source({ ...content, subject })
  await formats.print(content.schemaType, source)
  const edited = { name: 'the schema', schemaType: content.schemaType, source }
  const review = await unlessAbsent(reviewSubject({ schemas: registry, formats }, subject, edited))
  if (review === undefined) {
    const messages = [
      `The schema is valid. Nothing was compared, because the subject ${subject} is new.`,
    ]
    return { isCompatible: true, messages }
  }
  return { isCompatible: review.isCompatible, messages: reviewLines(review).filter(Boolean) }
}

export async function changedLines(
  older: string,
  newer: string,
  maxChanges: number = MAX_CHANGES,
): Promise<readonly DiffChunk[]> {
  const { diffLines } = await import('diff')
  const [before, after] = [linesOf(older), linesOf(newer)]
  const changes = diffLines(before, after, { maxEditLength: maxChanges, timeout: MAX_DIFF_MS })
  if (changes === undefined) {
    return [
      { kind: 'removed', lines: lines(before) },
      { kind: 'added', lines: lines(after) },
    ]
  }
  return changes.map(({ added, removed, value }) => ({
    kind: added ? 'added' : removed ? 'removed' : 'same',
    lines: lines(value),
  }))
}

/** Ends the text with exactly one newline. */
const linesOf = (text: string): string => `${text.trimEnd()}\n`

const lines = (text: string): readonly string[] => text.split('\n').slice(0, -1)
