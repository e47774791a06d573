// @tools jdk latest-kafka kafka
// @weight 2
// @timeout 900

import { t } from '#tap'
import { startApacheKafka } from '../support/apache-kafka/apache-kafka.ts'
import { testCommonCommands } from '../support/everyday.ts'
import { temporaryDirectory } from '../support/teardown.ts'

t.test('the client commands work against Apache Kafka', async (t) => {
  const kafka = await startApacheKafka({ directory: temporaryDirectory(t) })
  t.teardown(() => kafka.stop())
  await testCommonCommands(t, `127.0.0.1:${kafka.port}`)
})
