import type { Comparison } from './comparison.ts'
import { NONE, type Problem, type ProblemType, problem, under } from './incompatibility.ts'
import { ANNOTATIONS, REFERENCES } from './keywords.ts'
import type { Schema } from './schema.ts'
import { canonical } from './types.ts'
import { CONDITIONAL, mayContain, unevaluatedItems, unevaluatedProperties } from './unevaluated.ts'
import { allowedTypes, flatten, UNIONS, type WriterConstraints } from './writer-constraints.ts'

/** Checks the keywords that apply subschemas to the same instance. */
export function checkCombined(
  reader: Schema,
  written: WriterConstraints,
  comparison: Comparison,
): readonly Problem[] {
  return [
    ...reader.references.flatMap((target) => comparison.compareSame(target, written)),
    ...checkProduct(reader, written, comparison),
    ...UNIONS.flatMap((kind) => checkUnion(kind, reader, written, comparison)),
    ...checkNot(reader, written, comparison),
    ...checkCondition(reader, written, comparison),
    ...checkUnevaluated(reader, written, comparison),
  ]
}

function checkProduct(
  reader: Schema,
  written: WriterConstraints,
  comparison: Comparison,
): readonly Problem[] {
  const branches = reader.list('allOf')
  const problems = branches.map((branch) => comparison.compareSame(branch, written))
  if (problems.every((found) => found.length === 0)) return NONE
  const before = longestList(written, ['allOf'])
  if (before > 0 && before < branches.length) return problem('PRODUCT_TYPE_EXTENDED', '/allOf')
  return problems.flatMap((found, index) => under(`/allOf/${index}`, found))
}

function longestList({ parts }: WriterConstraints, keywords: readonly string[]): number {
  const lengths = parts.flatMap((part) => keywords.map((keyword) => part.list(keyword).length))
  return lengths.reduce((longest, length) => Math.max(longest, length), 0)
}

function checkUnion(
  kind: 'anyOf' | 'oneOf',
  reader: Schema,
  written: WriterConstraints,
  comparison: Comparison,
): readonly Problem[] {
  const branches = reader.list(kind)
  if (branches.length === 0) return NONE
  if (branches.length === 1) {
    return under(`/${kind}/0`, comparison.compareSame(branches[0]!, written))
  }
  if (haveValues(branches, written)) return NONE
  const before = written.parts.flatMap((part) => UNIONS.filter((union) => part.get(union)))
  // Data may match several `anyOf` branches, which `oneOf` would reject.
  const isLoose = comparison.isExact || (before.includes('anyOf') && !before.includes('oneOf'))
  if (kind === 'oneOf' && isLoose && canOverlap(branches)) {
    return problem('COMBINED_TYPE_CHANGED', '/oneOf')
  }
  const isAllowed = (...known: readonly Schema[]) =>
    branches.some((branch) => comparison.compareSame(branch, written, known).length === 0)
  if (isAllowed()) return NONE
  const alternatives = written.alternatives
  if (alternatives?.every((schema) => isAllowed(schema))) return NONE
  return problem(unionProblem(branches.length, written), `/${kind}`)
}

/**
 * Returns whether the branches list every possible value. Unions of constants are a common form of
 * `enum`.
 */
function haveValues(branches: readonly Schema[], written: WriterConstraints): boolean {
  const isNaming = ({ keywords, values }: Schema) =>
    values && [...keywords].every((keyword) => NAMING.has(keyword))
  if (!written.values || !branches.every(isNaming)) return false
  const named = branches.flatMap(({ values }) => [...values!.keys()])
  const allowed = new Set(named)
  // `oneOf` rejects a value that two branches list.
  if (allowed.size < named.length) return false
  return written.values.every((value) => allowed.has(canonical(value)))
}

const NAMING: ReadonlySet<string> = new Set(['const', 'enum', ...ANNOTATIONS])

function canOverlap(branches: readonly Schema[]): boolean {
  let types = 0
  return branches.some((branch) => {
    const own = allowedTypes(flatten([branch]))
    const isShared = (types & own) !== 0
    types |= own
    return isShared
  })
}

