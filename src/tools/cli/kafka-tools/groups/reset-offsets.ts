import { systemClock } from '../../../../env/time/clock.ts'
import { ErrorCode, errorText, KafkaError } from '../../../../protocol/errors.ts'
import {
  bucketsOfGrownMap,
  inHashOrder,
  textsInHashOrder,
  topicPartitionHashCode,
} from '../../../../protocol/java/hash.ts'
import {
  groupByTopic,
  partitionName,
  type TopicPartition,
} from '../../../../protocol/topic-partition.ts'
import { clampWarning } from '../../../admin/position.ts'
import type { ClusterClient } from '../../../cluster-client/cluster-client.ts'
import {
  commitOffsets,
  fetchOffsets,
  type PartitionOffset,
} from '../../../cluster-client/group-offsets.ts'
import { EARLIEST, LATEST, listOffsets } from '../../../cluster-client/list-offsets.ts'
import { partitionsIn } from '../../../cluster-client/metadata.ts'
import { readToolFile } from '../client-properties.ts'
import { javaDurationMs, javaSplit, paddedRow, widthOf } from '../java.ts'
import { ToolError, type ToolOptions } from '../options.ts'
import type { ToolCall } from '../tool.ts'
import { describeGroup, GroupCommandError } from './group.ts'

/** The options that select the new offsets. */
export const SCENARIOS = [
  'to-offset',
  'to-earliest',
  'to-latest',
  'to-current',
  'shift-by',
  'to-datetime',
  'by-duration',
  'from-file',
]
const DATE_TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}(Z|[+-]\d\d(?::?\d\d)?)?$/
const ANY_NUMBER = Number.NEGATIVE_INFINITY

/** A partition to reset, with its offset if a file specifies one. */
type Target = TopicPartition & { readonly planned?: number }

/** Runs `kafka-consumer-groups --reset-offsets`. */
export async function resetOffsets(
  call: ToolCall,
  brokers: ClusterClient,
  ids: readonly string[],
): Promise<void> {
  const { options, print } = call
  const rows: (PartitionOffset & { readonly groupId: string })[] = []
  for (const groupId of textsInHashOrder(ids)) {
    const state = await stateOf(brokers, groupId)
    if (state !== 'Empty') {
      print(
        `\nError: Assignments can only be reset if the group '${groupId}' is inactive, but the current state is ${state}.`,
      )
      continue
    }
    const offsets = await newOffsets(call, brokers, groupId)
    if (options.has('execute')) await commitOffsets(brokers, { groupId }, offsets)
    for (const each of offsets) rows.push({ ...each, groupId })
  }
  const cells = rows.map(({ groupId, topic, partition, offset }) => [
    groupId,
    topic,
    partition,
    offset,
  ])
  if (options.has('export')) {
    const firstColumn = options.values('group').length === 1 ? 1 : 0
    for (const row of cells) print(row.slice(firstColumn).map(csvField).join(','))
    print('')
    return
  }
  const widths = [
    widthOf(15, ids),
    widthOf(
      15,
      rows.map(({ topic }) => topic),
    ),
    10,
  ]
  print('')
  if (ids.length === 0) return
  for (const row of [['GROUP', 'TOPIC', 'PARTITION', 'NEW-OFFSET'], ...cells])
    print(paddedRow(row, widths))
}

/** A group that does not exist counts as empty. */
async function stateOf(brokers: ClusterClient, groupId: string): Promise<string> {
  try {
    return (await describeGroup(brokers, groupId)).groupState
  } catch (error) {
    if (error instanceof KafkaError && error.code === ErrorCode.GROUP_ID_NOT_FOUND) return 'Empty'
    throw error
  }
}

async function newOffsets(call: ToolCall, brokers: ClusterClient, groupId: string) {
  const { options } = call
  const current = await fetchOffsets(brokers, groupId)
  const committed = new Map(current.map((each) => [partitionName(each), each.offset]))
  const targets = await targetsOf(call, brokers, groupId, current)
  const starts = await listOffsets(brokers, targets, EARLIEST)
  const ends = await listOffsets(brokers, targets, LATEST)
  const missing = targets.map(partitionName).filter((name) => !ends.has(name) || !starts.has(name))
  if (missing.length > 0) {
    throw new GroupCommandError(`The partitions "${missing.join(',')}" do not exist`)
  }
  const timestamp = timestampOf(options)
  const found = timestamp === undefined ? undefined : await listOffsets(brokers, targets, timestamp)
  const offsetOf = ({ topic, partition, planned }: Target): number => {
    const name = partitionName({ topic, partition })
    const [start, end] = [starts.get(name)!, ends.get(name)!]
    if (options.has('to-earliest')) return start
    if (options.has('to-latest')) return end
    if (options.has('to-current')) return committed.get(name) ?? end
    if (found?.has(name) === false) {
      call.print(
        `\nWarn: Partition ${partition} from topic ${topic} is empty. Falling back to latest known offset.`,
      )
    }
    if (found !== undefined) return found.get(name) ?? end
    const shift = options.integer('shift-by', ANY_NUMBER)
    if (shift !== undefined && !committed.has(name)) {
      throw new ToolError(
        `Cannot shift offset for partition ${name} since there is no current committed offset`,
      )
    }
    const wanted =
      planned ?? options.integer('to-offset', ANY_NUMBER) ?? committed.get(name)! + shift!
    const offset = Math.min(Math.max(wanted, start), end)
    if (offset !== wanted) call.warn(clampWarning(name, wanted, offset))
    return offset
  }
  return targets.map((target) => ({ ...target, offset: offsetOf(target), leaderEpoch: -1 }))
}

