import { compareDecimals, type Decimal } from './decimal.ts'

export type Side = 'minimum' | 'maximum'

/** A lower or upper bound on a number. */
export interface Bound {
  readonly value: Decimal
  readonly isExclusive: boolean
}

/** Returns whether every number that satisfies `inner` also satisfies `outer`. */
export function isWithin(side: Side, inner: Bound, outer: Bound): boolean {
  const order = compareDecimals(inner.value, outer.value) * (side === 'minimum' ? 1 : -1)
  return order > 0 || (order === 0 && (inner.isExclusive || !outer.isExclusive))
}

/** Returns the stricter of two bounds. */
export const stricter = (side: Side, a: Bound | undefined, b: Bound | undefined) =>
  a && (!b || isWithin(side, a, b)) ? a : b
