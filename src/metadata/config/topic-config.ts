import type { LogConfig } from '../../storage/log/log-config.ts'
import type { BrokerConfig } from './broker-config.ts'
import { Config } from './config.ts'

/** A topic's effective configuration: its overrides on top of the broker defaults. */
export class TopicConfig extends Config<BrokerConfig['topicTable']> {
  /** The values set on the topic itself. */
  readonly overrides: ReadonlyMap<string, string>

  /** @throws ConfigException for an invalid value */
  constructor(broker: BrokerConfig, overrides: ReadonlyMap<string, string>) {
    super(broker.topicTable, new Map([...brokerDefaults(broker), ...overrides]))
    this.overrides = overrides
  }

  get logConfig(): LogConfig {
    const policy = this.get('cleanup.policy')
    return {
      segmentBytes: this.get('internal.segment.bytes') ?? this.get('segment.bytes'),
      segmentMs: this.get('segment.ms'),
      segmentJitterMs: this.get('segment.jitter.ms'),
      segmentIndexBytes: this.get('segment.index.bytes'),
      indexIntervalBytes: this.get('index.interval.bytes'),
      flushMessages: this.get('flush.messages'),
      flushMs: this.get('flush.ms'),
      retentionBytes: this.get('retention.bytes'),
      retentionMs: this.get('retention.ms'),
      maxMessageBytes: this.get('max.message.bytes'),
      fileDeleteDelayMs: this.get('file.delete.delay.ms'),
      minCleanableDirtyRatio: this.get('min.cleanable.dirty.ratio'),
      minCompactionLagMs: this.get('min.compaction.lag.ms'),
      maxCompactionLagMs: this.get('max.compaction.lag.ms'),
      deleteRetentionMs: this.get('delete.retention.ms'),
      delete: policy.includes('delete'),
      compact: policy.includes('compact'),
    }
  }
}

/** Returns the broker's defaults for topic settings (Kafka's `KafkaConfig.extractLogConfigMap`). */
export function brokerDefaults(broker: BrokerConfig): Map<string, string> {
  const defaults = new Map<string, string>()
  for (const [name, { inherits }] of Object.entries(broker.topicTable)) {
    const text = inherits && broker.text(inherits)
    if (text !== null && text !== undefined) defaults.set(name, text)
  }
  defaults.set('segment.ms', String(broker.logRollMs))
  defaults.set('segment.jitter.ms', String(broker.logRollJitterMs))
  defaults.set('retention.ms', String(broker.logRetentionMs))
  if (broker.get('log.flush.interval.ms') === null) {
    const text = broker.text('log.flush.scheduler.interval.ms')
    if (text) defaults.set('flush.ms', text)
  }
  return defaults
}
