import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { mustRun } from '../examples/package.ts'

const BUILD_TIMEOUT_MS = 900_000

/** The released commits whose data must keep opening, oldest first. */
export const RELEASES = [
  '6cc1c055',
  '56dc353f',
  '725d4324',
  '9d296d84',
  'f21dfa92',
  '7f9eb37b',
  'db2e462a',
  '40efbe9c',
  'ab920cd2',
  'aff6a86e',
  'ef700e36',
] as const
export type Release = (typeof RELEASES)[number]

export const isAtLeast = (release: Release, oldest: Release): boolean =>
  RELEASES.indexOf(release) >= RELEASES.indexOf(oldest)

/** Extracts a commit, or a folder of it (`COMMIT:PATH`), from the git history. */
export async function extract(tree: string, folder: string): Promise<void> {
  const script = 'set -o pipefail; git archive "$0" | tar -x -C "$1"'
  await mustRun('bash', ['-c', script, tree, folder])
}

/** Builds a release, unless it is cached, and returns its `dist` directory. */
export async function buildRelease(release: Release): Promise<string> {
  const cwd = join(homedir(), '.cache/samsa-test-releases', release)
  const done = join(cwd, 'done')
  if (!existsSync(done)) {
    rmSync(cwd, { recursive: true, force: true })
    mkdirSync(cwd, { recursive: true })
    await extract(release, cwd)
    await mustRun('npm', ['ci', '--no-audit', '--no-fund'], { cwd, timeoutMs: BUILD_TIMEOUT_MS })
    writeFileSync(done, '')
  }
  return join(cwd, 'dist')
}
