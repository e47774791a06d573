import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Teardown, temporaryDirectory } from './teardown.ts'

/** Returns the path of a module for `node --require`, which replaces entries of `process.versions`. */
export function fakeVersions(t: Teardown, versions: Readonly<Record<string, string>>): string {
  const path = join(temporaryDirectory(t), 'versions.cjs')
  const value = `{ ...process.versions, ...${JSON.stringify(versions)} }`
  writeFileSync(path, `Object.defineProperty(process, 'versions', { value: ${value} })`)
  return path
}
