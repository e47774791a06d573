// Describes how a project's broker differs from the project's files.

import { relative } from 'node:path'
import { contentDigest } from '../../harness/seed/digests.js'
import type { SeedDifference } from '../../harness/seed/seed-comparison.js'
import { diskStorage } from '../../harness/seed/seed-storage.js'
import { listed } from '../../util/format.js'
import type { BrokerState } from './broker-record.js'
import { type BrokerProject, projectFileIn } from './project-discovery.js'

const MAX_LISTED = 5

/** Lists the files that have changed since a broker read them, relative to the project's directory. */
export function changedFiles({ directory, file, digests }: BrokerProject): readonly string[] {
  const changed = Object.keys(digests).filter((path) => currentDigest(path) !== digests[path])
  const added = file === undefined ? projectFileIn(directory) : undefined
  return (added === undefined ? changed : [added]).map((path) => relative(directory, path))
}

function currentDigest(path: string): string | undefined {
  try {
    const content = diskStorage.read(path, Number.POSITIVE_INFINITY)
    return content && contentDigest(content)
  } catch {
    // The next start reports why it is unreadable.
    return undefined
  }
}

/** Returns why `samsa up` does not restart a broker and how to stop it, or undefined if it does. */
export function restartObstacle({
  isBackground,
  directories,
  project,
  pid,
}: BrokerState): string | undefined {
  if (!isBackground) return `it runs in the foreground (process ${pid}). Stop it there`
  if (directories === null) return 'its data is in memory. Discard the data with samsa down'
  if (project?.hasFlags)
    return 'it was started with flags, or by an earlier release. Stop it with samsa down'
  return undefined
}

/** Returns one message with the remedy, or undefined if the data matches the seeds. */
export function describeDifferences(state: BrokerState): string | undefined {
  const { differences = [] } = state
  if (differences.length === 0) return undefined
  const texts = differences
    .slice(0, MAX_LISTED)
    .map(({ resource, name, text }) => `${resource} ${name} ${text}`)
  if (differences.length > MAX_LISTED) texts.push(`and ${differences.length - MAX_LISTED} more`)
  const retention = differences.some(isExpiry)
    ? ' The topic config retention.ms=-1 turns retention off.'
    : ''
  return `The data differs from the seed: ${texts.join('; ')}.${retention} To load the seed again, ${reloadAdvice(state)}`
}

const isExpiry = ({ kind }: SeedDifference): boolean => kind === 'expired'

function reloadAdvice({ isBackground, directories, project }: BrokerState): string {
  if (directories === null) return 'restart the broker'
  if (project === undefined || project.hasFlags) return 'start with an empty data directory'
  return `${isBackground ? '' : 'stop the broker and '}run: samsa up --fresh`
}

/** Returns one message with the remedy, or undefined if the files are unchanged since the broker's start. */
export function describeEdits(state: BrokerState): string | undefined {
  const changed = state.project === undefined ? [] : changedFiles(state.project)
  if (changed.length === 0) return undefined
  const advice = restartObstacle(state) === undefined ? 'run: samsa up' : 'restart the broker'
  return `${listed(changed)} changed after the broker started. To apply the changes, ${advice}`
}

/** Returns the messages about edited files and differing data. */
export const describeChanges = (state: BrokerState): readonly string[] =>
  [describeEdits(state), describeDifferences(state)].filter((text) => text !== undefined)
