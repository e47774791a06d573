import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { readManifest } from '../build/manifest.ts'

/** Python's abbreviation of each kind of prerelease. */
const PYTHON_PHASES: Readonly<Record<string, string>> = { alpha: 'a', beta: 'b', rc: 'rc' }

const root = join(import.meta.dirname, '../..')

export const version: string = readManifest(root).version

/**
 * Returns the changelog section of a release.
 *
 * @throws Error if the git tag does not match the version, or the section is missing
 */
export function releaseNotes(tag: string): string {
  if (tag !== `v${version}`) {
    throw new Error(`The tag is ${tag}, but package.json has version ${version}. Use v${version}.`)
  }
  const heading = `${version}\n`
  const sections = readFileSync(join(root, 'CHANGELOG.md'), 'utf8').split(/^## /m)
  const section = sections.find((text) => text.startsWith(heading))
  if (section === undefined) throw new Error(`CHANGELOG.md has no section "## ${version}"`)
  return section.slice(heading.length).trim()
}

/**
 * Converts a version to Python's form (PEP 440): `0.4.0-rc.1` becomes `0.4.0rc1`.
 *
 * @throws Error if Python has no such prerelease
 */
export function pythonVersion(version: string): string {
  const match = /^(\d+\.\d+\.\d+)(?:-(alpha|beta|rc)\.(\d+))?$/.exec(version)
  if (match === null) {
    throw new Error(
      `Python has no version like ${version}. End a prerelease with -alpha.N, -beta.N or -rc.N.`,
    )
  }
  const [, release, phase, number] = match
  return phase === undefined ? version : `${release}${PYTHON_PHASES[phase]}${number}`
}
