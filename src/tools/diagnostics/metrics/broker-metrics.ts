import type { PushedSeries } from '../../../broker/telemetry/pushed-metrics.ts'
import { cpuSeconds, memoryInUse } from '../../../env/net/host.ts'
import type { Clock } from '../../../env/time/clock.ts'
import { EventLoopDelay } from '../../../env/time/event-loop-delay.ts'
import { NO_LEADER } from '../../../metadata/topic.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import type { Log } from '../../../storage/log/log.ts'
import { listGroups } from '../../admin/groups.ts'
import { coordinatedBy } from '../../admin/inspect/transactions.ts'
import type { LocalBroker } from '../local-broker.ts'
import { groupMetrics } from './group-metrics.ts'
import { type Labels, PrometheusText } from './prometheus-text.ts'
import { quotaMetrics } from './quota-metrics.ts'
import { replicaMetrics } from './replica-metrics.ts'
import { RequestMetrics, type TopicTraffic } from './request-metrics.ts'
import { shareMetrics } from './share-metrics.ts'

/** The quantiles of Kafka's histograms. */
const QUANTILES = [0.5, 0.75, 0.95, 0.98, 0.99, 0.999]
const QUANTILE_TEXTS = ['0.50', '0.75', '0.95', '0.98', '0.99', '0.999']
/** Kafka's `BrokerState.RUNNING`, the only state in which metrics are served. */
const RUNNING = 3

const TOPIC_METRICS: readonly (readonly [name: string, of: keyof TopicTraffic, help: string])[] = [
  ['messagesin', 'messagesIn', 'Messages that clients have produced'],
  ['bytesin', 'bytesIn', 'Bytes of record batches produced'],
  ['bytesout', 'bytesOut', 'Bytes of record batches that clients have fetched'],
  ['totalproducerequests', 'produceRequests', 'Produce requests, counted per partition'],
  [
    'failedproducerequests',
    'failedProduceRequests',
    'Failed produce requests, counted per partition',
  ],
  ['totalfetchrequests', 'fetchRequests', 'Fetch requests, counted per partition'],
  ['failedfetchrequests', 'failedFetchRequests', 'Failed fetch requests, counted per partition'],
]

type Samples = (readonly [labels: Labels, value: number])[]

/**
 * The supported subset of Kafka's JMX metrics, named as by the usual Prometheus JMX exporter rules.
 * Metrics that Kafka lacks start with `samsa_`.
 */
export class BrokerMetrics {
  readonly requests: RequestMetrics
  private readonly running: () => LocalBroker
  private readonly loopDelay: EventLoopDelay

  /**
   * @param running called for each scrape, because the broker may restart
   * @param clock the system clock
   * @param loopDelay shared by all brokers of the process
   * @param topicName resolves a topic id; also called while the broker stops
   */
  constructor(
    running: () => LocalBroker,
    clock: Clock,
    loopDelay: EventLoopDelay,
    topicName: (id: string) => string | undefined,
  ) {
    this.running = running
    this.loopDelay = loopDelay
    this.requests = new RequestMetrics(clock, topicName)
  }