function unionProblem(length: number, written: WriterConstraints): ProblemType {
  const before = longestList(written, UNIONS)
  if (before === 0) return 'TYPE_CHANGED'
  return before > length ? 'SUM_TYPE_NARROWED' : 'COMBINED_TYPE_SUBSCHEMAS_CHANGED'
}

function checkNot(
  reader: Schema,
  written: WriterConstraints,
  comparison: Comparison,
): readonly Problem[] {
  const excluded = reader.part('not')
  if (!excluded) return NONE
  if ((written.types & allowedTypes(flatten([excluded]))) === 0) return NONE
  if (written.values?.every((value) => excluded.values?.has(canonical(value)) === false)) {
    return NONE
  }
  const wasExcluded = written.parts.some((part) => {
    const before = part.part('not')
    return before && comparison.exact.compare(before, [excluded]).length === 0
  })
  return wasExcluded ? NONE : problem('NOT_TYPE_EXTENDED', '/not')
}

function checkCondition(
  reader: Schema,
  written: WriterConstraints,
  comparison: Comparison,
): readonly Problem[] {
  const condition = reader.part('if')
  if (!condition) return NONE
  const { exact } = comparison
  const conditional = written.parts.flatMap((part) => {
    const before = part.part('if')
    return before ? [{ part, before }] : []
  })
  // If the new condition holds, weaker old conditions hold too. If it fails, stronger old conditions
  // fail too.
  const thens = conditional
    .filter(({ before }) => exact.compare(before, [condition]).length === 0)
    .flatMap(({ part }) => part.part('then') ?? [])
  const elses = conditional
    .filter(({ before }) => exact.compare(condition, [before]).length === 0)
    .flatMap(({ part }) => part.part('else') ?? [])
  const [thenPart, elsePart] = [reader.part('then'), reader.part('else')]
  return [
    ...(thenPart
      ? under('/then', comparison.compareSame(thenPart, written, [condition, ...thens]))
      : NONE),
    ...(elsePart ? under('/else', comparison.compareSame(elsePart, written, elses)) : NONE),
  ]
}

const BRANCHES = [...CONDITIONAL, ...REFERENCES, 'allOf']

function checkUnevaluated(
  reader: Schema,
  written: WriterConstraints,
  comparison: Comparison,
): readonly Problem[] {
  // Unchanged branches evaluate the same properties and items as before.
  const alike = written.parts.filter((part) =>
    BRANCHES.every((keyword) => comparison.equality.hasSame(keyword, reader, part)),
  )
  const hasProperties = alike.some((part) => part.part('unevaluatedProperties'))
  const hasItems = alike.some(
    (part) =>
      part.part('unevaluatedItems') &&
      (!mayContain(reader) || leavesNoMoreItems(reader, part, comparison)),
  )
  return [
    ...checkRest('Properties', unevaluatedProperties(reader, !hasProperties), written, comparison),
    ...checkRest('Items', unevaluatedItems(reader, !hasItems), written, comparison),
  ]
}

/** Returns whether the items that `contains` leaves unevaluated were so before, and are still valid. */
function leavesNoMoreItems(reader: Schema, before: Schema, { exact, equality }: Comparison) {
  const isCovered = (reader?: Schema, before?: Schema) =>
    !before || (reader !== undefined && exact.compare(reader, [before]).length === 0)
  return (
    ['additionalItems', 'items', 'prefixItems'].every((keyword) =>
      equality.hasSame(keyword, reader, before),
    ) &&
    isCovered(reader.part('contains'), before.part('contains')) &&
    isCovered(reader.part('unevaluatedItems'), before.part('unevaluatedItems'))
  )
}

function checkRest(
  what: 'Items' | 'Properties',
  schema: Schema | undefined,
  written: WriterConstraints,
  comparison: Comparison,
): readonly Problem[] {
  const problems = schema ? comparison.compareSame(schema, written) : NONE
  return problems.map(({ type, path }) => ({
    type,
    path: path.replace(/^\/(additional(Properties|Items)|items)/, `/unevaluated${what}`),
  }))
}
