import { WorkBudget, yieldToEventLoop } from '../../env/time/scheduler.ts'

/** Above this size, each step of parsing or encoding a schema can take milliseconds. */
const LARGE_BYTES = 64 * 1024
const ITEMS_PER_SLICE = 1000

/** Yields to the event loop between two processing steps if the input is large. */
export async function yieldIfLarge(length: number): Promise<void> {
  if (length > LARGE_BYTES) await yieldToEventLoop()
}

/** Like `Array.flatMap`, but yields to the event loop while it processes a long list. */
export async function flatMapInSlices<From, To>(
  items: readonly From[],
  visit: (item: From) => readonly To[],
): Promise<readonly To[]> {
  return (await new WorkBudget(ITEMS_PER_SLICE).map(items, visit)).flat()
}
