import { writePrivateFile } from '../../../../../env/disk/host-files.ts'
import { withTemporaryDirectory } from '../../../../../env/disk/temporary-directory.ts'
import { type BrokerState, localAddressOf } from '../../../discovery/broker-record.ts'
import { changedFiles } from '../../../discovery/project-changes.ts'
import type { Environment } from '../../../parsing/environment.ts'
import { launch } from '../../../start/launch.ts'
import { RESTORE_VARIABLE } from '../../../start/options/resolve-arguments.ts'

/**
 * Starts a broker again that a failed restart has stopped. The working directory must be the project's.
 * @returns a clause about the result
 */
export async function restoreBroker(state: BrokerState, environment: Environment): Promise<string> {
  try {
    const restored = await startAgain(state, environment)
    return `the earlier broker is running again at ${localAddressOf(restored)}`
  } catch (error) {
    return `the earlier broker is stopped, and could not be started again (${(error as Error).message})`
  }
}

async function startAgain(
  { project, profile }: BrokerState,
  environment: Environment,
): Promise<BrokerState> {
  if (project!.options === undefined) {
    if (changedFiles(project!).length === 0) return launch(['start'], environment)
    throw new Error('its release has not recorded its options; revert the files, and run samsa up')
  }
  // The options include passwords, so they do not belong in the environment.
  return withTemporaryDirectory('samsa-up-', (directory) => {
    const path = `${directory}/project.json`
    writePrivateFile(path, JSON.stringify(project))
    return launch(['start'], environment, {
      [RESTORE_VARIABLE]: path,
      SAMSA_PROFILE: profile!,
    })
  })
}
