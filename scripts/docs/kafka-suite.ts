import {
  isCandidate,
  isPass,
  isUnexplained,
  type Reason,
  type Result,
  readResults,
  reasonFor,
  SUITE,
} from '../../test/compat/kafka-suite/results.ts'

const FAILURE_LABELS: readonly (readonly [Reason['kind'], string])[] = [
  ['internals', "needs objects or JMX metrics inside Kafka's broker"],
  ['version', 'expects the versions, messages or behaviour of Kafka 4.3, where samsa follows 4.4'],
  ['deviation', 'meets a documented [deviation](docs/deviations.md)'],
  ['fails-on-kafka', 'also fails on Apache Kafka 4.3.1 in this setup'],
]

const all = [...readResults().values()]
const candidates = all.filter(({ method }) => isCandidate(method))
const excluded = all.filter(({ method }) => !isCandidate(method))
const passed = candidates.filter(isPass)

const count = (results: readonly Result[]): string => results.length.toLocaleString('en-US')

const withOutcome = (outcome: Result['outcome']): Result[] =>
  candidates.filter((result) => result.outcome === outcome)

function groupBy(
  results: readonly Result[],
  keyOf: (result: Result) => string,
): [string, Result[]][] {
  const keys = [...new Set(results.map(keyOf))].sort()
  return keys.map((key) => [key, results.filter((result) => keyOf(result) === key)])
}

/** The sentence that README.md also contains. */
export const kafkaSuiteHeadline = `samsa passes ${count(passed)} of the ${count(all)} integration test methods in Apache Kafka 4.3.1's broker, client, tool and Streams test jars.`

/** Renders the section of COMPATIBILITY.md on Apache Kafka's integration tests. */
export function kafkaSuiteSection(): string {
  const row = (label: string, results: readonly Result[]): string =>
    `| ${label} | ${count(results)} |`
  const failures = FAILURE_LABELS.map(([kind, label]) =>
    row(
      `fails: ${label}`,
      withOutcome('fail').filter(({ method }) => reasonFor(method)?.kind === kind),
    ),
  )
  const exclusions = groupBy(excluded, ({ method }) => reasonFor(method)!.detail).map(
    ([detail, results]) => row(`excluded: ${detail}`, results),
  )
  const commits = groupBy(passed, ({ commit }) => commit).map(
    ([commit, results]) => `${count(results)} on \`${commit}\``,
  )
  const unexplained = candidates.filter(isUnexplained)
  const partial = passed.filter(({ omittedSets }) => omittedSets > 0)
  return `## Apache Kafka's integration tests

${kafkaSuiteHeadline}
The tests are unmodified, and the adapter in \`${SUITE}\` starts samsa wherever they start a Kafka node.
${count(excluded)} methods are excluded, mostly by class, because they need something that samsa or the adapter lacks. That leaves ${count(candidates)} candidates.

| result | methods |
| --- | ---: |
${row('**passes**', passed)}
${failures.join('\n')}
${row('fails: unexplained', unexplained)}
${row('skipped by the test itself', withOutcome('skip'))}
${row('not run', withOutcome('not-run'))}
${exclusions.join('\n')}

In that folder, \`README.md\` lists the limits of the adapter, \`results.tsv\` has the last result of each method,
and \`reasons.txt\` has the reasons for failures and exclusions.

- The passes were recorded on these commits: ${commits.join(', ')}.
${partial.length > 0 ? `- ${count(partial)} of the passing methods ran with only some of their parameter sets.\n` : ''}\
- A method that supports both combined and isolated controllers runs with one of them.
- Many tests depend on timing, so a failure is retried. At least ${count(withOutcome('pass-on-retry'))} methods passed only on a retry.
- The totals do not include unit tests, the tests of Kafka Connect and MirrorMaker, the Python system tests, and
  \`ClientOAuthIntegrationTest\`, whose mock OAuth server is not installed.
${unexplained.map(({ method }) => `- Unexplained: \`${method}\`\n`).join('')}`
}
