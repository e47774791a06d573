// The message about the differences between a broker's data and its seeds.

import type { SeedDifference } from '../../harness/seed/seed-comparison.js'
import { shellQuote } from '../../util/shell-quote.js'
import type { BrokerState } from './broker-record.js'

const MAX_LISTED = 5

/** Returns one message with the remedy, or undefined if there are no differences. */
export function describeDifferences(
  state: BrokerState,
  differences: readonly SeedDifference[] = [],
): string | undefined {
  if (differences.length === 0) return undefined
  const texts = differences
    .slice(0, MAX_LISTED)
    .map(({ resource, name, text }) => `${resource} ${name} ${text}`)
  if (differences.length > MAX_LISTED) texts.push(`and ${differences.length - MAX_LISTED} more`)
  const retention = differences.some(({ kind }) => kind === 'expired')
    ? ' The topic config retention.ms=-1 turns retention off.'
    : ''
  return `The data differs from the seed: ${texts.join('; ')}.${retention} ${adviceFor(state, differences)}`
}

function adviceFor(
  { isBackground, directories, project }: BrokerState,
  differences: readonly SeedDifference[],
): string {
  const reload = 'To load the seed again,'
  if (directories === null) return `${reload} restart the broker`
  if (project === undefined || project.hasFlags)
    return `${reload} start with an empty data directory`
  if (!isBackground) return `${reload} stop the broker and run: samsa up --fresh`
  const hasSmallerStep = differences.every(({ remedy }) => remedy !== undefined)
  if (!hasSmallerStep || differences.length > MAX_LISTED) return `${reload} run: samsa up --fresh`
  const commands = new Set(differences.flatMap(commandOf))
  if (differences.some(({ remedy }) => remedy === 'reload' || remedy === 'restart'))
    commands.add('samsa up')
  const advice = `To match the seed, run: ${[...commands].join('; ')}`
  // Clients may have written to a topic that the seed still has.
  const isDeleting = differences.some(({ remedy }) => remedy === 'reload')
  return isDeleting ? `${advice} (or samsa up --fresh, which sets all data aside instead)` : advice
}

/** Returns the command that must precede a start, if any. */
function commandOf({ resource, name, remedy, config }: SeedDifference): string[] {
  if (remedy === 'restart') return []
  if (remedy === 'unset') return [`samsa configs unset topic ${shellQuote(name)} ${config}`]
  return [`samsa ${resource}s delete ${shellQuote(name)}`]
}
