import type { JournalEntry } from '../../../src/tools/diagnostics/journal-entry.ts'

/** Derives a topic, group and client name from a test title. */
export const nameOf = (title: string): string => title.replaceAll(/\W+/g, '-')

/** Returns whether a request succeeded without an injected fault. */
export const isSuccessful = ({ faults, outcome, errors }: JournalEntry): boolean =>
  faults.length === 0 && outcome === 'answered' && errors.length === 0

/** Runs jobs in order with limited concurrency, and returns their promises by name. */
export function runConcurrently<T>(
  jobs: ReadonlyMap<string, () => Promise<T>>,
  concurrency: number,
): ReadonlyMap<string, Promise<T>> {
  let running = 0
  const waiting: (() => void)[] = []
  const run = async (job: () => Promise<T>): Promise<T> => {
    if (running >= concurrency) await new Promise<void>((resolve) => waiting.push(resolve))
    else running++
    try {
      return await job()
    } finally {
      const next = waiting.shift()
      if (next === undefined) running--
      else next()
    }
  }
  const results = [...jobs].map(([name, job]) => [name, run(job)] as const)
  // Avoid an unhandled rejection: the result is awaited later.
  for (const [, result] of results) result.catch(() => {})
  return new Map(results)
}
