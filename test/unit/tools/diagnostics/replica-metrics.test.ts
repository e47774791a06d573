import { t } from '#tap'
import { ConfigResourceType } from '../../../../src/metadata/config/resource.ts'
import { PrometheusText } from '../../../../src/tools/diagnostics/metrics/prometheus-text.ts'
import { replicaMetrics } from '../../../../src/tools/diagnostics/metrics/replica-metrics.ts'
import type { TestBroker } from '../../../support/broker/replication/test-broker.ts'
import { ReplicaCluster } from '../../broker/replication/replica-cluster.ts'

/** The values of a broker's metrics, by name and labels. */
function metricsOf({ nodeId, metadata, replicas }: TestBroker): ReadonlyMap<string, number> {
  const text = new PrometheusText()
  replicaMetrics(text, { nodeId, metadata, replicas, logs: replicas.logs })
  const samples = text
    .toString()
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'))
  return new Map(samples.map((line) => [line.split(' ')[0]!, Number(line.split(' ')[1])]))
}

t.test('metrics report under-replication, replica lag and ISR changes', async (t) => {
  const cluster = await ReplicaCluster.start(t, 3)
  const [first, second, third] = cluster.brokers as [TestBroker, TestBroker, TestBroker]
  const { world } = cluster
  cluster.configure(ConfigResourceType.TOPIC, 'min.insync.replicas', '2')
  const manager = (broker: TestBroker, name: string) =>
    metricsOf(broker).get(`kafka_server_replicamanager_${name}`)
  const lag = (broker: TestBroker) =>
    metricsOf(broker).get('kafka_server_replicafetchermanager_maxlag{clientId="Replica"}')

  await world.run(first.append('a'))
  await world.runUntil(() => second.partition.log.logEndOffset === 1)
  const bytes = first.partition.log.size
  t.equal(metricsOf(second).get('kafka_server_brokertopicmetrics_replicationbytesin_total'), bytes)
  t.equal(manager(first, 'underreplicatedpartitions'), 0)
  t.equal(manager(first, 'atminisrpartitioncount'), 0)

  cluster.isolate(3)
  await world.run(first.append('b'))
  await world.runUntil(() => cluster.isr.length === 2)
  await world.runUntil(() => manager(first, 'isrshrinks_total') === 1)
  t.equal(manager(first, 'underreplicatedpartitions'), 1)
  t.equal(manager(first, 'atminisrpartitioncount'), 1)
  t.equal(manager(second, 'underreplicatedpartitions'), 0, 'only the leader counts it')
  cluster.isolate(2)
  await world.run(first.append('c'))
  await world.runUntil(() => cluster.isr.length === 1)
  t.equal(manager(first, 'underminisrpartitioncount'), 1)

  cluster.heal()
  await world.runUntil(() => cluster.isr.length === 3)
  await world.runUntil(() => manager(first, 'isrexpands_total') === 2)
  t.equal(manager(first, 'underreplicatedpartitions'), 0)
  await world.runUntil(() => lag(third) === 0)
  const ofPartition = 'kafka_server_fetcherlagmetrics_consumerlag'
  const labels = '{clientId="ReplicaFetcherThread-0-1",topic="pets",partition="0"}'
  t.equal(metricsOf(third).get(ofPartition + labels), 0)
  t.equal(metricsOf(first).get(ofPartition + labels), undefined, 'a leader has no fetcher lag')
})
