import t from 'tap'
import { startApacheKafka } from '../support/apache-kafka/apache-kafka.js'
import { testCommonCommands } from '../support/everyday.js'
import { temporaryDirectory } from '../support/teardown.js'

t.test('the client commands work against Apache Kafka', async (t) => {
  const kafka = await startApacheKafka({ directory: temporaryDirectory(t) })
  t.teardown(() => kafka.stop())
  await testCommonCommands(t, `127.0.0.1:${kafka.port}`)
})
