/** Maximum number of concurrent calls. */
const BATCH_SIZE = 16

/** Maps items in order, with few enough concurrent calls for requests to a shared server. */
export async function mapInBatches<T, R>(
  items: readonly T[],
  map: (item: T) => Promise<R>,
): Promise<R[]> {
  const results: R[] = []
  for (let start = 0; start < items.length; start += BATCH_SIZE) {
    results.push(...(await Promise.all(items.slice(start, start + BATCH_SIZE).map(map))))
  }
  return results
}
