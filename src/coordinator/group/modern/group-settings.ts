import type { ModernGroupConfig, ModernGroupKind } from '../group-config.ts'
import type { GroupMetadata } from '../group-metadata.ts'

interface Setting {
  readonly value: number
  readonly min: number
  readonly max: number
}

/**
 * The effective configs of a group, in ms: its overrides within the broker's bounds, or else the
 * broker defaults (Kafka's `GroupConfigManager`).
 */
export class GroupSettings {
  private readonly kind: ModernGroupKind
  private readonly metadata: GroupMetadata
  private readonly config: ModernGroupConfig

  constructor(kind: ModernGroupKind, metadata: GroupMetadata, config: ModernGroupConfig) {
    this.kind = kind
    this.metadata = metadata
    this.config = config
  }

  sessionTimeoutMs(groupId: string): number {
    const { config } = this
    return this.effective(groupId, 'session.timeout.ms', {
      value: config.sessionTimeoutMs,
      min: config.minSessionTimeoutMs,
      max: config.maxSessionTimeoutMs,
    })
  }

  heartbeatIntervalMs(groupId: string): number {
    const { config } = this
    return this.effective(groupId, 'heartbeat.interval.ms', {
      value: config.heartbeatIntervalMs,
      min: config.minHeartbeatIntervalMs,
      max: config.maxHeartbeatIntervalMs,
    })
  }

  /** Returns the minimum time between two target assignments (KIP-1263). */
  assignmentIntervalMs(groupId: string): number {
    const { config } = this
    return this.effective(groupId, 'assignment.interval.ms', {
      value: config.assignmentIntervalMs,
      min: config.minAssignmentIntervalMs,
      max: config.maxAssignmentIntervalMs,
    })
  }

  /** Clamps the override, because the broker's bounds may have changed since it was set. */
  protected effective(groupId: string, name: string, { value, min, max }: Setting): number {
    const text = this.overrideOf(groupId, name)
    return text === undefined ? value : Math.min(max, Math.max(min, Number(text)))
  }

  protected overrideOf(groupId: string, name: string): string | undefined {
    const configs = this.metadata.groupConfigs(groupId)
    return configs.size === 0 ? undefined : configs.get(`${this.kind}.${name}`)
  }
}
