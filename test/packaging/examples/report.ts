/** The result of one test of an example. */
export interface ReportedTest {
  readonly name: string
  /** The runner's failure message, or undefined if the test passed. */
  readonly failure: string | undefined
}

const TEST_CASE = /<testcase\b((?:"[^"]*"|[^>"])*?)(?:\/>|>([\s\S]*?)<\/testcase>)/g
const FAILURE = /<(failure|error|skipped)\b[\s\S]*$/

/** Parses a JUnit XML report. */
export function junitTests(xml: string): ReportedTest[] {
  return [...xml.matchAll(TEST_CASE)].map(([, attributes, content]) => ({
    name: unescaped(/\bname="([^"]*)"/.exec(attributes!)?.[1] ?? ''),
    failure: FAILURE.exec(content ?? '')?.[0],
  }))
}

function unescaped(text: string): string {
  const characters: Record<string, string> = { lt: '<', gt: '>', quot: '"', apos: "'", amp: '&' }
  return text.replace(/&(\w+);/g, (entity, name) => characters[name] ?? entity)
}

/** Parses the output of `jest --json`. */
export function jestTests(json: string): ReportedTest[] {
  const { testResults } = JSON.parse(json) as {
    testResults: {
      assertionResults: { title: string; status: string; failureMessages: string[] }[]
    }[]
  }
  return testResults
    .flatMap(({ assertionResults }) => assertionResults)
    .map(({ title, status, failureMessages }) => ({
      name: title,
      failure: status === 'passed' ? undefined : failureMessages.join('\n') || status,
    }))
}

/** Parses the output of `go test -json`, omitting tests that only contain subtests. */
export function goTests(lines: string): ReportedTest[] {
  const events = lines
    .split('\n')
    .filter((line) => line.startsWith('{'))
    .map((line) => JSON.parse(line) as { Action: string; Test?: string; Output?: string })
  const outputOf = (name: string): string =>
    events.flatMap(({ Test, Output }) => (Test === name ? [Output ?? ''] : [])).join('')
  const ended = events.filter(({ Action, Test }) => Test && /^(pass|fail|skip)$/.test(Action))
  return ended
    .filter(({ Test }) => !ended.some((other) => other.Test!.startsWith(`${Test}/`)))
    .map(({ Action, Test }) => ({
      name: Test!,
      failure: Action === 'pass' ? undefined : outputOf(Test!),
    }))
}
