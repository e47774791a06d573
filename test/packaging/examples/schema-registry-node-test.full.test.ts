// @tools npm
// @timeout 600

import { t } from '#tap'
import { installedExample, reportIn, tryExample } from './example.ts'
import { junitTests } from './report.ts'

t.test('Avro with kafkajs and its schema registry client', async (t) => {
  await tryExample(t, await installedExample(t, 'schema-registry-node-test'), {
    command: 'npm',
    args: ['test', '--', '--test-reporter=junit', '--test-reporter-destination=report.xml'],
    testsMin: 5,
    report: reportIn('report.xml', junitTests),
  })
})
