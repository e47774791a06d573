import { readFileSync } from 'node:fs'
import { join } from 'node:path'

/** The fields of package.json that the scripts use. */
export interface Manifest {
  readonly name: string
  readonly version: string
  readonly main?: string
  readonly dependencies?: Record<string, string>
  readonly devDependencies?: Record<string, string>
}

/** Reads the package.json in a folder. */
export function readManifest(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
}
