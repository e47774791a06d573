// The messages about settings that can delete records which earlier settings retain.

import { listed } from '../../../util/format.ts'
import type { StricterSetting } from './cleanup-hold.ts'
import { UNKNOWN_LIMIT } from './cleanup-settings.ts'

const MAX_NAMED_TOPICS = 20

/**
 * Returns one message with the remedies, or undefined if no topic is held.
 * @param confirmation the step that ends the hold, in the imperative
 */
export function describeHold(
  held: readonly StricterSetting[],
  confirmation: string,
): string | undefined {
  if (held.length === 0) return undefined
  const topics = [...new Set(held.map(({ topic }) => topic))]
  const causes = byCause(held).map(([cause, affected]) =>
    affected.length === topics.length ? cause : `${cause} for ${topicsText(affected)}`,
  )
  return `The broker deletes no records of ${topicsText(topics)}, because ${causes.join(', and ')}. To keep them, restore the earlier value. To apply the new one, ${confirmation}`
}

const topicsText = (topics: readonly string[]): string =>
  listed(topics.toSorted(), MAX_NAMED_TOPICS)

const byCause = (stricter: readonly StricterSetting[]): [cause: string, topics: string[]][] =>
  [...Map.groupBy(stricter, causeOf)].map(([cause, same]) => [
    cause,
    same.map(({ topic }) => topic),
  ])

function causeOf({ setting, before, after }: StricterSetting): string {
  const name = setting.startsWith('log.') ? setting : `the topic config ${setting}`
  if (before === UNKNOWN_LIMIT) return `${name} is ${after}, and its earlier value is unknown`
  return `${name} has changed from ${before || 'an empty list'} to ${after}`
}
