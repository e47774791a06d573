// The messages about settings that can delete records which earlier settings retain.

import type { StricterSetting } from '../../harness/seed/cleanup-hold.js'
import { UNKNOWN_LIMIT } from '../../harness/seed/cleanup-settings.js'
import { listed } from '../../util/format.js'
import { groupBy } from '../../util/group-by.js'

const MAX_NAMED_TOPICS = 20

/** Returns one message with the remedies, or undefined if no topic is held. */
export function describeHold(held: readonly StricterSetting[] = []): string | undefined {
  if (held.length === 0) return undefined
  const topics = [...new Set(held.map(({ topic }) => topic))]
  const causes = byCause(held).map(([cause, affected]) =>
    affected.length === topics.length ? cause : `${cause} for ${topicsText(affected)}`,
  )
  return `The broker deletes no records of ${topicsText(topics)}, because ${causes.join(', and ')}. To keep them, restore the earlier value. To apply the new one, run: samsa up --accept-data-loss`
}

/** Like {@link describeHold}, for a broker that applies the settings. */
export function describeDeletions(stricter: readonly StricterSetting[]): string | undefined {
  if (stricter.length === 0) return undefined
  const clauses = byCause(stricter).map(
    ([cause, topics]) =>
      `${cause}, so the broker can delete older records of ${topicsText(topics)}`,
  )
  return `${clauses.join('; ')}. To keep them, stop the broker now, and restore the setting`
}

const topicsText = (topics: readonly string[]): string =>
  listed(topics.toSorted(), MAX_NAMED_TOPICS)

const byCause = (stricter: readonly StricterSetting[]): [cause: string, topics: string[]][] =>
  [...groupBy(stricter, causeOf)].map(([cause, same]) => [cause, same.map(({ topic }) => topic)])

function causeOf({ setting, before, after }: StricterSetting): string {
  const name = setting.startsWith('log.') ? setting : `the topic config ${setting}`
  if (before === UNKNOWN_LIMIT) return `${name} is ${after}, and its earlier value is unknown`
  return `${name} has changed from ${before || 'an empty list'} to ${after}`
}
