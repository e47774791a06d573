// Reports the state in which an operation with several changes has failed.

import { isRetriable } from '../../client/retry.ts'
import { NetworkError } from '../../env/net/network.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { addToMessage } from '../../util/error-message.ts'
import { listed } from '../../util/format.ts'

const MAX_LISTED = 20

export interface Change<T = unknown> {
  /** The changed object, such as `topic orders`. */
  readonly name: string
  readonly apply: () => Promise<T>
}

/** The result of a change that has been attempted. */
export interface Outcome {
  readonly name: string
  /** Undefined after a success. */
  readonly error: unknown
}

/**
 * Applies changes in order, up to the first that fails.
 *
 * @param verb a past participle, such as `deleted`
 * @throws the error of that change, with the state of all changes
 */
export async function applyInOrder<T>(verb: string, changes: readonly Change<T>[]): Promise<T[]> {
  const results: T[] = []
  for (const [index, { name, apply }] of changes.entries()) {
    try {
      results.push(await apply())
    } catch (error) {
      const applied = changes.slice(0, index).map(({ name }) => ({ name, error: undefined }))
      const omitted = changes.slice(index + 1).map(({ name }) => name)
      requireAllApplied(verb, [...applied, { name, error }], omitted)
    }
  }
  return results
}

/** Like {@link applyInOrder}, but attempts all changes concurrently, and waits for each. */
export async function applyConcurrently(verb: string, changes: readonly Change[]): Promise<void> {
  const outcomes = changes.map(({ name, apply }) =>
    apply().then(
      () => ({ name, error: undefined }),
      (error: unknown) => ({ name, error }),
    ),
  )
  requireAllApplied(verb, await Promise.all(outcomes))
}

/**
 * @param omitted the names of the changes that were not attempted
 * @throws the first error. If any change may have been applied, it has the state of all.
 */
export function requireAllApplied(
  verb: string,
  outcomes: readonly Outcome[],
  omitted: readonly string[] = [],
): void {
  const failed = outcomes.filter(({ error }) => error !== undefined)
  if (failed.length === 0) return
  const namesOf = (some: readonly Outcome[]): string[] => some.map(({ name }) => name)
  const applied = namesOf(outcomes.filter(({ error }) => error === undefined))
  const unknown = namesOf(failed.filter(({ error }) => mayHaveApplied(error)))
  const rejected = namesOf(failed.filter(({ error }) => !mayHaveApplied(error)))
  const { error } = failed[0]!
  const isSingle = outcomes.length + omitted.length === 1
  if (!(error instanceof Error) || isSingle || applied.length + unknown.length === 0) throw error
  const states = [
    [verb, applied],
    [`possibly ${verb}`, unknown],
    [`not ${verb}`, [...rejected, ...omitted]],
  ] as const
  const parts = states
    .filter(([, names]) => names.length > 0)
    .map(([state, names]) => `${state}: ${listed(names, MAX_LISTED)}`)
  addToMessage(error, ` (${parts.join('; ')})`)
  throw error
}

/** After a timeout, a failover or a lost connection, the cluster may have applied the request. */
function mayHaveApplied(error: unknown): boolean {
  if (error instanceof KafkaError)
    return isRetriable(error) || error.code === ErrorCode.UNKNOWN_SERVER_ERROR
  // The rejections of the control API and of the file system have a code.
  return error instanceof NetworkError || (error as { code?: unknown }).code === undefined
}

/** Runs a step before or after the changes. Its error gets the note, such as `nothing was deleted`. */
export async function withFailureNote<T>(note: string, step: () => Promise<T>): Promise<T> {
  try {
    return await step()
  } catch (error) {
    if (error instanceof Error) addToMessage(error, ` (${note})`)
    throw error
  }
}
