import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** Creates a new empty directory that only its owner can read. */
export function createTemporaryDirectory(prefix: string): { path: string; remove(): void } {
  return fs.mkdtempDisposableSync(join(tmpdir(), prefix))
}

/** Runs `use` with a new empty directory, and then deletes the directory. */
export async function withTemporaryDirectory<T>(
  prefix: string,
  use: (path: string) => Promise<T>,
): Promise<T> {
  const path = await fs.promises.mkdtemp(join(tmpdir(), prefix))
  try {
    return await use(path)
  } finally {
    // A file that cannot be deleted, such as another user's, must not hide the result.
    await fs.promises.rm(path, { recursive: true, force: true, maxRetries: 5 }).catch(() => {})
  }
}
