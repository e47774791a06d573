// @tools npm jdk maven
// @weight 2
// @timeout 600

import { readFileSync } from 'node:fs'
import { t } from '#tap'
import { released } from '../release/built.ts'
import { copyExample, reportIn, tryExample } from './example.ts'
import { mustRun } from './package.ts'
import { junitTests } from './report.ts'

const INSTALLING_MS = 300_000

t.test('the Java client with JUnit', async (t) => {
  const folder = copyExample(t, 'java-junit')
  const { version } = JSON.parse(readFileSync('package.json', 'utf8'))
  const installing = ['-q', '-B', 'install:install-file', `-Dfile=${await released('java')}`]
  installing.push('-DgroupId=samsa', '-DartifactId=samsa-junit', '-Dpackaging=jar')
  installing.push(`-Dversion=${version}`)
  await mustRun('mvn', installing, { cwd: folder, timeoutMs: INSTALLING_MS })
  await tryExample(t, folder, {
    command: 'mvn',
    args: ['-q', '-B', 'test'],
    report: reportIn('target/surefire-reports/TEST-shop.PaymentServiceTest.xml', junitTests),
  })
})