  /** Returns the metrics in the Prometheus text format. */
  async text(): Promise<string> {
    const { topicsByName } = this.running().server.services.metadata
    this.requests.retainTopics((topic) => topicsByName.has(topic))
    const text = new PrometheusText()
    this.#topics(text)
    this.#requests(text)
    quotaMetrics(text, this.running().server.quotas)
    replicaMetrics(text, this.running().services)
    text.gauge('kafka_server_kafkaserver_brokerstate', 'Broker state (3: running)', RUNNING)
    this.#logs(text)
    this.#controller(text)
    const hasGroups = await succeeds(this.#groups(text))
    shareMetrics(text, this.running().services)
    const hasTransactions = await succeeds(this.#transactions(text))
    text.metric(
      'samsa_coordinator_available',
      'gauge',
      '0 while a coordinator is loading or failing, and its counts are omitted',
      [
        [{ coordinator: 'group' }, Number(hasGroups)],
        [{ coordinator: 'transaction' }, Number(hasTransactions)],
      ],
    )
    clientMetrics(text, this.running().services.telemetry.pushed.all())
    this.loopDelay.watch()
    processMetrics(text, this.loopDelay)
    return text.toString()
  }

  #topics(text: PrometheusText): void {
    const { traffic, topics } = this.requests
    for (const [name, of, help] of TOPIC_METRICS) {
      text.metric(`kafka_server_brokertopicmetrics_${name}_total`, 'counter', help, [
        [{}, traffic[of]],
        ...[...topics].map(([topic, each]) => [{ topic }, each[of]] as const),
      ])
    }
    text.metric(
      'kafka_server_brokertopicmetrics_replicationbytesout_total',
      'counter',
      'Bytes of record batches sent to follower replicas',
      [[{}, this.requests.replicationBytesOut]],
    )
  }

  #requests(text: PrometheusText): void {
    const { requests, errors, totalTimes, connections } = this.requests
    const prefix = 'kafka_network_requestmetrics'
    const pairs = <K extends string | number>(
      of: Map<string, Map<K, number>>,
      label: string,
    ): Samples =>
      [...of].flatMap(([request, counts]) =>
        [...counts].map(([key, count]) => [{ request, [label]: key }, count] as const),
      )
    text.metric(
      `${prefix}_requests_total`,
      'counter',
      'Completed requests',
      pairs(requests, 'version'),
    )
    text.metric(
      `${prefix}_errors_total`,
      'counter',
      'Responses by error code; NONE counts responses without an error',
      pairs(errors, 'error'),
    )
    const times = [...totalTimes]
    text.metric(`${prefix}_totaltimems`, 'gauge', 'Milliseconds from request to response', [
      ...times.flatMap(([request, histogram]) =>
        QUANTILES.map(
          (part, i) =>
            [{ request, quantile: QUANTILE_TEXTS[i]! }, histogram.quantile(part)] as const,
        ),
      ),
    ])
    text.metric(
      `${prefix}_totaltimems_count`,
      'counter',
      'Number of timed requests',
      times.map(([request, { count }]) => [{ request }, count] as const),
    )
    text.metric(
      `${prefix}_totaltimems_max`,
      'gauge',
      'Maximum request time in ms',
      times.map(([request, { max }]) => [{ request }, max] as const),
    )
    text.metric(
      `${prefix}_totaltimems_mean`,
      'gauge',
      'Mean request time in ms',
      times.map(
        ([request, { sum, count }]) => [{ request }, count === 0 ? 0 : sum / count] as const,
      ),
    )
    text.metric(
      'kafka_server_socket_server_metrics_connection_count',
      'gauge',
      'Open connections that have sent a request',
      [...connections].map(([listener, count]) => [{ listener }, count] as const),
    )
  }

