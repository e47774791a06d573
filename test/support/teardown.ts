import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** The teardown hook of a test, from tap or another runner. */
export interface Teardown {
  teardown(handler: () => unknown): void
}

/** Creates a directory that is removed when the test ends. */
export function temporaryDirectory(t: Teardown): string {
  // On macOS, the temporary directory is behind a symbolic link, which `process.cwd()` resolves.
  const directory = mkdtempSync(join(realpathSync(tmpdir()), 'samsa-test-'))
  t.teardown(() => rmSync(directory, { recursive: true, force: true, maxRetries: 5 }))
  return directory
}
