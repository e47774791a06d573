import { seededRandom } from '../../../src/env/random.js'
import type { DiskPlatform } from '../../../src/env/simulated/simulated-disk.js'
import { SNAPSHOTS } from './cluster.js'
import type { Roles } from './machine.js'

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

/** The topology and the broker settings of a run. */
export interface Scenario {
  readonly roles: readonly Roles[]
  readonly platform: DiskPlatform
  readonly settings: Readonly<Record<string, number>>
  /** Every topic has `flush.messages=1`. */
  readonly flushesEveryAppend: boolean
}

export function scenarioOf(seed: number): Scenario {
  const random = seededRandom(seed)
  const pick = (...values: number[]): number => values[random.int(values.length)]!
  const flushesEveryAppend = seed % 5 === 0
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
    'transaction.abort.timed.out.transaction.cleanup.interval.ms': 1_000,
  }
  const platform = PLATFORMS[seed % PLATFORMS.length]!
  return { roles: TOPOLOGIES[seed % TOPOLOGIES.length]!, platform, settings, flushesEveryAppend }
}
