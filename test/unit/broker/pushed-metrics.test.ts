import { t } from '#tap'
import { PushedMetrics } from '../../../src/broker/telemetry/pushed-metrics.ts'
import { clientMetrics } from '../../../src/tools/diagnostics/metrics/broker-metrics.ts'
import { PrometheusText } from '../../../src/tools/diagnostics/metrics/prometheus-text.ts'
import { ManualClock } from '../../support/storage/storage-fixture.ts'
import { counter, gauge, metricsData } from '../protocol/otlp-message.ts'

const MINUTE_MS = 60_000
const MAX_SERIES_OF_CLIENT = 20
const MAX_SERIES = 100

function setUp() {
  const clock = new ManualClock()
  const pushed = new PushedMetrics(clock, { perClient: MAX_SERIES_OF_CLIENT, total: MAX_SERIES })
  const push = (client: string, ...metrics: Buffer[]) =>
    pushed.take(client, { client_id: client }, metricsData({}, ...metrics), 2 * MINUTE_MS)
  const exportedLines = (): string[] => {
    const text = new PrometheusText()
    clientMetrics(text, pushed.all())
    return text.toString().trim().split('\n')
  }
  return { clock, pushed, push, exportedLines }
}

t.test('pushed metrics are exposed, and deltas are summed', async (t) => {
  const { push, exportedLines } = setUp()
  push('a', counter('org.apache.kafka.sent.total', 5, 1), gauge('org.apache.kafka.queue', 1))
  push('a', counter('org.apache.kafka.sent.total', 2, 1), gauge('org.apache.kafka.queue', 3))
  push('b', gauge('org.apache.kafka.queue', 4, { 'node id': 'say "1"\n' }))
  t.strictSame(exportedLines(), [
    '# HELP org_apache_kafka_sent_total Pushed by clients',
    '# TYPE org_apache_kafka_sent_total counter',
    'org_apache_kafka_sent_total{client_id="a"} 7',
    '# HELP org_apache_kafka_queue Pushed by clients',
    '# TYPE org_apache_kafka_queue gauge',
    'org_apache_kafka_queue{client_id="a"} 3',
    'org_apache_kafka_queue{node_id="say \\"1\\"\\n",client_id="b"} 4',
  ])
})

t.test('a client cannot spoof the metrics of the broker or another client', async (t) => {
  const { push, exportedLines } = setUp()
  push('a', gauge('kafka_log_log_size', 1, { client_id: 'b' }), gauge('9 lives\n', 1), gauge('', 1))
  t.strictSame(
    exportedLines().filter((line) => !line.startsWith('#')),
    [
      'client_kafka_log_log_size{client_id="a"} 1',
      'client__9_lives_{client_id="a"} 1',
      'client__{client_id="a"} 1',
    ],
  )
})

t.test('the metrics of a client expire after three silent intervals', async (t) => {
  const { clock, push, pushed } = setUp()
  push('a', gauge('x', 1))
  clock.advance(6 * MINUTE_MS - 1)
  t.equal(pushed.all().length, 1)
  clock.advance(1)
  t.equal(pushed.all().length, 0)
})

t.test('the number of values is limited per client and in total', async (t) => {
  const { push, pushed } = setUp()
  const many = Array.from({ length: MAX_SERIES_OF_CLIENT + 10 }, (_, index) =>
    gauge(`m${index}`, 1),
  )
  push('a', ...many)
  t.equal(pushed.all().length, MAX_SERIES_OF_CLIENT)
  for (let n = 0; n < MAX_SERIES / MAX_SERIES_OF_CLIENT + 1; n++) push(`b${n}`, ...many)
  t.equal(pushed.all().length, MAX_SERIES)
  push('a', gauge('m0', 7))
  t.equal(pushed.all()[0]!.value, 7, 'existing series are still updated')
})
