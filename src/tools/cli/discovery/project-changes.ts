// Describes how a project's broker differs from the project's files.

import { relative } from 'node:path'
import { absolutePath } from '../../../env/disk/absolute-path.ts'
import { namedPathType } from '../../../env/disk/host-files.ts'
import { VERSION } from '../../../env/process/version.ts'
import { listed, plural } from '../../../util/format.ts'
import { overridePathOf } from '../../embedded/project/override-path.ts'
import { contentDigest } from '../../embedded/seed/digests.ts'
import { describeHold } from '../../embedded/seed/held-topics.ts'
import { diskStorage } from '../../embedded/seed/seed-storage.ts'
import type { BrokerState, Exposure } from './broker-record.ts'
import { type BrokerProject, projectFileIn } from './project-discovery.ts'
import { describeDifferences } from './seed-differences.ts'

/** Lists the files that have changed since a broker read them, relative to the project's directory. */
export function changedFiles({ directory, file, digests }: BrokerProject): readonly string[] {
  const changed = Object.keys(digests).filter((path) => currentDigest(path) !== digests[path])
  const added = file === undefined ? projectFileIn(directory) : undefined
  const override = file && overridePathOf(absolutePath(file))
  if (override && !(override in digests) && namedPathType(override) !== undefined)
    changed.push(override)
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

/** Returns one message with the remedy, or undefined if the files are unchanged since the broker's start. */
export function describeEdits(state: BrokerState): string | undefined {
  const changed = state.project === undefined ? [] : changedFiles(state.project)
  if (changed.length === 0) return undefined
  const { directory, file } = state.project!
  if (file !== undefined && changed.includes(relative(directory, file)) && !namedPathType(file))
    return `${relative(directory, file)} is missing, and the broker keeps the settings that it had`
  return `${listed(changed)} changed after the broker started. To apply the changes, ${restartAdvice(state)}`
}

const restartAdvice = (state: BrokerState): string =>
  state.project && restartObstacle(state) === undefined ? 'run: samsa up' : 'restart the broker'

/** Returns a phrase about a broker's release, or undefined if it is the release of this command. */
export function otherReleaseOf({ version }: BrokerState): string | undefined {
  if (version === VERSION) return undefined
  return version === undefined
    ? 'an earlier release of samsa'
    : `release ${version} of samsa instead of ${VERSION}`
}

function describeRelease(state: BrokerState): string | undefined {
  const release = otherReleaseOf(state)
  return release && `The broker runs ${release}. To use this release, ${restartAdvice(state)}`
}

/** Returns a sentence about the listeners on all interfaces, or undefined if there are none. */
export function describeExposure(exposure: Exposure | undefined): string | undefined {
  if (exposure === undefined) return undefined
  const { ports, isAnonymous } = exposure
  const subject = `${plural(ports.length, 'Port')} ${listed(ports.map(String))} ${plural(ports.length, 'listens', 'listen')}`
  const reach = isAnonymous
    ? 'can read, write and delete all data without authentication'
    : 'can connect'
  return `${subject} on all interfaces, so other machines on your network ${reach}`
}

/** Returns one message with the remedies, or undefined if no topic is held. */
export function describeHeldTopics(state: BrokerState): string | undefined {
  const confirmation =
    state.project && restartObstacle(state) === undefined
      ? 'run: samsa up --accept-data-loss'
      : 'restart the broker with --accept-data-loss'
  return describeHold(state.heldTopics ?? [], confirmation)
}

/** Returns the messages about edited files, another release, differing data and held topics. */
export const describeChanges = (state: BrokerState): readonly string[] =>
  [
    describeEdits(state),
    describeRelease(state),
    describeDifferences(state, state.differences),
    describeHeldTopics(state),
  ].filter((text) => text !== undefined)