/** Returns the distinct partitions to reset, in the order of Kafka's output. */
async function targetsOf(
  { options, print }: ToolCall,
  brokers: ClusterClient,
  groupId: string,
  committed: readonly TopicPartition[],
): Promise<readonly Target[]> {
  let targets: readonly Target[] = committed
  if (options.has('from-file')) {
    const plan = readToolFile('--from-file', options.required('from-file'), (text) =>
      parsePlan(text, options),
    )
    targets = plan.filter((each) => each.groupId === groupId)
    if (targets.length === 0) print(`\nError: No reset plan for group ${groupId} found`)
  } else if (!options.has('all-topics')) {
    const { listed, whole } = parseTopics(options.values('topic'))
    const topics = await brokers.topics([...whole, ...groupByTopic(listed).map(([name]) => name)])
    const failed = topics.find(({ errorCode }) => errorCode !== ErrorCode.NONE)
    if (failed !== undefined) throw new GroupCommandError(errorText(failed.errorCode))
    targets = [...listed, ...partitionsIn(topics).filter(({ topic }) => whole.has(topic))]
  }
  const distinct = new Map(targets.map((each) => [partitionName(each), each]))
  const hashOf = ({ topic, partition }: Target) => topicPartitionHashCode(topic, partition)
  return inHashOrder(distinct.values(), hashOf, bucketsOfGrownMap(distinct.size))
}

/** Parses values of `--topic`: `NAME` for a whole topic, or `NAME:0,1` for partitions. @throws ToolError */
export function parseTopics(texts: readonly string[]): {
  listed: TopicPartition[]
  whole: Set<string>
} {
  const listed = texts
    .filter((text) => text.includes(':'))
    .flatMap((text) => {
      const [, topic, list] = /^([^:]+):(\d+(?:,\d+)*),?$/.exec(text) ?? []
      if (list === undefined)
        throw new ToolError(`Invalid topic arg '${text}', expected topic name and partitions`)
      return list.split(',').map((partition) => ({ topic: topic!, partition: Number(partition) }))
    })
  return { listed, whole: new Set(texts.filter((text) => !text.includes(':'))) }
}

function timestampOf(options: ToolOptions): bigint | undefined {
  const duration = options.value('by-duration')
  if (duration !== undefined)
    return BigInt(Math.max(0, systemClock.now() - javaDurationMs(duration)))
  const text = options.value('to-datetime')
  if (text === undefined) return undefined
  const match = DATE_TIME.exec(text)
  const zone = (match?.[1] ?? 'Z').replace(/^([+-]\d\d)$/, '$100').replace(/(\d\d)(\d\d)$/, '$1:$2')
  const ms = Date.parse(text.slice(0, 'YYYY-MM-DDThh:mm:ss.sss'.length) + zone)
  if (match !== null && !Number.isNaN(ms)) return BigInt(Math.max(0, ms))
  throw new ToolError(`--to-datetime ${text}: expected YYYY-MM-DDThh:mm:ss.sss`)
}

/** Parses lines of `GROUP,TOPIC,PARTITION,OFFSET`. The group is optional if only one is selected. */
function parsePlan(text: string, options: ToolOptions): (Target & { readonly groupId: string })[] {
  const groups = options.values('group')
  return javaSplit(text, /\r?\n/).map((line, i) => {
    const match = /^(?:("(?:[^"]|"")*"|[^",]*),)?"?([^",]+)"?,\s*(\d+),\s*(-?\d+)\s*$/.exec(line)
    const [, group, topic, partition, offset] = match ?? []
    const groupId =
      group?.replace(/^"|"$/g, '').replaceAll('""', '"') ??
      (groups.length === 1 ? groups[0] : undefined)
    if (topic === undefined || groupId === undefined) {
      throw new ToolError(`line ${i + 1} is not GROUP,TOPIC,PARTITION,OFFSET`)
    }
    return { groupId, topic, partition: Number(partition), planned: Number(offset) }
  })
}

/** Quotes as Jackson does: text longer than 24 characters, or with a character up to the comma. */
function csvField(value: string | number): string {
  const text = String(value)
  const isPlain = text.length <= 24 && [...text].every((character) => character > ',')
  return isPlain ? text : `"${text.replaceAll('"', '""')}"`
}
