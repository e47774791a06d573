/** Tests of the last release that fail with the current build for a known reason. */
export interface ExpectedDifference {
  /** The beginnings of the failures' reports, whose first line is `FILE > TEST > ASSERTION`. */
  readonly failures: readonly string[]
  readonly reason: string
  /** Text of its entry in upgrading.md, or `false` if it cannot affect a script. */
  readonly upgradeNote: string | false
}

const PYTHON_KIT =
  'test/packaging/release/python.test.ts > the Python kit installs from its wheel and runs without Node'

/** Empty this list when you add a release. */
export const EXPECTED_DIFFERENCES: readonly ExpectedDifference[] = [
  {
    // The assertions about the help have the same title.
    failures: [
      `test/e2e/cli/command.test.ts > --version and --help > should match pattern
--- expected
+++ actual
@@ -1,3 +1,3 @@
 Samsa {
-  "stdout": "0.7.0`,
    ],
    reason: 'The version is newer.',
    upgradeNote: false,
  },
  {
    failures: [
      'test/integration/cli/commands/familiar-commands.test.ts > ambiguous arguments are reported > should match',
    ],
    reason: 'A suggested command quotes only the arguments that need it.',
    upgradeNote: false,
  },
  {
    failures: [
      'test/integration/cli/commands/records.test.ts > --last and relative times select the newest records > expected to reject',
    ],
    reason: 'The usage error for February 30 says that the date does not exist.',
    upgradeNote: false,
  },
  {
    failures: ['test/e2e/cli/everyday.test.ts > bash completes commands and topics'],
    reason: 'The completion function reads COMP_LINE, which bash sets and this test does not.',
    upgradeNote: 'If you have saved a completion script',
  },
  {
    failures: [
      'test/e2e/cli/local-broker.test.ts > Ctrl-C commits and leaves the group > should be equal',
    ],
    reason: 'An interrupted command ends by the signal, so that a calling script also stops.',
    upgradeNote: 'An interrupted command [ends by the signal]',
  },
  {
    failures: [
      `${PYTHON_KIT} > test_errors_spell_options_as_the_caller_does[<lambda>-partition, from_, max]`,
    ],
    reason: 'The error for an unknown option also lists the new time options.',
    upgradeNote: false,
  },
  {
    failures: [`${PYTHON_KIT} > test_types_match_the_control_api`],
    reason: 'A journal entry has the new field `reasons`, which the old types lack.',
    upgradeNote: false,
  },
  {
    failures: [`${PYTHON_KIT} > its test runner exits with 0`],
    reason: 'This follows from the two failures above.',
    upgradeNote: false,
  },
]
