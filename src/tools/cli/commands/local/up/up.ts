import { resolve } from 'node:path'
import { absolutePath, currentDirectory } from '../../../../../env/disk/absolute-path.ts'
import { namedPathType } from '../../../../../env/disk/host-files.ts'
import { onStopSignal } from '../../../../../env/process/signals.ts'
import { pause, systemClock } from '../../../../../env/time/clock.ts'
import { listed } from '../../../../../util/format.ts'
import { DEFAULT_PROFILE, profileIn } from '../../../../embedded/options/profiles.ts'
import { overridePathOf } from '../../../../embedded/project/override-path.ts'
import type { CommandContext, CommandOutput } from '../../../context/command.ts'
import {
  type BrokerState,
  dataDirectoriesOf,
  localAddressOf,
  REFRESH_MS,
} from '../../../discovery/broker-record.ts'
import { readMarker, writeMarker } from '../../../discovery/data-directory.ts'
import { findProjectBroker } from '../../../discovery/local-brokers.ts'
import {
  changedFiles,
  describeExposure,
  describeHeldTopics,
  otherReleaseOf,
  restartObstacle,
} from '../../../discovery/project-changes.ts'
import type { LocalProject } from '../../../discovery/project-discovery.ts'
import type { Environment } from '../../../parsing/environment.ts'
import type { Flag } from '../../../parsing/options.ts'
import { launch, startedOf } from '../../../start/launch.ts'
import { putBack, setAside } from '../../../start/project-data.ts'
import { OLD_DATA_VARIABLE } from '../../../start/remembered-ports.ts'
import { displayPath, welcome } from '../../../start/welcome.ts'
import { warnAboutOtherAddress } from '../other-address.ts'
import { type CheckedStart, CONFIRM_FLAG, checkStart, type UpRequest } from './checks.ts'
import { describeNewDifferences } from './new-differences.ts'
import { restoreBroker } from './restore.ts'

/** Maximum time in ms to wait until a running broker has compared changed data with its seed. */
const STALE_WAIT_MS = 1.25 * REFRESH_MS
const STALE_POLL_MS = 100

/** Runs `samsa up`. The caller holds the project's lock. */
export async function up(
  call: CommandContext<{ fresh: Flag; [CONFIRM_FLAG]: Flag }>,
  project: LocalProject,
): Promise<CommandOutput> {
  const { environment } = call
  const deadlineMs = systemClock.monotonicMs() + STALE_WAIT_MS
  let running = await findProjectBroker(project, environment)
  while (running?.state.isStale && systemClock.monotonicMs() < deadlineMs) {
    await pause(systemClock, STALE_POLL_MS)
    running = await findProjectBroker(project, environment)
  }
  const isFresh = call.has('fresh')
  const request = { isFresh, isConfirmed: call.has(CONFIRM_FLAG), running, environment }
  let reasons: readonly string[] = []
  if (running !== undefined) {
    const edits = describeEditedFiles(running.state)
    const obstacle = restartObstacle(running.state)
    reasons = [...edits, ...describeOtherChanges(running.state, environment)]
    if (obstacle === undefined)
      reasons = [...reasons, ...describeDataChanges(running.state, request)]
    const isOptional = obstacle === undefined ? reasons.length === 0 : edits.length === 0
    if (isOptional && !isFresh) return reportRunning(running.state, reasons, call)
    if (obstacle !== undefined) throw notRestarted(running.state, edits, obstacle)
  }
  const report = call.has('json') ? call.notify : call.print
  const { state, oldData } = await inDirectory(project.directory, async () => {
    const start = await checkStart(request).catch((error: Error) => {
      if (running !== undefined)
        error.message = `the broker at ${localAddressOf(running.state)} keeps running unchanged: ${error.message}`
      throw error
    })
    if (running !== undefined) {
      await running.stop()
      // A fresh start does not depend on the edits, but the user must learn of another release.
      const stated = isFresh ? describeRelease(running.state) : reasons
      report(describeStop(running.state, stated, start.data))
    }
    return startOrRestore(start, request, report)
  })
  const differences = describeNewDifferences(state)
  if (differences !== undefined) call.notify(`warning: ${differences}`)
  if (oldData !== undefined) report(`the old data is in ${oldData}`)
  warnAboutOtherAddress(state, call)
  const file = state.project?.file
  const started = {
    ...startedOf(state),
    projectNote: file && `its project file is ${displayPath(file)}${overrideNote(state)}`,
  }
  return {
    json: { action: running ? 'restarted' : 'started', ...summaryOf(state), oldData },
    lines: welcome(started, environment, call.isTerminal ? 'up' : undefined),
  }
}

