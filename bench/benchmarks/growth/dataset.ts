import type { Seed } from '../../../src/index.ts'
import { batchOf } from '../../support/load/requests.ts'
import type { Axis, Fixture } from './case.ts'

const SMALL_PARTITION_RECORDS = 5
const BATCH_RECORDS = 100
const VALUE_BYTES = 50
const TOPICS_PER_SUBJECT = 4
const GROUPS_PER_TOPIC = 2

const SCHEMA = {
  type: 'record',
  name: 'Event',
  fields: [
    { name: 'id', type: 'long' },
    { name: 'customer', type: 'string' },
    { name: 'total', type: 'double' },
  ],
}

export interface Dataset extends Pick<Fixture, 'seed' | 'records' | 'partitions' | 'topics'> {
  readonly groups: readonly string[]
  /** A log segment with about as many records as `events`. */
  readonly segment: Buffer
  /** Contents by file name. */
  readonly files: Readonly<Record<string, string>>
}

const times = <T>(length: number, create: (index: number) => T): T[] =>
  Array.from({ length }, (_, index) => create(index))

const byName = <T>(names: readonly string[], create: (index: number) => T): Record<string, T> =>
  Object.fromEntries(names.map((name, index) => [name, create(index)]))

function countsOf(axis: Axis, size: number): Record<Axis, number> {
  const base = { records: 100, partitions: 4, topics: 1, groups: 1 }
  if (axis === 'partitions')
    return { ...base, partitions: size, records: size * SMALL_PARTITION_RECORDS }
  // Topics grow with the groups, which reveals work for each pair of them.
  if (axis === 'groups') return { ...base, groups: size, topics: size / GROUPS_PER_TOPIC }
  return { ...base, [axis]: size }
}

/**
 * Creates the topics `events`, `empty` and `topic-N`. The group `billing` has consumed all records, and each
 * `group-N` lags in `events` and in one other topic. The share group `workers` is at the start of `events`.
 */
export function datasetOf(axis: Axis, size: number): Dataset {
  const counts = countsOf(axis, size)
  const events = times(counts.records, (id) => ({ id, customer: `c-${id % 997}`, total: id / 4 }))
  const records = events.map((event) => ({ key: `${event.id}`, value: JSON.stringify(event) }))
  const partitions = times(counts.partitions, (index) => index)
  const topics = times(counts.topics, (index) => `topic-${index}`)
  const groups = times(counts.groups, (index) => `group-${index}`)
  const subjects = topics.filter((_, index) => index % TOPICS_PER_SUBJECT === 0)
  const ends = {
    events: counts.records / counts.partitions,
    ...byName(topics, () => SMALL_PARTITION_RECORDS),
  }
  const seed: Seed = {
    topics: {
      events: {
        partitions: counts.partitions,
        records: records.map((record, i) => ({ ...record, partition: i % counts.partitions })),
      },
      empty: { partitions: counts.partitions },
      ...byName(topics, () => ({ records: records.slice(0, SMALL_PARTITION_RECORDS) })),
    },
    groups: {
      billing: { offsets: ends },
      ...byName(groups, (i) => ({ offsets: { events: 1, [topics[i % topics.length]!]: 1 } })),
    },
    shareGroups: { workers: { offsets: { events: 0 } } },
    schemas: byName(['event', ...subjects], (i) => ({
      versions: [{ schema: { ...SCHEMA, name: `Event${i}` } }],
    })),
  }
  const deletions = partitions.map((partition) => ({ topic: 'events', partition, offset: 1 }))
  const files = {
    'events.jsonl': `${records.map(({ value }) => value).join('\n')}\n`,
    'events.csv': [Object.keys(events[0]!), ...events.map(Object.values)].join('\n'),
    'event.avsc': JSON.stringify(SCHEMA),
    'seed.json': JSON.stringify(renamed(seed)),
    'deletions.json': JSON.stringify({ version: 1, partitions: deletions }),
    'topics.json': JSON.stringify({ version: 1, topics: ['events', ...topics].map(asTopic) }),
  }
  return { seed, records, partitions, topics, groups, files, segment: segmentOf(counts.records) }
}

function segmentOf(records: number): Buffer {
  const batches = times(Math.ceil(records / BATCH_RECORDS), (index) => {
    const batch = batchOf(BATCH_RECORDS, VALUE_BYTES)
    batch.writeBigInt64BE(BigInt(index * BATCH_RECORDS))
    return batch
  })
  return Buffer.concat(batches)
}

const asTopic = (topic: string) => ({ topic })

/** Returns a seed of the same size, whose topics and groups do not exist yet. */
function renamed({ topics = {}, groups = {} }: Seed): Seed {
  const prefixed = <T>(entries: Readonly<Record<string, T>>, map = (value: T) => value) =>
    Object.fromEntries(Object.entries(entries).map(([name, value]) => [`new-${name}`, map(value)]))
  return {
    topics: prefixed(topics),
    groups: prefixed(groups, ({ offsets }) => ({ offsets: prefixed(offsets) })),
  }
}
