import type { BrokerConfig } from '../../metadata/config/broker-config.ts'
import type { CleanerConfig } from '../../storage/cleaner/cleaner-config.ts'
import type { LogManagerOptions } from '../../storage/directories/log-manager.ts'
import type { ProducerStateConfig } from '../../storage/producer/producer-state.ts'

/** Returns the intervals of the periodic log maintenance tasks. */
export function logMaintenanceSettings(config: BrokerConfig) {
  return {
    producerExpirationCheckIntervalMs: config.get('producer.id.expiration.check.interval.ms'),
    retentionCheckIntervalMs: config.get('log.retention.check.interval.ms'),
    recoveryPointCheckpointIntervalMs: config.get('log.flush.offset.checkpoint.interval.ms'),
    logStartCheckpointIntervalMs: config.get('log.flush.start.offset.checkpoint.interval.ms'),
    highWatermarkCheckpointIntervalMs: config.get('replica.high.watermark.checkpoint.interval.ms'),
    initialTaskDelayMs: config.originals.has('log.initial.task.delay.ms')
      ? config.get('log.initial.task.delay.ms')
      : undefined,
  } satisfies Partial<LogManagerOptions>
}

export function cleanerSettings(config: BrokerConfig): CleanerConfig {
  return {
    enabled: config.get('log.cleaner.enable'),
    dedupeBufferBytes: config.get('log.cleaner.dedupe.buffer.size'),
    dedupeBufferLoadFactor: config.get('log.cleaner.io.buffer.load.factor'),
    ioBufferBytes: config.get('log.cleaner.io.buffer.size'),
    maxIoBytesPerSecond: config.get('log.cleaner.io.max.bytes.per.second'),
    backoffMs: config.get('log.cleaner.backoff.ms'),
  }
}

export function producerStateConfig(config: BrokerConfig): ProducerStateConfig {
  return {
    expirationMs: config.get('producer.id.expiration.ms'),
    verifiesTransactions: config.get('transaction.partition.verification.enable'),
  }
}
