import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'client → any broker',
  purpose:
    'Returns the client metrics that the cluster subscribes to, and the push interval. The client then sends them with PushTelemetry.',
  versions: {
    0: 'Initial version (KIP-714).',
  },
  errors: ['THROTTLING_QUOTA_EXCEEDED'],
  request: {
    clientInstanceId:
      'The client instance id. All zeros in the first request, so that the broker assigns one.',
  },
  response: {
    clientInstanceId: 'The assigned client instance id. All zeros if the client already has one.',
    subscriptionId:
      'Identifies the current subscription. The client includes it in each push, so that the broker can detect an outdated subscription.',
    acceptedCompressionTypes:
      'The accepted compression types, in order of preference. 0: none, 1: gzip, 2: snappy, 3: lz4, 4: zstd.',
    pushIntervalMs: 'The interval between pushes, in milliseconds.',
    telemetryMaxBytes: 'The maximum size of the metrics in one push, in bytes.',
    deltaTemporality:
      'Whether counters report the change since the last push (true) or the cumulative total (false).',
    requestedMetrics:
      'The requested metric name prefixes. A single empty string requests all metrics, and an empty array requests none.',
  },
}
