// @tools kafka
// @timeout 900

import { t } from '#tap'
import { missingForApacheKafka } from '../../support/apache-kafka/apache-kafka.ts'
import type { Kind } from '../support/mixed-nodes.ts'
import { ClusterUnderLoad } from './cluster-under-load.ts'
import { Replacement } from './replacement.ts'

const missing = missingForApacheKafka()

/** The last quorum is the control: it shows that Apache Kafka alone meets the same expectations. */
const quorums: readonly { readonly kinds: readonly Kind[]; readonly broker: Kind }[] = [
  { kinds: ['samsa', 'samsa', 'samsa'], broker: 'kafka' },
  { kinds: ['samsa', 'samsa', 'kafka'], broker: 'samsa' },
  { kinds: ['samsa', 'kafka', 'kafka'], broker: 'samsa' },
  { kinds: ['kafka', 'kafka', 'kafka'], broker: 'kafka' },
]

for (const { kinds, broker } of quorums) {
  t.test(
    `${kinds.join(', ')}: all members are replaced while the metadata changes`,
    { skip: missing && `needs ${missing}`, timeout: 600_000 },
    async (t) => {
      const cluster = new ClusterUnderLoad(t)
      await cluster.controllers.start(kinds)
      await cluster.load(broker)
      const replacement = new Replacement(cluster.controllers, (text) => cluster.log(text))
      await replacement.replaceAll()
      await replacement.coverRemainingCases()
      await cluster.check()
    },
  )
}
