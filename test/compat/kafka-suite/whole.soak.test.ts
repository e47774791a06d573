// @tools jdk maven kafka-test-jars
// @timeout 21600

import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { CACHE, discoverMethods } from './jvm.ts'
import { isCandidate, isUnexplained, type Result, readResults, writeResults } from './results.ts'
import { DEFAULT_OPTIONS, productCommit, runSuite } from './suite.ts'

t.test("each of Apache Kafka's integration tests passes or has a known reason", async (t) => {
  const methods = discoverMethods()
  t.strictSame([...readResults().keys()], methods, 'results.tsv lists the methods in the jars')

  // An interrupted or failed run resumes from this file, unless src has changed.
  const commit = productCommit()
  const progress = join(CACHE, `progress-${commit}.tsv`)
  const canResume = existsSync(progress) && !commit.endsWith('-dirty')
  const finished = canResume ? readResults(progress) : new Map<string, Result>()
  const remaining = methods.filter((method) => isCandidate(method) && !finished.has(method))
  for await (const attempt of runSuite(remaining, DEFAULT_OPTIONS)) {
    const { method, error, willRetry } = attempt
    if (willRetry) continue
    if (t.notOk(isUnexplained(attempt), `${method} ${error}`))
      writeResults(finished.set(method, attempt), progress)
  }
  if (t.passing()) rmSync(progress, { force: true })
})
