// The published types include this file, so it imports nothing.

/** Kafka's defaults. Other settings, such as `segment.ms`, change only how soon the broker deletes what these permit. */
export const DEFAULT_CLEANUP = {
  'cleanup.policy': 'delete',
  'retention.ms': '604800000',
  'retention.bytes': '-1',
  'min.compaction.lag.ms': '0',
  'delete.retention.ms': '86400000',
  'log.cleaner.enable': 'true',
}
export type CleanupSetting = keyof typeof DEFAULT_CLEANUP
export type CleanupSettings = Readonly<Record<CleanupSetting, string>>
