import { integer } from '../../http/schema.ts'

/** Pagination parameters of routes that return a list. */
export const paged = { offset: integer(), limit: integer() }

export interface Page {
  /** The number of items to skip. */
  readonly offset?: number
  /** The maximum number of items. Negative means unlimited, which is the default. */
  readonly limit?: number
}

export function pageOf<T>(all: readonly T[], { offset = 0, limit = -1 }: Page): readonly T[] {
  const first = Math.max(0, offset)
  return all.slice(first, limit < 0 ? undefined : first + limit)
}
