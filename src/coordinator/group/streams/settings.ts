import type { GroupCoordinatorConfig } from '../group-config.ts'
import type { GroupMetadata } from '../group-metadata.ts'
import { GroupSettings } from '../modern/group-settings.ts'

/** The config for the number of standby replicas per stateful task. */
const STANDBY_REPLICAS = 'num.standby.replicas'
/** The config for the client tags that members should have. */
const RACK_AWARE_TAGS = 'rack.aware.assignment.tags'

/** The additional configs of streams groups. */
export class StreamsSettings extends GroupSettings {
  private readonly defaults: GroupCoordinatorConfig['streams']

  constructor(metadata: GroupMetadata, defaults: GroupCoordinatorConfig['streams']) {
    super('streams', metadata, defaults)
    this.defaults = defaults
  }

  /** Returns the time to wait for more members before the first assignment. */
  initialRebalanceDelayMs(groupId: string): number {
    const value = this.defaults.initialRebalanceDelayMs
    return this.effective(groupId, 'initial.rebalance.delay.ms', {
      value,
      min: 0,
      max: Number.POSITIVE_INFINITY,
    })
  }

  taskOffsetIntervalMs(groupId: string): number {
    const { taskOffsetIntervalMs: value, minTaskOffsetIntervalMs: min } = this.defaults
    const max = Number.POSITIVE_INFINITY
    return this.effective(groupId, 'task.offset.interval.ms', { value, min, max })
  }

  acceptableRecoveryLag(groupId: string): bigint {
    const text = this.overrideOf(groupId, 'acceptable.recovery.lag')
    return BigInt(text ?? this.defaults.acceptableRecoveryLag)
  }

  /** Returns the assignor configs by name, as stored in the group's record. */
  assignmentConfigs(groupId: string): ReadonlyMap<string, string> {
    const { numStandbyReplicas: value, maxStandbyReplicas: max } = this.defaults
    const replicas = this.effective(groupId, STANDBY_REPLICAS, { value, min: 0, max })
    const configs = new Map([[STANDBY_REPLICAS, `${replicas}`]])
    const tags =
      this.overrideOf(groupId, RACK_AWARE_TAGS)?.split(',') ?? this.defaults.rackAwareTags
    const text = tags.map((tag) => tag.trim()).join()
    return text === '' ? configs : configs.set(RACK_AWARE_TAGS, text)
  }
}

/** @param configs the assignor configs from the group's record */
export function standbyReplicasOf(configs: ReadonlyMap<string, string>): number {
  return Number(configs.get(STANDBY_REPLICAS) ?? 0)
}

/** @param configs the assignor configs from the group's record */
export function requiredTagsOf(configs: ReadonlyMap<string, string>): readonly string[] {
  return configs.get(RACK_AWARE_TAGS)?.split(',') ?? []
}
