import { yieldToEventLoop } from '../../env/time/scheduler.ts'

/** Maximum number of rows in a sorted table, which a page also polls. */
export const MAX_SORTED_ROWS = 10_000

/**
 * Describes the first `limit` items of a list. With `all`, which a sorted table needs, describes up to
 * {@link MAX_SORTED_ROWS}, `limit` at a time.
 */
export async function describeRows<T, R>(
  items: readonly T[],
  { limit, all }: { readonly limit: number; readonly all: boolean },
  describe: (items: readonly T[]) => Promise<readonly R[]>,
): Promise<readonly R[]> {
  const rows = [...(await describe(items.slice(0, limit)))]
  const end = all ? Math.min(items.length, MAX_SORTED_ROWS) : 0
  for (let start = limit; start < end; start += limit) {
    await yieldToEventLoop()
    rows.push(...(await describe(items.slice(start, Math.min(start + limit, end)))))
  }
  return rows
}
