// The whole Debian package index. Part of the soak suite: npm test -- real-input-whole
import t from 'tap'
import { installApacheKafka } from '../../support/apache-kafka/apache-kafka.js'
import { packages } from './packages.js'
import { holdTable } from './table.js'

t.test('all Debian packages pass through every pair of clients', async (t) => {
  installApacheKafka()
  await holdTable(t, await packages())
})
