// Passes the error of a background broker's start to its launcher.
import { writePrivateFile } from '../../../env/disk/host-files.ts'
import { NodeDisk } from '../../../env/disk/node-disk.ts'
import { adviceOf, problemOf, withAdvice } from '../../../util/error-message.ts'
import type { Environment } from '../parsing/environment.ts'
import { BACKGROUND_VARIABLE } from './broker-record.ts'
import { listStateDirectories } from './state-directory.ts'

const FAILURE_FILE = 'failure.json'

/** Does nothing unless this process is a background broker. */
export function writeStartFailure(error: unknown, environment: Environment): void {
  const directory = environment[BACKGROUND_VARIABLE]
  if (directory === undefined) return
  try {
    if (!listStateDirectories(new NodeDisk(), environment).includes(directory)) return
    const failure = { problem: problemOf(error), advice: adviceOf(error) }
    writePrivateFile(`${directory}/${FAILURE_FILE}`, JSON.stringify(failure))
  } catch {
    // The launcher then shows the log.
  }
}

/** @param directory the broker's state directory */
export function readStartFailure(directory: string): Error | undefined {
  const content = new NodeDisk().readFile(`${directory}/${FAILURE_FILE}`)
  if (content === undefined) return undefined
  const { problem, advice } = JSON.parse(content.toString('utf8'))
  return withAdvice(new Error(problem), ...advice)
}
