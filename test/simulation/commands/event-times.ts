// Generates the timestamps that producers set. Transaction markers always have the broker's time.

import type { CommandCluster } from './cluster.ts'

const DAY_MS = 86_400_000
const NO_TIMESTAMP = -1

/** Returns the timestamp of a topic's record with this number. */
type EventTime = (cluster: CommandCluster, number: number) => number

const recent: EventTime = ({ world }, number) => world.clock.startMs - 60_000 + number
const old: EventTime = ({ world }, number) => world.clock.startMs - 400 * DAY_MS + 1000 * number
const future: EventTime = ({ world }, number) => world.clock.startMs + 30 * DAY_MS + 1000 * number

/** Mixes a few other timestamps into increasing ones. */
const withSome =
  (other: EventTime): EventTime =>
  (cluster, number) =>
    (cluster.variation.chance(0.1) ? other : old)(cluster, number)

export const EVENT_TIMES = {
  recent,
  old,
  future,
  current: ({ world }) => Math.floor(world.clock.now()),
  equal: (cluster, number) => old(cluster, Math.floor(number / 25)),
  'newest first': (cluster, number) => old(cluster, -number),
  unordered: (cluster) => old(cluster, cluster.variation.int(100)),
  'some late': (cluster, number) => old(cluster, number - cluster.variation.pick([0, 0, 0, 30])),
  'some from the future': withSome(future),
  'some missing': withSome(() => NO_TIMESTAMP),
  'some before 1970': withSome((_, number) => -DAY_MS + number),
  missing: () => NO_TIMESTAMP,
} satisfies Record<string, EventTime>

export type EventTimes = keyof typeof EVENT_TIMES
