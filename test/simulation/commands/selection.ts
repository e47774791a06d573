// Generates the options that select records, and computes their result from the model.

import type { CommandCluster } from './cluster.js'
import type { ModelTopic, WrittenRecord } from './model-topic.js'

export type OptionName = 'partition' | 'from' | 'until' | 'search' | 'uncommitted' | 'max' | 'last'

export interface Selection {
  readonly args: string[]
  /** Whether the options select a record, apart from `--max` and `--last`. */
  readonly matches: (record: WrittenRecord) => boolean
  /** The records that the options select now, in the order of the output. */
  readonly records: WrittenRecord[]
}

interface Condition {
  readonly args: string[]
  readonly matches: (record: WrittenRecord) => boolean
}

const inLogOrder = (a: WrittenRecord, b: WrittenRecord): number =>
  a.partition - b.partition || a.offset - b.offset

/** Whether a `read_committed` consumer receives a record. */
function isCommitted(topic: ModelTopic, record: WrittenRecord): boolean {
  const blocks = (each: WrittenRecord): boolean =>
    each.outcome === 'open' &&
    each.generation === record.generation &&
    each.partition === record.partition &&
    each.offset <= record.offset
  return record.outcome !== 'aborted' && !topic.written.some(blocks)
}

async function randomStart(cluster: CommandCluster, topic: ModelTopic): Promise<Condition> {
  const { offset, timestamp: picked } = cluster.pick(topic.written)
  // A lookup also finds transaction markers, whose timestamps are later than those of all records.
  const firstInTransaction = topic.written.find(({ outcome }) => outcome !== 'plain')
  const timestamp = Math.min(picked, firstInTransaction?.timestamp ?? picked)
  const ends = await Promise.all(topic.indexes.map((each) => topic.endOffset(each)))
  const known = new Set(topic.written)
  const { args, matches } = cluster.pick<Condition>([
    { args: [`--from=${offset}`], matches: (each) => each.offset >= offset },
    { args: [`--from=@${timestamp}`], matches: (each) => each.timestamp >= timestamp },
    { args: ['--from=-7'], matches: (each) => each.offset >= ends[each.partition]! - 7 },
  ])
  return { args, matches: (each) => !known.has(each) || matches(each) }
}

export async function randomSelection(
  cluster: CommandCluster,
  topic: ModelTopic,
  allowed: readonly OptionName[],
): Promise<Selection> {
  const chosen = new Set(allowed.filter(() => cluster.chance(0.2)))
  const { partition, offset } = cluster.pick(topic.written)
  const conditions: Condition[] = [
    chosen.has('uncommitted')
      ? { args: ['--uncommitted'], matches: () => true }
      : { args: [], matches: (each) => isCommitted(topic, each) },
  ]
  if (chosen.has('partition')) {
    const matches = (each: WrittenRecord) => each.partition === partition
    conditions.push({ args: [`--partition=${partition}`], matches })
  }
  if (chosen.has('from')) conditions.push(await randomStart(cluster, topic))
  if (chosen.has('until')) {
    conditions.push({ args: [`--until=${offset}`], matches: (each) => each.offset < offset })
  }
  if (chosen.has('search')) {
    conditions.push({ args: ['--search=even'], matches: ({ value }) => value.includes('even') })
  }
  const args = conditions.flatMap((each) => each.args)
  const matches = (record: WrittenRecord) => conditions.every((each) => each.matches(record))
  const records = topic.written.filter(matches)
  const count = 1 + cluster.random.int(40)
  if (chosen.has('last')) {
    return { args: [...args, `--last=${count}`], matches, records: records.slice(-count) }
  }
  records.sort(inLogOrder)
  if (!chosen.has('max')) return { args, matches, records }
  return { args: [...args, `--max=${count}`], matches, records: records.slice(0, count) }
}
