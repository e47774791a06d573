import type { Comparison } from './comparison.ts'
import { escapeName, NONE, type Problem, problem, under } from './incompatibility.ts'
import type { Schema } from './schema.ts'
import type { WriterConstraints } from './writer-constraints.ts'

/** Checks `dependencies`, which later drafts split into `dependentRequired` and `dependentSchemas`. */
export function checkDependencies(
  reader: Schema,
  written: WriterConstraints,
  comparison: Comparison,
): readonly Problem[] {
  return [...checkRequired(reader, written), ...checkSchemas(reader, written, comparison)]
}

function checkRequired(reader: Schema, written: WriterConstraints): readonly Problem[] {
  const required = new Set(written.parts.flatMap((part) => part.names('required')))
  return ['dependencies', 'dependentRequired'].flatMap((keyword) =>
    [...reader.nameTable(keyword)].flatMap(([name, names]) => {
      const before = written.parts.flatMap(
        (part) =>
          part.nameTable('dependencies').get(name) ??
          part.nameTable('dependentRequired').get(name) ??
          [],
      )
      const known = new Set(before)
      if (names.every((other) => other === name || known.has(other) || required.has(other)))
        return NONE
      const path = `/${keyword}/${escapeName(name)}`
      if (before.length === 0) return problem('DEPENDENCY_ARRAY_ADDED', path)
      const isExtended = new Set(names).isSupersetOf(new Set(before))
      return problem(isExtended ? 'DEPENDENCY_ARRAY_EXTENDED' : 'DEPENDENCY_ARRAY_CHANGED', path)
    }),
  )
}

function checkSchemas(
  reader: Schema,
  written: WriterConstraints,
  comparison: Comparison,
): readonly Problem[] {
  const keywords = ['dependencies', 'dependentSchemas']
  return keywords.flatMap((keyword) =>
    [...reader.table(keyword)].flatMap(([name, schema]) => {
      const before = written.parts.flatMap((part) =>
        keywords.flatMap((keyword) => part.table(keyword).get(name) ?? []),
      )
      const found = comparison.compareSame(schema, written, before)
      if (found.length === 0) return NONE
      const path = `/${keyword}/${escapeName(name)}`
      return before.length > 0 ? under(path, found) : problem('DEPENDENCY_SCHEMA_ADDED', path)
    }),
  )
}
