// @tools jdk kafka go kcat confluent-kafka kafka-python platformatic confluent-javascript
// @weight 2
// @timeout 1800

// Compares each client's TLS, SASL and ACL results with those recorded against Apache Kafka.
// To record them again: SAMSA_TEST_RECORD=1 npm test -- compat/security/security
import { t } from '#tap'
import { installApacheKafka } from '../../support/apache-kafka/apache-kafka.ts'
import { readGolden, runAllClients, writeGolden } from './golden.ts'
import { install } from './installation.ts'

const isRecording = process.env.SAMSA_TEST_RECORD !== undefined
if (isRecording) installApacheKafka()
const seen = await runAllClients(t, await install(t, isRecording))
if (isRecording) writeGolden(seen)

for (const [client, cases] of Object.entries(readGolden())) {
  t.test(client, async (t) => t.strictSame(seen[client], cases))
}
