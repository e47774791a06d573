// @timeout 600

import { t } from '#tap'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { COPIER, clientOf, copySteps, READERS } from '../../support/copier.ts'
import { NodeProcesses } from '../../support/node-processes.ts'
import { request } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const PROPERTIES = {
  'offsets.topic.replication.factor': 3,
  'offsets.topic.num.partitions': 3,
  'transaction.state.log.replication.factor': 3,
  'transaction.state.log.min.isr': 2,
  'transaction.state.log.num.partitions': 3,
  'group.initial.rebalance.delay.ms': 0,
  'broker.session.timeout.ms': 2000,
  'broker.heartbeat.interval.ms': 300,
}
const CoordinatorType = { GROUP: 0, TRANSACTION: 1 } as const

t.test('transactions and groups continue when their coordinators are killed', async (t) => {
  const nodes = await NodeProcesses.in(temporaryDirectory(t), t, {
    roles: 'broker,controller',
    properties: PROPERTIES,
  })
  await nodes.startAll()
  const killCoordinator = async (keyType: number, key: string): Promise<void> => {
    const [port] = nodes.ports.values()
    const id = await until(async () => {
      const response = await request(port!, ApiKey.FindCoordinator, 3, { key, keyType })
      return response.errorCode === ErrorCode.NONE && `${response.nodeId}`
    }, 'a coordinator')
    await nodes.kill(Number(id))
  }
  const startKilled = async (): Promise<void> => {
    for (const id of nodes.ports.keys()) if (!nodes.running.has(id)) await nodes.start(id)
  }

  await copySteps(t, clientOf(nodes.bootstrap), 30, [
    { step: 10, action: () => killCoordinator(CoordinatorType.TRANSACTION, COPIER) },
    { step: 20, action: startKilled },
    { step: 20, action: () => killCoordinator(CoordinatorType.GROUP, READERS) },
  ])
})
