import { spawnSync } from 'node:child_process'

const MAX_OUTPUT_BYTES = 2 ** 30

/** Runs git in a directory, and returns its output. @throws Error with git's message */
export function git(directory: string, args: readonly string[], input?: string): Buffer {
  const options = { cwd: directory, input, maxBuffer: MAX_OUTPUT_BYTES }
  const { error, status, stdout, stderr } = spawnSync('git', args, options)
  if (error !== undefined) throw new Error(`cannot run git: ${error.message}`, { cause: error })
  if (status !== 0) throw new Error(`git ${args[0]} failed: ${stderr.toString().trim()}`)
  return stdout
}
