// @tools kcat kafka
// @timeout 5400

// The whole Debian package index.
import { t } from '#tap'
import { installApacheKafka } from '../../support/apache-kafka/apache-kafka.ts'
import { testClientMatrix } from './client-matrix.ts'
import { packages } from './packages.ts'

t.test('all Debian packages pass through every pair of clients', async (t) => {
  installApacheKafka()
  await testClientMatrix(t, await packages())
})
