import { printStderr } from '../../src/tools/cli/terminal/terminal.ts'

/** Overrides for `runCommand` that omit notes such as "reading FILE as a table". The test must still assert warnings. */
export const WITHOUT_NOTES = {
  printStderr(line: string): void {
    if (line.startsWith('samsa: warning: ')) printStderr(line)
  },
}

/**
 * Collects what this process writes to stderr until `work` ends, instead of printing it. The warnings of
 * `samsa seed` do not pass through the command's host. Calls must not overlap.
 */
export async function collectStderr<T>(lines: string[], work: () => Promise<T>): Promise<T> {
  const { write } = process.stderr
  process.stderr.write = (chunk) => {
    lines.push(String(chunk).trimEnd())
    return true
  }
  try {
    return await work()
  } finally {
    process.stderr.write = write
  }
}
