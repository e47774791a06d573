import type { BrokerServices } from '../../../broker/services.ts'
import type { PrometheusText } from './prometheus-text.ts'

export type ReplicaServices = Pick<BrokerServices, 'nodeId' | 'metadata' | 'logs' | 'replicas'>

/** Adds ISR, replication and lag metrics for the replicas on this broker. */
export function replicaMetrics(text: PrometheusText, services: ReplicaServices): void {
  partitions(text, services)
  logs(text, services)
  replication(text, services)
  lags(text, services)
}

const inManager = (metric: string): string => `kafka_server_replicamanager_${metric}`

function partitions(text: PrometheusText, { nodeId, metadata, replicas }: ReplicaServices): void {
  const count = { all: 0, led: 0, underReplicated: 0, underMinIsr: 0, atMinIsr: 0, reassigning: 0 }
  for (const topic of metadata.topicsByName.values()) {
    const configured = replicas.minInsyncReplicas(topic.name)
    for (const image of topic.partitions.values()) {
      if (!image.replicas.includes(nodeId)) continue
      count.all++
      if (image.leader !== nodeId) continue
      count.led++
      const { isr, addingReplicas: adding, removingReplicas: removing } = image
      const minIsr = Math.min(configured, image.replicas.length)
      if (isr.length < image.replicas.length - adding.length) count.underReplicated++
      if (isr.length < minIsr) count.underMinIsr++
      if (isr.length === minIsr) count.atMinIsr++
      if (adding.length + removing.length > 0) count.reassigning++
    }
  }
  const gauge = (name: string, help: string, value: number): void =>
    text.gauge(inManager(name), help, value)
  gauge('partitioncount', 'Partitions with a replica on this broker', count.all)
  gauge('leadercount', 'Partitions that this broker leads', count.led)
  gauge(
    'underreplicatedpartitions',
    'Led partitions with out-of-sync replicas',
    count.underReplicated,
  )
  gauge(
    'underminisrpartitioncount',
    'Led partitions with an ISR below min.insync.replicas',
    count.underMinIsr,
  )
  gauge(
    'atminisrpartitioncount',
    'Led partitions with an ISR at min.insync.replicas',
    count.atMinIsr,
  )
  gauge('reassigningpartitions', 'Led partitions under reassignment', count.reassigning)
}

function logs(text: PrometheusText, { logs }: ReplicaServices): void {
  let offline = 0
  let producers = 0
  for (const log of logs.logs()) {
    if (log.offline) offline++
    else producers += log.activeProducers().length
  }
  text.gauge(inManager('offlinereplicacount'), 'Replicas whose disk has failed', offline)
  text.gauge(inManager('produceridcount'), 'Active producer ids, summed over partitions', producers)
  text.gauge(
    'kafka_log_logmanager_offlinelogdirectorycount',
    'Log directories whose disk has failed',
    logs.directories.filter((each) => each.offline).length,
  )
}

function replication(text: PrometheusText, { replicas }: ReplicaServices): void {
  const { isrShrinks, isrExpands, failedIsrUpdates, bytesIn } = replicas.counts
  const counter = (name: string, help: string, value: number): void =>
    text.metric(name, 'counter', help, [[{}, value]])
  counter(inManager('isrshrinks_total'), 'ISR shrinks', isrShrinks)
  counter(inManager('isrexpands_total'), 'ISR expansions', isrExpands)
  counter(
    inManager('failedisrupdates_total'),
    'ISR updates rejected by the controller',
    failedIsrUpdates,
  )
  counter(
    'kafka_server_brokertopicmetrics_replicationbytesin_total',
    'Bytes of record batches replicated from leaders',
    bytesIn,
  )
}

function lags(text: PrometheusText, { logs, replicas }: ReplicaServices): void {
  const followers = [...replicas.lags()]
  text.metric(
    'kafka_server_fetcherlagmetrics_consumerlag',
    'gauge',
    'Follower lag in records',
    followers.map(({ fetcher, partition: { topic, partition }, lag }) => [
      { clientId: fetcher, topic, partition },
      lag,
    ]),
  )
  text.metric(
    'kafka_server_replicafetchermanager_maxlag',
    'gauge',
    'Maximum follower lag in records',
    [[{ clientId: 'Replica' }, largest(followers.map(({ lag }) => lag))]],
  )
  const moving = [...logs.futures.all()].map((future) => {
    const { logEndOffset = 0 } = logs.log(future.topic, future.partition) ?? {}
    return logEndOffset - future.logEndOffset
  })
  text.metric(
    'kafka_server_replicaalterlogdirsmanager_maxlag',
    'gauge',
    'Maximum lag in records of replicas moving between log directories',
    [[{ clientId: 'ReplicaAlterLogDirs' }, largest(moving)]],
  )
}

function largest(values: readonly number[]): number {
  return values.reduce((most, value) => Math.max(most, value), 0)
}
