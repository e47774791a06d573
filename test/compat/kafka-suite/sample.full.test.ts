// @tools jdk maven kafka-test-jars
// @weight 2
// @timeout 900

import { t } from '#tap'
import { isPass, readLines, SUITE } from './results.ts'
import { DEFAULT_OPTIONS, runSuite } from './suite.ts'

// The sample uses no fixed ports, so it needs no network namespace and no privileges.
const options = { ...DEFAULT_OPTIONS, maxParameterSets: 2, isolated: false }

t.test("a sample of Apache Kafka's integration tests passes", async (t) => {
  for await (const attempt of runSuite(readLines(`${SUITE}/sample.txt`), options)) {
    const { method, error, willRetry } = attempt
    if (willRetry) t.comment(`retrying ${method}: ${error}`)
    else t.ok(isPass(attempt), `${method} ${error}`)
  }
})
