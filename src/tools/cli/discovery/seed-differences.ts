// The message about the differences between a broker's data and its seeds.

import { shellQuote } from '../../../util/shell-quote.ts'
import type { SeedDifference } from '../../embedded/seed/seed-comparison.ts'
import type { BrokerState } from './broker-record.ts'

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
  return `The data differs from the seed: ${texts.join('; ')}. ${adviceFor(state, differences.slice(0, MAX_LISTED))}`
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
  if (differences.some(({ command, needsRestart }) => !command && !needsRestart))
    return `${reload} run: samsa up --fresh`
  const deleted = differences.filter(({ command }) => command?.[1] === 'delete')
  // A deletion also removes the resource's other differences.
  const commands = differences.flatMap((each) => {
    const { command } =
      deleted.find(({ resource, name }) => resource === each.resource && name === each.name) ?? each
    return command ? [command] : []
  })
  if (differences.some(({ needsRestart }) => needsRestart)) commands.push(['up'])
  const lines = new Set(
    commands.map((args) => `samsa ${args.map((arg) => shellQuote(arg)).join(' ')}`),
  )
  // Clients may have written to a topic that the seed still has.
  const isReload = deleted.some(({ needsRestart }) => needsRestart)
  const alternative = isReload
    ? ' (or samsa up --fresh, which sets all data aside instead, and also works while consumers run)'
    : ''
  return `To match the seed, run: ${[...lines].join('; ')}${alternative}`
}
