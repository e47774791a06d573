import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Teardown, temporaryDirectory } from '../../support/teardown.ts'

/** Returns an environment in which a Linux program fails to start if it needs libatomic. */
export function withoutLibatomic(t: Teardown): Record<string, string> {
  const folder = temporaryDirectory(t)
  writeFileSync(join(folder, 'libatomic.so.1'), '')
  return { LD_LIBRARY_PATH: folder }
}
