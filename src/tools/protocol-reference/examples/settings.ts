import {
  AlterConfigsRequest,
  AlterConfigsResponse,
} from '../../../protocol/schema/alter-configs.ts'
import {
  DescribeConfigsRequest,
  DescribeConfigsResponse,
} from '../../../protocol/schema/describe-configs.ts'
import {
  GetTelemetrySubscriptionsRequest,
  GetTelemetrySubscriptionsResponse,
} from '../../../protocol/schema/get-telemetry-subscriptions.ts'
import {
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
} from '../../../protocol/schema/incremental-alter-configs.ts'
import {
  ListConfigResourcesRequest,
  ListConfigResourcesResponse,
} from '../../../protocol/schema/list-config-resources.ts'
import {
  PushTelemetryRequest,
  PushTelemetryResponse,
} from '../../../protocol/schema/push-telemetry.ts'
import { type Examples, example } from './example.ts'

const orders = { resourceType: 2, resourceName: 'orders' }
const fine = { errorCode: 0, errorMessage: null }
const retention = { name: 'retention.ms', value: '604800000' }
const CLIENT = 'YmCOCK3Cmo1tvJdU5lnxJQ'

/** OpenTelemetry's MetricsData with one delta counter, in Protobuf encoding. */
function recordsSent(count: number): Buffer {
  const field = (number: number, ...content: Buffer[]): Buffer => {
    const bytes = Buffer.concat(content)
    return Buffer.concat([Buffer.from([(number << 3) | 2, bytes.length]), bytes])
  }
  const value = Buffer.alloc(9, 0x21)
  value.writeDoubleLE(count, 1)
  const isDeltaAndMonotonic = Buffer.from([0x10, 1, 0x18, 1])
  const name = Buffer.from('org.apache.kafka.producer.record.send.total')
  const metric = [field(1, name), field(7, field(1, value), isDeltaAndMonotonic)]
  return field(1, field(2, field(2, ...metric)))
}

export const settingExamples: Examples = {
  DescribeConfigs: example(
    'admin-1',
    DescribeConfigsRequest,
    { resources: [{ ...orders, configurationKeys: ['retention.ms'] }], includeSynonyms: true },
    DescribeConfigsResponse,
    {
      results: [
        {
          ...fine,
          ...orders,
          configs: [
            {
              ...retention,
              readOnly: false,
              configSource: 1,
              isSensitive: false,
              synonyms: [
                { ...retention, source: 1 },
                { name: 'log.retention.hours', value: '24', source: 4 },
              ],
              configType: 5,
            },
          ],
        },
      ],
    },
  ),
  AlterConfigs: example(
    'admin-1',
    AlterConfigsRequest,
    { resources: [{ ...orders, configs: [retention] }], validateOnly: false },
    AlterConfigsResponse,
    { responses: [{ ...fine, ...orders }] },
  ),
  IncrementalAlterConfigs: example(
    'admin-1',
    IncrementalAlterConfigsRequest,
    {
      resources: [{ ...orders, configs: [{ ...retention, configOperation: 0 }] }],
      validateOnly: false,
    },
    IncrementalAlterConfigsResponse,
    { responses: [{ ...fine, ...orders }] },
  ),
  ListConfigResources: example(
    'admin-1',
    ListConfigResourcesRequest,
    { resourceTypes: [2] },
    ListConfigResourcesResponse,
    { errorCode: 0, configResources: [{ resourceName: 'orders', resourceType: 2 }] },
  ),
  GetTelemetrySubscriptions: example(
    'shop-1',
    GetTelemetrySubscriptionsRequest,
    { clientInstanceId: 'AAAAAAAAAAAAAAAAAAAAAA' },
    GetTelemetrySubscriptionsResponse,
    {
      errorCode: 0,
      clientInstanceId: CLIENT,
      subscriptionId: 1_837_225,
      acceptedCompressionTypes: [4, 3, 1, 2],
      pushIntervalMs: 60_000,
      telemetryMaxBytes: 1_048_576,
      deltaTemporality: true,
      requestedMetrics: ['org.apache.kafka.producer.'],
    },
  ),
  PushTelemetry: example(
    'shop-1',
    PushTelemetryRequest,
    {
      clientInstanceId: CLIENT,
      subscriptionId: 1_837_225,
      terminating: true,
      compressionType: 0,
      metrics: recordsSent(42),
    },
    PushTelemetryResponse,
    { errorCode: 0 },
  ),
}
