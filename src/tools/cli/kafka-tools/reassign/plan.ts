import { byTopicPartition, partitionName } from '../../../../protocol/topic-partition.ts'
import type { Assignment } from '../../../admin/reassignments.ts'
import { integer, list, object, type Schema, text, validationError } from '../../../http/schema.ts'

const ID = integer(undefined, 0, 0x7fff_ffff)
const VERSION = { version: integer(undefined, 1, 1) }
/** Kafka's tool ignores unknown fields. */
const open = <T>({ additionalProperties: _, ...schema }: Schema<T>): Schema<T> => schema
const PARTITION = object(
  { topic: text(), partition: ID, replicas: list(ID) },
  { log_dirs: list(text()) },
)
const PLAN = open(object({ partitions: list(open(PARTITION)) }, VERSION))
const TOPICS = open(object({}, { topics: list(open(object({ topic: text() }))), ...VERSION }))

function parseJson<T>(schema: Schema<T>, json: string): T {
  const value: unknown = JSON.parse(json)
  const error = validationError(schema, value, 'file')
  if (error !== undefined) throw new Error(error.message)
  return value as T
}

/** @throws Error that names the first repeated item */
export function requireDistinct(items: readonly (string | number)[], subject: string): void {
  const seen = new Set<string | number>()
  for (const item of items) {
    if (seen.has(item)) throw new Error(`${subject} contains duplicate entries: ${item}`)
    seen.add(item)
  }
}

/** Parses a `--topics-to-move-json-file`. @throws Error */
export function parseTopics(json: string): readonly string[] {
  const names = (parseJson(TOPICS, json).topics ?? []).map(({ topic }) => topic)
  requireDistinct(names, 'The list of topics')
  return names
}

/** Parses a `--reassignment-json-file`, and sorts its partitions. @throws Error */
export function parsePlan(json: string): readonly Assignment[] {
  const { partitions } = parseJson(PLAN, json)
  if (partitions.length === 0) throw new Error('Partition reassignment list cannot be empty')
  requireDistinct(partitions.map(partitionName), 'The list of partitions')
  for (const each of partitions) {
    const subject = `The replica list of ${partitionName(each)}`
    if (each.replicas.length === 0) throw new Error(`${subject} cannot be empty`)
    requireDistinct(each.replicas, subject)
    if ((each.log_dirs ?? each.replicas).length !== each.replicas.length) {
      throw new Error(`${subject} and its log_dirs differ in length`)
    }
    if (each.log_dirs?.some((directory) => directory !== 'any')) {
      throw new Error(
        `log_dirs other than "any" are not supported by samsa's tool: use Apache Kafka's`,
      )
    }
  }
  return partitions.toSorted(byTopicPartition)
}

export function formatPlan(plan: readonly Assignment[]): string {
  const partitions = plan.toSorted(byTopicPartition).map(({ topic, partition, replicas }) => {
    return { topic, partition, replicas, log_dirs: replicas.map(() => 'any') }
  })
  return JSON.stringify({ version: 1, partitions })
}

/**
 * Spreads the replicas over the brokers, and those of each partition over as many racks as possible.
 *
 * @param racks the rack of each broker, by node id
 * @throws Error if there are too few brokers
 */
export function proposePlan(
  current: readonly Assignment[],
  racks: ReadonlyMap<number, string | null>,
): readonly Assignment[] {
  const ids = [...racks.keys()]
  const load = new Map(ids.map((id) => [id, 0]))
  return current.map((each, index) => {
    if (each.replicas.length > ids.length) {
      throw new Error(
        `${partitionName(each)} has ${each.replicas.length} replicas, but --broker-list has only ${ids.length} running broker(s)`,
      )
    }
    const first = index % ids.length
    const replicas = [ids[first]!]
    const others = [...ids.slice(first + 1), ...ids.slice(0, first)]
    const inRack = (id: number): number =>
      replicas.filter((other) => racks.get(other) === racks.get(id)).length
    while (replicas.length < each.replicas.length) {
      const follower = others
        .sort((a, b) => inRack(a) - inRack(b) || load.get(a)! - load.get(b)!)
        .shift()!
      load.set(follower, load.get(follower)! + 1)
      replicas.push(follower)
    }
    return { ...each, replicas }
  })
}
