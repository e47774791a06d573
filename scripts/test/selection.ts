// Selects the test files of a run.
import { existsSync } from 'node:fs'
import { relative, resolve } from 'node:path'
import type { TestFile, Tier } from './test-file.ts'

export const TENTHS = 10
const DAY_MS = 86_400_000

export interface Selection {
  /** Files, folders and fragments of paths. */
  readonly names: readonly string[]
  readonly tiers: readonly Tier[]
  /** Adds this tenth of the full tier, from 1 to 10. */
  readonly tenth?: number | undefined
}

/** Returns the tenth of a UTC day. Any ten consecutive days have all of them. */
export const tenthOfDate = (date: Date): number =>
  (Math.floor(date.getTime() / DAY_MS) % TENTHS) + 1

/** Deals out the full tier from its longest time limit on, so that the tenths take similar times. */
function filesOfTenth(files: readonly TestFile[], tenth: number): TestFile[] {
  return files
    .filter(({ tier }) => tier === 'full')
    .toSorted((a, b) => b.timeoutSeconds - a.timeoutSeconds || b.weight - a.weight)
    .filter((_, index) => index % TENTHS === tenth - 1)
}

function filesMatching(files: readonly TestFile[], name: string): TestFile[] {
  // npm runs a script in the project's root, and INIT_CWD is the user's directory.
  const given = resolve(process.env.INIT_CWD ?? '.', name)
  const path = relative('.', given).replaceAll('\\', '/')
  if (existsSync(given) && /^test($|\/)/.test(path)) {
    return files.filter((file) => `${file.path}/`.startsWith(`${path}/`))
  }
  return files.filter((file) => file.path.includes(name.replaceAll('\\', '/')))
}

/** A name alone selects a soak test only if it matches no other file, because those take hours. */
function withoutSoak(matching: TestFile[]): TestFile[] {
  const others = matching.filter(({ tier }) => tier !== 'soak')
  return others.length > 0 ? others : matching
}

/** @throws if a name selects no file */
export function selectFiles(files: readonly TestFile[], selection: Selection): TestFile[] {
  const { names, tiers, tenth } = selection
  const ofTenth = tenth === undefined ? [] : filesOfTenth(files, tenth)
  const isInTiers = (file: TestFile): boolean =>
    tiers.includes(file.tier) || ofTenth.includes(file) || (tiers.includes('soak') && file.scales)
  const hasTiers = tiers.length > 0 || tenth !== undefined
  if (names.length === 0) {
    return files.filter(hasTiers ? isInTiers : ({ tier }) => tier === 'quick')
  }
  const selected = names.flatMap((name) => {
    const matching = filesMatching(files, name)
    const found = hasTiers ? matching.filter(isInTiers) : withoutSoak(matching)
    if (found.length > 0) return found
    throw new Error(
      `No test file${matching.length > 0 ? ' of these tiers' : ''} matches "${name}".`,
    )
  })
  return files.filter((file) => selected.includes(file))
}
