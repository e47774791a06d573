import type * as Node from '../../time/time-limit.ts'

/** A page cannot interrupt its own code. */
export const finishesWithin: typeof Node.finishesWithin = (_timeoutMs, work) => {
  work(false)
  return true
}
