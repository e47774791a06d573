/** Removes the oldest entry of a collection that exceeds its maximum size. */
export function evictOldest<K>(all: Set<K> | Map<K, unknown>, maxSize: number): void {
  if (all.size > maxSize) all.delete(all.keys().next().value!)
}
