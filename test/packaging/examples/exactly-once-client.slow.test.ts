// @tools npm

import { t } from '#tap'
import { installedExample, reportIn, tryExample } from './example.ts'
import { junitTests } from './report.ts'

t.test('the client without a Kafka library copies every record once', async (t) => {
  await tryExample(t, await installedExample(t, 'exactly-once-client'), {
    command: 'npm',
    args: ['test', '--', '--test-reporter=junit', '--test-reporter-destination=report.xml'],
    report: reportIn('report.xml', junitTests),
    testsMin: 12,
  })
})
