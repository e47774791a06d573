import { seededRandom } from '../../../src/env/random.ts'
import type { DiskPlatform } from '../../../src/env/simulated/simulated-disk.ts'
import { profileProperties } from '../../../src/tools/embedded/options/profiles.ts'
import type { GroupProtocol } from '../../support/cluster/group-member.ts'
import type { Roles } from '../../support/cluster/node-config.ts'
import { SNAPSHOTS } from './cluster.ts'

const COMBINED = 'broker,controller'
const TOPOLOGIES: readonly (readonly Roles[])[] = [
  [COMBINED, COMBINED, COMBINED],
  [COMBINED, COMBINED, COMBINED, 'broker', 'broker'],
  ['controller', 'controller', 'controller', 'broker', 'broker', 'broker'],
]

const PLATFORMS: readonly DiskPlatform[] = [
  'linux',
  'linux',
  'windows',
  'macos',
  'linux',
  'windows',
  'linux',
]

export type WorkloadName = 'churn' | 'pipeline' | 'groups' | 'share' | 'unclean' | 'admin'

/** A run has only some of the workloads, which keeps it short. */
const WORKLOADS: readonly (readonly WorkloadName[])[] = [
  ['churn'],
  ['churn'],
  ['pipeline'],
  ['pipeline'],
  ['share'],
  ['share', 'groups'],
  ['unclean', 'groups'],
]

/** Seeds from this one use the profile `fast`, with the workloads that have groups. */
export const FIRST_FAST_SEED = 2_000_000
const FAST_WORKLOADS: readonly (readonly WorkloadName[])[] = [['pipeline'], ['share', 'groups']]
export const FAST_SETTINGS = Object.fromEntries(
  [...profileProperties('fast')]
    .filter(([name]) => !name.endsWith('.num.partitions'))
    .map(([name, value]) => [name, Number(value)]),
)

/** Seeds from this one add an administrator. Half of them have latency as their only fault. */
export const FIRST_BUSY_SEED = 5_000_000
const BUSY_WORKLOADS: readonly (readonly WorkloadName[])[] = [
  ['admin', 'churn'],
  ['admin', 'pipeline'],
  ['admin', 'share', 'groups'],
]

/** The session timeout of consumer groups and share groups. */
export const SESSION_TIMEOUT_MS = 2_000
export const RECORD_LOCK_MS = 1_000
export const DELIVERY_LIMIT = 3

const COORDINATOR_SETTINGS = {
  'group.consumer.assignment.interval.ms': 200,
  'group.consumer.min.heartbeat.interval.ms': 500,
  'group.consumer.heartbeat.interval.ms': 500,
  'group.consumer.min.session.timeout.ms': SESSION_TIMEOUT_MS,
  'group.consumer.session.timeout.ms': SESSION_TIMEOUT_MS,
  'group.share.assignment.interval.ms': 0,
  'group.share.initialize.retry.interval.ms': 5_000,
  'group.share.min.heartbeat.interval.ms': 500,
  'group.share.heartbeat.interval.ms': 500,
  'group.share.min.session.timeout.ms': SESSION_TIMEOUT_MS,
  'group.share.session.timeout.ms': SESSION_TIMEOUT_MS,
  'group.share.min.record.lock.duration.ms': RECORD_LOCK_MS,
  'group.share.record.lock.duration.ms': RECORD_LOCK_MS,
  'group.share.delivery.count.limit': DELIVERY_LIMIT,
  'share.coordinator.state.topic.num.partitions': 1,
  'share.coordinator.state.topic.prune.interval.ms': 700,
  'share.coordinator.snapshot.update.records.per.snapshot': 6,
  'share.coordinator.cold.partition.snapshot.interval.ms': 2_000,
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': 1_000,
}

/** Seeds of former failures, which keep their runs. */
const SEEDS_WITHOUT_REGIONS = new Set([
  32, 346, 1824, 2203, 10162, 10418, 20463, 30381, 771074, 771105, 2102061, 4000220, 4010067,
])

/** The topology, workloads and broker settings of a run. */
export interface Scenario {
  readonly roles: readonly Roles[]
  readonly isFast: boolean
  /** Nothing fails, and every node can reach the others. */
  readonly hasOnlyLatency: boolean
  readonly platform: DiskPlatform
  readonly settings: Readonly<Record<string, number>>
  /** Every topic has `flush.messages=1`. */
  readonly flushesEveryAppend: boolean
  readonly workloads: readonly WorkloadName[]
  readonly groupProtocol: GroupProtocol
  /** Brokers have several directories, between which replicas move, and which fail. */
  readonly hasSeveralDisks: boolean
  /** Fetched records stay in their file until they are sent. */
  readonly hasRegions: boolean
}

export function scenarioOf(seed: number): Scenario {
  const random = seededRandom(seed)
  const pick = <T>(...values: T[]): T => values[random.int(values.length)]!
  const flushesEveryAppend = seed % 5 === 0
  const isBusy = seed >= FIRST_BUSY_SEED
  const isFast = !isBusy && seed >= FIRST_FAST_SEED
  const hasOnlyLatency = isBusy && seed % 4 < 2
  const settings = {
    ...(seed % 2 === 0 && SNAPSHOTS),
    ...(flushesEveryAppend && { 'log.flush.interval.messages': 1 }),
    'log.initial.task.delay.ms': 100,
    'log.retention.check.interval.ms': 200,
    'log.cleaner.backoff.ms': 400,
    'log.flush.offset.checkpoint.interval.ms': pick(1_000, 60_000),
    'log.flush.start.offset.checkpoint.interval.ms': pick(1_000, 60_000),
    'replica.high.watermark.checkpoint.interval.ms': pick(1_000, 5_000),
    'replica.fetch.backoff.ms': pick(200, 1_000),
    // With short segments, the coordinators' topics are compacted too.
    'log.roll.ms': pick(2_000, 600_000, 600_000),
    'num.replica.alter.log.dirs.threads': pick(1, 4),
    ...COORDINATOR_SETTINGS,
    ...(isFast && FAST_SETTINGS),
  }
  const ordinaryWorkloads = isFast ? FAST_WORKLOADS : WORKLOADS
  const platform = PLATFORMS[seed % PLATFORMS.length]!
  return {
    roles: TOPOLOGIES[seed % TOPOLOGIES.length]!,
    isFast,
    hasOnlyLatency,
    platform,
    settings,
    flushesEveryAppend,
    workloads: pick(...(isBusy ? BUSY_WORKLOADS : ordinaryWorkloads)),
    groupProtocol: pick('classic', 'consumer', 'consumer'),
    // Simultaneous power failures leave no margin for the loss of a disk.
    hasSeveralDisks: pick(false, true) && !flushesEveryAppend && !hasOnlyLatency,
    hasRegions: !SEEDS_WITHOUT_REGIONS.has(seed),
  }
}
