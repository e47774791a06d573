import { requireNone } from '../../../../protocol/errors.ts'
import { counted } from '../../../../util/format.ts'
import { byName } from '../../../admin/configs.ts'
import { describeCluster } from '../../../cluster-client/describe-cluster.ts'
import { type CommandForm, withOptions } from '../../context/command.ts'
import { cell, table } from '../../terminal/table.ts'
import { CONNECTION_OPTIONS } from '../common/common-options.ts'
import { listBrokers } from './brokers.ts'

const COLUMNS = ['TOPIC', 'PARTITIONS', 'REPLICAS', 'OFFLINE', 'UNDER-REPLICATED']

export const clusterInfoCommand: CommandForm = withOptions({
  words: 'cluster info',
  help: 'Show the ID, brokers, topics and unhealthy partitions of any Kafka cluster',
  options: CONNECTION_OPTIONS,
  hints: { '-b': 'it is the broker address, and samsa brokers lists only the brokers' },
  run: async (call) => {
    const { brokers } = await call.kafka()
    const { clusterId, errorCode, errorMessage } = await describeCluster(brokers.client, {})
    requireNone(errorCode, errorMessage)
    const listing = await listBrokers(call)
    const topics = (await brokers.topics())
      .map(({ name, partitions }) => ({
        name: name!,
        partitionCount: partitions.length,
        replicationFactor: partitions[0]?.replicaNodes.length ?? 0,
        offline: partitions.filter(({ leaderId }) => leaderId < 0).length,
        underReplicated: partitions.filter((p) => p.isrNodes.length < p.replicaNodes.length).length,
      }))
      .sort(byName)
    const rows = topics.map((t) => [
      t.name,
      t.partitionCount,
      t.replicationFactor,
      t.offline,
      t.underReplicated,
    ])
    const counts = [counted(listing.json.brokers.length, 'broker'), counted(topics.length, 'topic')]
    const head = `cluster ${cell(clusterId)}: ${counts.join(', ')}`
    return {
      json: { clusterId, ...listing.json, topics },
      lines: [head, '', ...listing.lines, '', ...table(COLUMNS, rows)],
    }
  },
})
