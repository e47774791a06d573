import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'client → any broker',
  purpose:
    'Sends the client metrics that GetTelemetrySubscriptions requested. The broker passes them to a plugin.',
  versions: {
    0: 'Initial version (KIP-714).',
  },
  errors: [
    'UNKNOWN_SUBSCRIPTION_ID',
    'TELEMETRY_TOO_LARGE',
    'UNSUPPORTED_COMPRESSION_TYPE',
    'INVALID_RECORD',
    'THROTTLING_QUOTA_EXCEEDED',
  ],
  request: {
    clientInstanceId: 'The client instance id from GetTelemetrySubscriptions.',
    subscriptionId: 'The subscription id from GetTelemetrySubscriptions.',
    terminating: 'Whether this is the last push before the client shuts down.',
    compressionType:
      'The compression type of the metrics. 0: none, 1: gzip, 2: snappy, 3: lz4, 4: zstd.',
    metrics: 'The metrics, as an OpenTelemetry MetricsData message in Protobuf encoding.',
  },
  response: {},
}
