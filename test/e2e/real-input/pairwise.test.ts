import t from 'tap'
import { installApacheKafka } from '../../support/apache-kafka/apache-kafka.js'
import { ciOrSoak } from '../../support/soak.js'
import { testClientMatrix } from './client-matrix.js'
import { clients } from './clients.js'
import { packages } from './packages.js'

const COUNT = ciOrSoak(2_000, 5_000)

t.test(`${COUNT} Debian packages pass through every pair of clients`, async (t) => {
  installApacheKafka()
  const kcat = clients.filter(({ name }) => name === 'kcat')
  await testClientMatrix(t, await packages(COUNT), ciOrSoak(kcat, clients))
})
