import type { Comparison } from './comparison.ts'
import { compareDecimals, decimal } from './decimal.ts'
import { NONE, type Problem, type ProblemType, problem, under } from './incompatibility.ts'
import { checkLimits, ITEM_COUNTS } from './scalars.ts'
import type { Schema } from './schema.ts'
import { ARRAY } from './types.ts'
import type { WriterConstraints } from './writer-constraints.ts'

export function checkArrays(
  reader: Schema,
  written: WriterConstraints,
  comparison: Comparison,
): readonly Problem[] {
  if ((written.types & ARRAY) === 0) return NONE
  return [
    ...checkLimits(ITEM_COUNTS, reader, written),
    ...checkUnique(reader, written),
    ...checkFirstItems(reader, written, comparison),
    ...checkOtherItems(reader, written, comparison),
    ...checkUnusedAdditionalItems(reader, written, comparison),
    ...checkContains(reader, written, comparison),
  ]
}

function checkUnique(reader: Schema, written: WriterConstraints): readonly Problem[] {
  if (reader.get('uniqueItems') !== true) return NONE
  if (written.parts.some((part) => part.get('uniqueItems') === true)) return NONE
  return canHaveItem(1, written) ? problem('UNIQUE_ITEMS_ADDED', '/uniqueItems') : NONE
}

/** @param index zero-based */
function canHaveItem(index: number, written: WriterConstraints): boolean {
  const most = written.limit('maxItems', 'maximum')
  return !most || compareDecimals(most, decimal(String(index))) > 0
}

/** Returns the writer schemas for the item at an index, including those for additional items. */
function itemSchemas(written: WriterConstraints, index: number): readonly Schema[] {
  return written.parts
    .flatMap((part) => part.firstItems[index] ?? part.otherItems ?? [])
    .filter((schema) => !schema.isEmpty)
}

const longest = (parts: readonly Schema[]): number =>
  parts.reduce((most, part) => Math.max(most, part.firstItems.length), 0)

/** Checks the tuple positions that either schema defines. */
function checkFirstItems(
  reader: Schema,
  written: WriterConstraints,
  comparison: Comparison,
): readonly Problem[] {
  const { firstItems, otherItems } = reader
  const before = longest(written.parts)
  const problems: (readonly Problem[])[] = []
  for (let index = 0; index < Math.max(before, firstItems.length); index++) {
    const schema = firstItems[index] ?? otherItems
    if (!schema || !canHaveItem(index, written)) break
    const schemas = itemSchemas(written, index)
    const found = comparison.compare(schema, schemas)
    if (found.length === 0) continue
    const path = `/${reader.firstItemsKeyword}/${index}`
    const isInBoth = index < before && index < firstItems.length
    problems.push(
      isInBoth ? under(path, found) : problem(itemProblem(index < before, schema, schemas), path),
    )
  }
  return problems.flat()
}

function itemProblem(isRemoved: boolean, reader: Schema, schemas: readonly Schema[]): ProblemType {
  if (isRemoved) {
    return reader.isNever
      ? 'ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL'
      : 'ITEM_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL'
  }
  return schemas.length === 0
    ? 'ITEM_ADDED_TO_OPEN_CONTENT_MODEL'
    : 'ITEM_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL'
}

function checkOtherItems(
  reader: Schema,
  written: WriterConstraints,
  comparison: Comparison,
): readonly Problem[] {
  const { otherItems, firstItems } = reader
  const start = Math.max(longest(written.parts), firstItems.length)
  if (!otherItems || !canHaveItem(start, written)) return NONE
  const schemas = itemSchemas(written, start)
  const found = comparison.compare(otherItems, schemas)
  if (found.length === 0) return NONE
  const path = `/${reader.otherItemsKeyword}`
  if (otherItems.isNever) return problem('ADDITIONAL_ITEMS_REMOVED', path)
  if (schemas.length > 0) return under(path, found)
  return problem(firstItems.length > 0 ? 'ADDITIONAL_ITEMS_NARROWED' : 'SCHEMA_ADDED', path)
}

/** `additionalItems` has no effect without a tuple, but Confluent rejects narrowing it anyway. */
function checkUnusedAdditionalItems(
  reader: Schema,
  written: WriterConstraints,
  comparison: Comparison,
): readonly Problem[] {
  const schema = reader.part('additionalItems')
  if (!schema || reader.draft > 7 || reader.otherItemsKeyword === 'additionalItems') return NONE
  if (schema.isNever && reader.otherItems) return NONE
  const before = written.parts.flatMap((part) => part.part('additionalItems') ?? [])
  const found = comparison.compare(schema, before)
  if (found.length === 0) return NONE
  const path = '/additionalItems'
  if (schema.isNever) return problem('ADDITIONAL_ITEMS_REMOVED', path)
  return before.length > 0 ? under(path, found) : problem('ADDITIONAL_ITEMS_NARROWED', path)
}

/** Checks `contains` with `minContains` and `maxContains`. */
function checkContains(
  reader: Schema,
  written: WriterConstraints,
  comparison: Comparison,
): readonly Problem[] {
  const schema = reader.part('contains')
  if (!schema) return NONE
  const one = decimal('1')
  const [least, most] = [reader.number('minContains') ?? one, reader.number('maxContains')]
  const isCovered = written.parts.some((part) => {
    const before = part.part('contains')
    if (!before) return false
    const limit = part.number('maxContains')
    const hasEnough =
      compareDecimals(part.number('minContains') ?? one, least) >= 0 &&
      comparison.exact.compare(schema, [before]).length === 0
    const hasNotTooMany =
      !most ||
      (limit &&
        compareDecimals(limit, most) <= 0 &&
        comparison.exact.compare(before, [schema]).length === 0)
    return hasEnough && hasNotTooMany
  })
  const needsNothing = least.digits === 0n && !most
  return isCovered || needsNothing ? NONE : problem('SCHEMA_ADDED', '/contains')
}
