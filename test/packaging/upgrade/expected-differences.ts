/** Tests of the last release that fail with the current build for a known reason. */
export interface ExpectedDifference {
  /** The beginnings of the failures' reports, whose first line is `FILE > TEST > ASSERTION`. */
  readonly failures: readonly string[]
  readonly reason: string
  /** Text of its entry in upgrading.md, or `false` if it cannot affect a script. */
  readonly upgradeNote: string | false
}

/** Empty this list when you add a release. */
export const EXPECTED_DIFFERENCES: readonly ExpectedDifference[] = [
  {
    failures: [
      'test/integration/cli/commands/times.test.ts > a table merges the partitions by time, and late records are counted > should be equivalent strictly',
    ],
    reason: 'A time range warns about the late records that it omits.',
    upgradeNote: 'A read with two times warns on stderr',
  },
  {
    failures: [
      'test/e2e/projects/histories.test.ts > a fresh start of another release > step 2 (fresh): another release is mentioned',
      'test/e2e/projects/histories.test.ts > generated histories keep the promises > history 1 of seed 1 > step 6 (up): another release is mentioned',
    ],
    reason:
      "The release's helper copies the link to the command instead of its files, so both of its builds have one version.",
    upgradeNote: false,
  },
]
