import type { Test } from '#tap'
import { runCommand } from '../../src/tools/cli/run.ts'
import { WITHOUT_NOTES } from './stderr.ts'
import { temporaryDirectory } from './teardown.ts'

/** Runs samsa commands in this process, with `--json` and a temporary state directory. */
export function commandLine(t: Test) {
  const directory = temporaryDirectory(t)
  const environment = { XDG_STATE_HOME: directory, TMPDIR: directory }
  const exitCodes: number[] = []
  const streams = {
    ...WITHOUT_NOTES,
    notify: () => {},
    setExitCode: (code: number) => void exitCodes.push(code),
  }
  const run = async ([name, ...args]: string[], variables = {}) => {
    const lines = await runCommand(
      name!,
      [...args, '--json'],
      { ...environment, ...variables },
      undefined,
      streams,
    )
    return JSON.parse(lines.at(-1)!)
  }
  return { environment, exitCodes, run }
}
