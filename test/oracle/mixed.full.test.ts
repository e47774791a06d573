// @tools latest-kafka
// @weight 2
// @timeout 900

import { t } from '#tap'
import { installApacheKafka, missingForApacheKafka } from '../support/apache-kafka/apache-kafka.ts'
import { clientOf, copySteps, PARTITIONS, TOPIC } from '../support/copier.ts'
import { NODES } from '../support/node-processes.ts'
import { sameLog } from '../support/same-log.ts'
import { ciOrSoak } from '../support/soak.ts'
import { temporaryDirectory } from '../support/teardown.ts'
import { type Kind, MixedNodes } from './support/mixed-nodes.ts'

const missing = missingForApacheKafka()
const PROPERTIES = {
  'offsets.topic.replication.factor': 3,
  'offsets.topic.num.partitions': 3,
  'transaction.state.log.replication.factor': 3,
  'transaction.state.log.min.isr': 2,
  'transaction.state.log.num.partitions': 3,
  'min.insync.replicas': 2,
  'group.initial.rebalance.delay.ms': 0,
  'broker.session.timeout.ms': 3000,
  'broker.heartbeat.interval.ms': 500,
}
const STEPS_EACH = 5

const clusters: readonly (readonly Kind[])[] = [
  ['samsa', 'kafka', 'kafka'],
  ['kafka', 'samsa', 'samsa'],
]

for (const kinds of ciOrSoak(clusters.slice(1), clusters)) {
  t.test(
    `${kinds.join(', ')}: each node is killed while records, transactions and groups continue`,
    { skip: missing && `needs ${missing}`, timeout: 400_000 },
    async (t) => {
      installApacheKafka()
      const nodes = await MixedNodes.start(temporaryDirectory(t), t, kinds, PROPERTIES)
      // Prefer the active controller, so that each implementation takes over from the other.
      const left = new Set(NODES)
      const killNext = async (): Promise<void> => {
        const controller = await nodes.controller([...left][0]!)
        const id = left.has(controller) ? controller : [...left][0]!
        left.delete(id)
        t.comment(`killing node ${id} (${nodes.kindOf(id)}), the controller is ${controller}`)
        await nodes.kill(id)
        killed = id
      }
      let killed = 0
      const events = NODES.flatMap((_, index) => [
        { step: (2 * index + 1) * STEPS_EACH, action: killNext },
        { step: (2 * index + 2) * STEPS_EACH, action: () => nodes.start(killed) },
      ])
      const steps = (2 * NODES.length + 1) * STEPS_EACH
      await copySteps(t, clientOf(nodes.bootstrap), steps, events)

      const directories = NODES.map((id) => nodes.dataDirectory(id))
      for (const partition of PARTITIONS) {
        t.ok(
          (await sameLog(directories, `${TOPIC}-${partition}`)) >= steps,
          'the replicas are identical',
        )
        await sameLog(directories, `__transaction_state-${partition}`)
      }
      t.ok((await sameLog(directories)) > 0, 'the metadata logs are identical')
    },
  )
}
