import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type Teardown, temporaryDirectory } from './teardown.ts'

/** File contents by relative path. */
export type Files = Readonly<Record<string, string | Buffer>>

export function writeFiles(directory: string, files: Files): void {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true })
    writeFileSync(join(directory, name), content)
  }
}

/** Creates a temporary directory with these files. */
export function directoryWith(t: Teardown, files: Files): string {
  const directory = temporaryDirectory(t)
  writeFiles(directory, files)
  return directory
}
