// @tools kcat kafka
// @weight 2
// @timeout 900

import { t } from '#tap'
import { installApacheKafka } from '../../support/apache-kafka/apache-kafka.ts'
import { ciOrSoak } from '../../support/soak.ts'
import { testClientMatrix } from './client-matrix.ts'
import { clients } from './clients.ts'
import { packages } from './packages.ts'

const COUNT = ciOrSoak(2_000, 5_000)

t.test(`${COUNT} Debian packages pass through every pair of clients`, async (t) => {
  installApacheKafka()
  const kcat = clients.filter(({ name }) => name === 'kcat')
  await testClientMatrix(t, await packages(COUNT), ciOrSoak(kcat, clients))
})
