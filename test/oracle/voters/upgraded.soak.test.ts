// @tools kafka
// @timeout 900

import { t } from '#tap'
import { missingForApacheKafka } from '../../support/apache-kafka/apache-kafka.ts'
import type { Kind } from '../support/mixed-nodes.ts'
import { ClusterUnderLoad } from './cluster-under-load.ts'
import type { Quorum } from './controllers.ts'
import type { NodeProcess } from './node-process.ts'

const missing = missingForApacheKafka()

const quorums: readonly { readonly leading: Kind; readonly last: Kind }[] = [
  { leading: 'kafka', last: 'kafka' },
  { leading: 'samsa', last: 'kafka' },
  { leading: 'kafka', last: 'samsa' },
]

for (const { leading, last } of quorums) {
  t.test(
    `two ${leading} controllers and one ${last} controller upgrade to a dynamic quorum`,
    { skip: missing && `needs ${missing}`, timeout: 600_000 },
    async (t) => {
      const cluster = new ClusterUnderLoad(t)
      const { controllers } = cluster
      await controllers.startStatic(leading, last)
      await cluster.load(last)
      const { leader: upgrading } = await controllers.upgrade()
      t.equal(upgrading.kind, leading)
      cluster.log('the quorum is dynamic')

      const votes =
        ({ id, directoryId }: NodeProcess) =>
        ({ currentVoters }: Quorum): boolean =>
          currentVoters.some(
            ({ replicaId, replicaDirectoryId }) =>
              replicaId === id && replicaDirectoryId === directoryId,
          )
      const joined = await controllers.join(last, true)
      const { leader } = await controllers.quorum(votes(joined), 'a controller to add itself')
      cluster.log(`${joined.id} has added itself`)

      const isFollower = (each: NodeProcess): boolean => each !== leader && each !== joined
      const followers = [...controllers.running.values()].filter(isFollower)
      for (const each of followers) {
        const restarted = await controllers.loseDisk(each)
        await controllers.quorum(
          votes(restarted),
          'the controller with an empty disk to add itself',
        )
        cluster.log(`${each.id} (${each.kind}) votes again after its disk was lost`)
      }
      await cluster.check()
    },
  )
}