/** Starts the new broker. After a failure, it puts the data back, and starts the earlier broker again. */
async function startOrRestore(
  start: CheckedStart,
  request: UpRequest,
  report: (line: string) => void,
): Promise<{ readonly state: BrokerState; readonly oldData: string | undefined }> {
  const { data, args } = start
  const { isFresh, running, environment } = request
  let oldData: string | undefined
  try {
    if (isFresh) oldData = await setAside(data)
    // A signal ends this process during the launch, without moving the data back.
    const removeListener = onStopSignal(() => {
      if (oldData !== undefined) report(`the old data is in ${oldData}`)
    })
    const flags = request.isConfirmed ? [`--${CONFIRM_FLAG}`] : []
    const variables = { [OLD_DATA_VARIABLE]: oldData ?? '' }
    const state = await launch(['start', ...flags], environment, variables).finally(removeListener)
    if (args.project?.file === undefined) markWithoutFile(data)
    return { state, oldData }
  } catch (error) {
    const results: string[] = []
    let canRestore = running !== undefined
    if (oldData !== undefined) {
      await putBack(data, oldData).catch((cause: Error) => {
        results.push(`the old data is in ${oldData}, and was not moved back (${cause.message})`)
        canRestore = false
      })
    }
    if (canRestore) results.push(await restoreBroker(running!.state, environment))
    if (results.length > 0 && error instanceof Error)
      error.message = `the start failed, and ${results.join('; ')}: ${error.message}`
    throw error
  }
}

/** Lets the commands in subdirectories find a project that has no file. */
function markWithoutFile(data: string): void {
  const { hasFreePort, reported } = readMarker(data) ?? {}
  writeMarker(data, { file: null, hasFreePort, reported })
}

/** Describes the edited files, and the data directories that were deleted, as by `git clean`. */
function describeEditedFiles(state: BrokerState): readonly string[] {
  const deleted = dataDirectoriesOf(state).filter((path) => namedPathType(path) === undefined)
  const changed = [...changedFiles(state.project!), ...deleted]
  return changed.length === 0 ? [] : [`${listed(changed)} changed`]
}

/** Describes the other ways in which a running broker differs from a new one. */
function describeOtherChanges(state: BrokerState, environment: Environment): readonly string[] {
  const { options, hasFlags, isRestored } = state.project!
  const profile =
    profileIn(environment) ?? (hasFlags ? state.profile : (options?.profile ?? DEFAULT_PROFILE))
  const hasOtherProfile = state.profile !== undefined && state.profile !== profile
  return [
    ...describeRelease(state),
    ...(hasOtherProfile ? [`it has the profile ${state.profile} instead of ${profile}`] : []),
    ...(isRestored ? ['it was restored after a failed start'] : []),
  ]
}

/** Describes what a restart would change in the data. */
function describeDataChanges(state: BrokerState, { isConfirmed }: UpRequest): readonly string[] {
  const restored = (state.differences ?? [])
    .filter(({ needsRestart, command }) => needsRestart && command === undefined)
    .map(({ resource, name }) => `${resource} ${name}`)
  return [
    ...(restored.length > 0 ? [`the seed restores ${listed(restored)}`] : []),
    ...(isConfirmed && state.heldTopics?.length ? ['the clean-up is confirmed'] : []),
  ]
}

function describeRelease(state: BrokerState): readonly string[] {
  const release = otherReleaseOf(state)
  return release === undefined ? [] : [`it is ${release}`]
}

function describeStop(state: BrokerState, reasons: readonly string[], newData: string): string {
  const cause = reasons.length === 0 ? '' : `, because ${reasons.join(', and ')}`
  const [data] = dataDirectoriesOf(state)
  const isLeft = data !== undefined && data !== resolve(newData) && namedPathType(data)
  return `stopped ${localAddressOf(state)}${cause}${isLeft ? `; its data stays in ${data}` : ''}`
}

function overrideNote({ project }: BrokerState): string {
  const path = overridePathOf(absolutePath(project!.file!))!
  return path in project!.digests ? `, with ${displayPath(path)}` : ''
}

const summaryOf = (state: BrokerState) => ({
  addresses: localAddressOf(state),
  pid: state.pid,
  projectFile: state.project?.file ?? null,
  differences: state.differences ?? [],
  heldTopics: state.heldTopics ?? [],
})

/** @param reasons why a broker that `samsa up` could restart would be restarted */
function reportRunning(
  state: BrokerState,
  reasons: readonly string[],
  call: CommandContext,
): CommandOutput {
  const { notify } = call
  for (const warning of [
    describeHeldTopics(state),
    describeNewDifferences(state),
    describeExposure(state.exposure),
  ]) {
    if (warning !== undefined) notify(`warning: ${warning}`)
  }
  warnAboutOtherAddress(state, call)
  if (state.project!.hasFlags || reasons.length > 0) {
    const verb = reasons.length === 0 ? 'may differ' : 'differs'
    const how = reasons.length === 0 ? ',' : ` (${reasons.join(', and ')}), and was not restarted,`
    notify(
      `warning: the broker ${verb} from the one that samsa up starts${how} because ${restartObstacle(state)}, and run samsa up again`,
    )
  }
  return {
    json: { action: 'none', ...summaryOf(state) },
    lines: [`samsa is already running at ${localAddressOf(state)}`],
  }
}

function notRestarted(state: BrokerState, edits: readonly string[], obstacle: string): Error {
  const cause = edits.length === 0 ? '' : `${edits.join()}, but `
  return new Error(
    `${cause}the broker at ${localAddressOf(state)} was not restarted, because ${obstacle}, and repeat this command`,
  )
}

/** Relative paths, also those in settings, then mean the same from each subdirectory. */
async function inDirectory<T>(directory: string, task: () => Promise<T>): Promise<T> {
  const original = currentDirectory()
  process.chdir(directory)
  try {
    return await task()
  } finally {
    // The original directory can be inside the data directory.
    if (original !== undefined && namedPathType(original) !== undefined) process.chdir(original)
  }
}
