/**
 * Removes the items from `queue` and runs them, with a total weight of at most `capacity`. The first
 * item that fits starts next. An item that exceeds the capacity runs alone.
 */
export async function runQueue<Item>(
  queue: Item[],
  capacity: number,
  run: (item: Item) => Promise<void>,
  weightOf: (item: Item) => number,
): Promise<void> {
  const running = new Set<Promise<void>>()
  let load = 0
  while (queue.length > 0) {
    const index = queue.findIndex((item) => running.size === 0 || load + weightOf(item) <= capacity)
    if (index === -1) {
      await Promise.race(running)
      continue
    }
    const item = queue.splice(index, 1)[0]!
    load += weightOf(item)
    const finished: Promise<void> = run(item).then(() => {
      load -= weightOf(item)
      running.delete(finished)
    })
    running.add(finished)
  }
  await Promise.all(running)
}
