import { readFileSync } from 'node:fs'

const read = (path) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8')

export const { version } = JSON.parse(read('package.json'))

/**
 * Returns the changelog section of a release.
 *
 * @throws Error if the git tag does not match the version, or the section is missing
 */
export function releaseNotes(tag) {
  if (tag !== `v${version}`) {
    throw new Error(`The tag is ${tag}, but package.json has version ${version}. Use v${version}.`)
  }
  const heading = `${version}\n`
  const sections = read('CHANGELOG.md').split(/^## /m)
  const section = sections.find((text) => text.startsWith(heading))
  if (section === undefined) throw new Error(`CHANGELOG.md has no section "## ${version}"`)
  return section.slice(heading.length).trim()
}

/**
 * Converts a version to Python's form (PEP 440): `0.4.0-rc.1` becomes `0.4.0rc1`.
 *
 * @throws Error if Python has no such prerelease
 */
export function pythonVersion(version) {
  const match = /^(\d+\.\d+\.\d+)(?:-(alpha|beta|rc)\.(\d+))?$/.exec(version)
  if (match === null) {
    throw new Error(
      `Python has no version like ${version}. End a prerelease with -alpha.N, -beta.N or -rc.N.`,
    )
  }
  const [, release, phase, number] = match
  return phase === undefined
    ? release
    : release + { alpha: 'a', beta: 'b', rc: 'rc' }[phase] + number
}
