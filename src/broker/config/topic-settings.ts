import type { TopicConfig } from '../../metadata/config/topic-config.ts'
import { CompressionType, TimestampType } from '../../protocol/records/batch.ts'
import type { LogConfig } from '../../storage/log/log-config.ts'
import type { ValidationConfig } from '../../storage/validation/record-check.ts'
import { ThrottledReplicas } from '../replication/replication-quota.ts'
import { type SchemaCheck, schemaChecks } from '../schema-validator.ts'

/** The parsed topic configs that partitions use. */
export interface TopicSettings {
  readonly log: LogConfig
  readonly validation: ValidationConfig
  readonly schemaChecks: readonly SchemaCheck[]
  /** `min.insync.replicas` */
  readonly minInsyncReplicas: number
  /** `unclean.leader.election.enable` */
  readonly allowsUncleanElection: boolean
  /** `leader.replication.throttled.replicas` */
  readonly throttledLeaders: ThrottledReplicas
  /** `follower.replication.throttled.replicas` */
  readonly throttledFollowers: ThrottledReplicas
  /** Level for the codec in `compression.type`, or undefined for its default. */
  readonly compressionLevel: number | undefined
}

const COMPRESSION_TYPES: Readonly<Record<string, CompressionType>> = {
  uncompressed: CompressionType.NONE,
  gzip: CompressionType.GZIP,
  snappy: CompressionType.SNAPPY,
  lz4: CompressionType.LZ4,
  zstd: CompressionType.ZSTD,
}

export function topicSettings(config: TopicConfig): TopicSettings {
  const log = config.logConfig
  const type = config.get('compression.type')
  return {
    log,
    validation: {
      maxMessageBytes: log.maxMessageBytes,
      maxDecompressedRecordBytes: config.get('max.decompressed.message.bytes'),
      compact: log.compact,
      messageTimestampType:
        config.get('message.timestamp.type') === 'LogAppendTime'
          ? TimestampType.LOG_APPEND_TIME
          : TimestampType.CREATE_TIME,
      messageTimestampBeforeMaxMs: timestampLimit(
        config,
        config.get('message.timestamp.before.max.ms'),
      ),
      messageTimestampAfterMaxMs: timestampLimit(
        config,
        config.get('message.timestamp.after.max.ms'),
      ),
      compressionType: COMPRESSION_TYPES[type],
    },
    schemaChecks: schemaChecks(config),
    minInsyncReplicas: config.get('min.insync.replicas'),
    allowsUncleanElection: config.get('unclean.leader.election.enable'),
    throttledLeaders: new ThrottledReplicas(config.get('leader.replication.throttled.replicas')),
    throttledFollowers: new ThrottledReplicas(
      config.get('follower.replication.throttled.replicas'),
    ),
    compressionLevel: levelOf(config, type),
  }
}

function levelOf(config: TopicConfig, type: string): number | undefined {
  if (type === 'gzip') return config.get('compression.gzip.level')
  return type === 'zstd' ? config.get('compression.zstd.level') : undefined
}

/** Applies Kafka 3's limit for both directions to a direction that has none (KIP-937). */
function timestampLimit(config: TopicConfig, limitMs: number): number {
  if (limitMs < Number.MAX_SAFE_INTEGER) return limitMs
  return Math.min(limitMs, Number(config.text('message.timestamp.difference.max.ms') ?? limitMs))
}
