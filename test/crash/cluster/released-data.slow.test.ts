// @timeout 600

import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { TOPICS } from '../../golden/released/content.ts'
import { clientOf } from '../../support/copier.ts'
import { NODES } from '../../support/node-processes.ts'
import { freePort } from '../../support/ports.ts'
import { sameLog } from '../../support/same-log.ts'
import { Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const CLUSTER_ID = 'IQAkSLFLRIeWQGO1YNXUjg'
const INTERNAL = ['__consumer_offsets', '__transaction_state']
/** Settings that prevent the old fixture data from expiring. */
const NO_EXPIRY = {
  'log.retention.ms': -1,
  'offsets.retention.minutes': 2147483647,
  'transactional.id.expiration.ms': 2147483647,
  'log.cleaner.enable': false,
}

t.test('new nodes join a broker with data from an earlier release and replicate it', async (t) => {
  const directory = temporaryDirectory(t)
  cpSync('test/golden/released/data', join(directory, '1'), { recursive: true })
  const controller = `127.0.0.1:${await freePort()}`
  const addresses: string[] = []
  for (const id of NODES) {
    const address = `127.0.0.1:${await freePort()}`
    const isFirst = id === 1
    const properties = {
      'process.roles': isFirst ? 'broker,controller' : 'broker',
      'node.id': id,
      'controller.quorum.voters': `1@${controller}`,
      'controller.listener.names': 'CONTROLLER',
      listeners: `PLAINTEXT://${address}${isFirst ? `,CONTROLLER://${controller}` : ''}`,
      'log.dirs': join(directory, `${id}`),
      ...NO_EXPIRY,
    }
    const lines = Object.entries(properties).map(([name, value]) => `${name}=${value}\n`)
    writeFileSync(join(directory, `${id}.properties`), lines.join(''))
    const args = ['start', '--config', `${id}.properties`, '--cluster-id', CLUSTER_ID]
    await new Samsa(t, directory, args).ready()
    addresses.push(address)
  }

  const admin = clientOf(addresses).admin()
  await admin.connect()
  t.teardown(() => admin.disconnect())
  const { topics } = await admin.fetchTopicMetadata({ topics: [...TOPICS, ...INTERNAL] })
  const partitions = topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionId }) => ({ name, partitionId })),
  )
  await admin.alterPartitionReassignments({
    topics: topics.map(({ name, partitions }) => ({
      topic: name,
      partitionAssignment: partitions.map(({ partitionId }) => ({
        partition: partitionId,
        replicas: NODES,
      })),
    })),
  })
  await until(
    async () => (await admin.listPartitionReassignments({})).topics.length === 0,
    'the reassignments to complete',
  )
  const directories = NODES.map((id) => join(directory, `${id}`))
  for (const { name, partitionId } of partitions) {
    t.ok((await sameLog(directories, `${name}-${partitionId}`)) > 0, `${name}-${partitionId}`)
  }
})
