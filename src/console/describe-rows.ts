import { yieldToEventLoop } from '../env/time/scheduler.js'

/**
 * Describes the first `limit` items of a list. With `all`, which a sorted table needs, describes every item,
 * `limit` at a time.
 */
export async function describeRows<T, R>(
  items: readonly T[],
  { limit, all }: { readonly limit: number; readonly all: boolean },
  describe: (items: readonly T[]) => Promise<readonly R[]>,
): Promise<readonly R[]> {
  const rows = [...(await describe(items.slice(0, limit)))]
  for (let start = limit; all && start < items.length; start += limit) {
    await yieldToEventLoop()
    rows.push(...(await describe(items.slice(start, start + limit))))
  }
  return rows
}