  #logs(text: PrometheusText): void {
    const { nodeId, metadata, logs } = this.running().server.services
    const here = [...metadata.topicsByName].flatMap(([topic, { partitions }]) =>
      [...partitions]
        .filter(([, { replicas }]) => replicas.includes(nodeId))
        .map(([partition]) => ({ topic, partition, log: logs.log(topic, partition) })),
    )
    // Kafka creates logs immediately, whereas samsa creates them on first use.
    const each = (of: (log: Log) => number, whenUnused = 0): Samples =>
      here
        .filter(({ log }) => log?.offline !== true)
        .map(({ topic, partition, log }) => [
          { topic, partition },
          log === undefined ? whenUnused : of(log),
        ])
    const metric = (name: string, help: string, samples: Samples): void => {
      text.metric(`kafka_log_log_${name}`, 'gauge', help, samples)
    }
    metric(
      'size',
      'Log size in bytes',
      each((log) => log.size),
    )
    metric(
      'numlogsegments',
      'Number of log segments',
      each((log) => log.segmentCount, 1),
    )
    metric(
      'logstartoffset',
      'Log start offset',
      each((log) => log.logStartOffset),
    )
    metric(
      'logendoffset',
      'Log end offset',
      each((log) => log.logEndOffset),
    )
  }

  #controller(text: PrometheusText): void {
    const { server } = this.running()
    const { metadata } = server.services
    const name = (metric: string) => `kafka_controller_kafkacontroller_${metric}`
    const brokers = [...metadata.brokers.values()]
    const partitions = [...metadata.topicsByName.values()].flatMap((t) => [
      ...t.partitions.values(),
    ])
    const offline = partitions.filter(({ leader }) => leader === NO_LEADER).length
    const imbalanced = partitions.filter(({ leader, replicas }) => leader !== replicas[0]).length
    text.gauge(
      name('activecontrollercount'),
      '1 if this node is the active controller',
      server.isActiveController ? 1 : 0,
    )
    text.gauge(
      name('activebrokercount'),
      'Unfenced brokers',
      brokers.filter((b) => !b.fenced).length,
    )
    text.gauge(name('fencedbrokercount'), 'Fenced brokers', brokers.filter((b) => b.fenced).length)
    text.gauge(name('globaltopiccount'), 'Topics', metadata.topicsByName.size)
    text.gauge(name('globalpartitioncount'), 'Partitions', partitions.length)
    text.gauge(name('offlinepartitionscount'), 'Partitions without a leader', offline)
    text.gauge(
      name('preferredreplicaimbalancecount'),
      'Partitions whose leader is not the preferred one',
      imbalanced,
    )
    text.gauge(
      name('lastappliedrecordoffset'),
      'Offset of the last applied metadata record',
      metadata.provenance.offset,
    )
  }

  async #groups(text: PrometheusText): Promise<void> {
    groupMetrics(text, await listGroups(this.running().client))
  }

  async #transactions(text: PrometheusText): Promise<void> {
    const counts = new Map<string, number>()
    for (const { state } of await coordinatedBy(this.running().client)) {
      counts.set(state, (counts.get(state) ?? 0) + 1)
    }
    text.metric(
      'samsa_coordinator_transaction_count',
      'gauge',
      'Transactional ids by state',
      [...counts].map(([state, count]) => [{ state }, count] as const),
    )
  }
}

/** Returns false if a query gets an error response. */
async function succeeds(query: Promise<void>): Promise<boolean> {
  try {
    await query
    return true
  } catch (error) {
    if (error instanceof KafkaError) return false
    throw error
  }
}

function processMetrics(text: PrometheusText, { counts, sum }: EventLoopDelay): void {
  const memory = memoryInUse()
  text.metric('process_cpu_seconds_total', 'counter', 'Total CPU time in seconds', [
    [{}, cpuSeconds()],
  ])
  text.gauge('process_resident_memory_bytes', 'Resident memory in bytes', memory.resident)
  text.gauge('nodejs_heap_size_used_bytes', 'Used heap in bytes', memory.heapUsed)
  text.histogram(
    'nodejs_eventloop_delay_seconds',
    'Event loop delay in seconds',
    EventLoopDelay.limits,
    counts,
    sum,
  )
}

/** Prefix of the metrics of Apache Kafka's clients. */
const PREFIX = 'org_apache_kafka_'

/** Adds the metrics that clients have pushed (KIP-714), named as by OpenTelemetry's exporter. */
export function clientMetrics(text: PrometheusText, pushed: readonly PushedSeries[]): void {
  const metrics = new Map<string, { readonly isCounter: boolean; samples: Map<string, Sample> }>()
  for (const { name, isCounter, labels, value } of pushed) {
    const known = nameOf(name)
    const metric = metrics.getOrInsertComputed(known, () => ({ isCounter, samples: new Map() }))
    const own = Object.entries(labels).map(([label, each]) => [legal(label), each])
    const sample = Object.fromEntries(own)
    // Prometheus rejects duplicate samples.
    metric.samples.set(JSON.stringify(sample), [sample, value])
  }
  for (const [name, { isCounter, samples }] of metrics) {
    text.metric(name, isCounter ? 'counter' : 'gauge', 'Pushed by clients', samples.values())
  }
}

type Sample = readonly [labels: Labels, value: number]

/** Prefixes other names, so that a client cannot overwrite a broker metric. */
function nameOf(name: string): string {
  const known = legal(name)
  return known.startsWith(PREFIX) ? known : `client_${known}`
}

const legal = (name: string): string =>
  name.replace(/[^a-zA-Z0-9_]/g, '_').replace(/^(?=\d|$)/, '_')
