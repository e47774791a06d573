import { ErrorCode, errorText } from '../../../../protocol/errors.ts'
import { bucketsOfGrownMap, inHashOrder, javaHashCode } from '../../../../protocol/java/hash.ts'
import {
  byTopicPartition,
  partitionName,
  type TopicPartition,
} from '../../../../protocol/topic-partition.ts'
import {
  type Assignment,
  alterReassignments,
  listReassignments,
  type ReassignmentTarget,
} from '../../../admin/reassignments.ts'
import type { ClusterClient } from '../../../cluster-client/cluster-client.ts'
import { requireKnown } from '../../../cluster-client/metadata.ts'
import { readToolFile } from '../client-properties.ts'
import { CONNECTION_OPTIONS, flag, ignored, rejected, single, ToolError } from '../options.ts'
import type { Tool, ToolCall } from '../tool.ts'
import { formatPlan, parsePlan, parseTopics, proposePlan, requireDistinct } from './plan.ts'
import { clearThrottles, setThrottles } from './throttles.ts'

const PLAN_FILE = 'reassignment-json-file'
const TOPICS_FILE = 'topics-to-move-json-file'
const SAME_FACTOR = 'disallow-replication-factor-change'

interface Action {
  run(call: ToolCall, brokers: ClusterClient): Promise<void>
  readonly required: readonly string[]
  readonly optional: readonly string[]
}

const ACTIONS: Readonly<Record<string, Action>> = {
  generate: {
    run: generate,
    required: [TOPICS_FILE, 'broker-list'],
    optional: ['disable-rack-aware'],
  },
  execute: {
    run: execute,
    required: [PLAN_FILE],
    optional: ['additional', 'throttle', SAME_FACTOR],
  },
  verify: { run: verify, required: [PLAN_FILE], optional: ['preserve-throttles'] },
  cancel: { run: cancel, required: [PLAN_FILE], optional: ['preserve-throttles'] },
  list: { run: list, required: [], optional: [] },
}

/** `kafka-reassign-partitions.sh` */
export const reassignPartitionsTool: Tool = {
  options: {
    ...CONNECTION_OPTIONS,
    generate: flag('Propose a reassignment without starting it'),
    execute: flag('Start a reassignment'),
    verify: flag('Check a reassignment, and remove the throttles if it has completed'),
    cancel: flag('Cancel a reassignment'),
    list: flag('List the active reassignments'),
    [PLAN_FILE]: single('FILE', 'The reassignment, as --generate prints it'),
    [TOPICS_FILE]: single('FILE', 'The topics to move: {"topics": [{"topic": "orders"}]}'),
    'broker-list': single('1,2,3', 'The brokers to move them to'),
    'disable-rack-aware': flag('Ignore the racks of the brokers'),
    additional: flag('Start the reassignment even if others are active'),
    throttle: single('BYTES', 'Limit the replication to this number of bytes per second'),
    'preserve-throttles': flag('Do not remove the throttles'),
    [SAME_FACTOR]: flag('Reject a change of the replication factor'),
    timeout: ignored('MS'),
    'bootstrap-controller': rejected('use --bootstrap-server'),
    'replica-alter-log-dirs-throttle': rejected("use Apache Kafka's tool to move log directories"),
  },
  async run(call) {
    const name = call.options.action(Object.keys(ACTIONS))
    const { run, required, optional } = ACTIONS[name]!
    const all = Object.values(ACTIONS).flatMap((each) => [...each.required, ...each.optional])
    for (const option of required) call.options.required(option)
    call.options.requireWithout(
      name,
      all.filter((each) => ![...required, ...optional].includes(each)),
    )
    await run(call, (await call.kafka()).brokers)
  },
}

const readPlan = ({ options }: ToolCall): readonly Assignment[] =>
  readToolFile(`--${PLAN_FILE}`, options.required(PLAN_FILE), parsePlan)

const topicsOf = (plan: readonly Assignment[]): string[] => [
  ...new Set(plan.map(({ topic }) => topic)),
]

const indexed = <T extends TopicPartition>(items: readonly T[]): Map<string, T> =>
  new Map(items.map((each) => [partitionName(each), each]))

const plural = ({ length }: readonly unknown[]): string => (length === 1 ? '' : 's')

/** Returns the topics of a plan that exist, because one may be deleted during its reassignment. */
async function existingTopics(
  brokers: ClusterClient,
  plan: readonly Assignment[],
): Promise<string[]> {
  return (await brokers.topics(topicsOf(plan)))
    .filter(({ errorCode }) => errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    .map(({ name }) => name!)
}

/** @throws KafkaError if a topic does not exist */
async function currentPlan(
  brokers: ClusterClient,
  names: readonly string[],
): Promise<Assignment[]> {
  const topics = await brokers.topics(names)
  for (const topic of topics) requireKnown(topic)
  return topics
    .flatMap(({ name, partitions }) =>
      partitions.map((each) => ({
        topic: name!,
        partition: each.partitionIndex,
        replicas: each.replicaNodes,
      })),
    )
    .sort(byTopicPartition)
}

async function generate({ options, print, warn }: ToolCall, brokers: ClusterClient): Promise<void> {
  const topics = readToolFile(`--${TOPICS_FILE}`, options.required(TOPICS_FILE), parseTopics)
  if (topics.length === 0) warn(`--${TOPICS_FILE} lists no topics`)
  const text = options.required('broker-list')
  if (!/^(\d+(,|$))+$/.test(text)) {
    throw new ToolError(`--broker-list expects node ids separated by commas, not ${text}`)
  }
  const ids = text.match(/\d+/g)!.map(Number)
  requireDistinct(ids, '--broker-list')
  const current = await currentPlan(brokers, topics)
  const racks = new Map<number, string | null>()
  for (const id of ids) {
    const broker = brokers.addresses.find(({ nodeId }) => nodeId === id)
    if (broker === undefined) warn(`skipping broker ${id}, which is not running`)
    else racks.set(id, options.has('disable-rack-aware') ? null : broker.rack)
  }
  if (new Set([...racks.values()].map((rack) => rack === null)).size > 1) {
    throw new ToolError('Only some of the brokers have a rack. Add --disable-rack-aware')
  }
  const proposed = proposePlan(current, racks)
  print(`Current partition replica assignment\n${formatPlan(current)}\n`)
  print(`Proposed partition reassignment configuration\n${formatPlan(proposed)}`)
}

async function execute(call: ToolCall, brokers: ClusterClient): Promise<void> {
  const { options, print } = call
  const plan = indexed(readPlan(call))
  const targets = [...plan.values()]
  const rate = options.integer('throttle', -1) ?? -1
  const active = indexed(await listReassignments(brokers))
  if (active.size > 0 && !options.has('additional')) {
    throw new ToolError('Another reassignment is active. Wait for it, or add --additional')
  }
  const current = indexed(await currentPlan(brokers, topicsOf(targets)))
  const running = new Set(brokers.addresses.map(({ nodeId }) => nodeId))
  for (const [name, { replicas }] of plan) {
    if (!current.has(name)) throw new ToolError(`Unable to find partition: ${name}`)
    const unknown = replicas.find((id) => !running.has(id))
    if (unknown !== undefined) throw new ToolError(`Unknown broker id ${unknown}`)
  }
  const rollback = formatPlan([...plan.keys()].map((name) => current.get(name)!))
  print(`Current partition replica assignment\n\n${rollback}\n`)
  print('Save this to use as the --reassignment-json-file option during rollback')
  if (rate >= 0) {
    print(
      'Warning: You must run --verify periodically, until the reassignment completes, to ensure the throttle is removed.',
    )
    const moves = [...new Map([...active, ...plan])].map(([name, target]) => {
      const { replicas } = active.get(name) ?? current.get(name)!
      const sources = replicas.filter((id) => !active.get(name)?.addingReplicas.includes(id))
      return {
        ...target,
        sources,
        destinations: target.replicas.filter((id) => !sources.includes(id)),
      }
    })
    await setThrottles(brokers, moves, rate)
    print(`The inter-broker throttle limit was set to ${rate} B/s`)
  }
  await applyTargets(brokers, targets, !options.has(SAME_FACTOR))
  print(`Successfully started partition reassignment${plural(targets)} for ${[...plan.keys()]}`)
}

async function applyTargets(
  brokers: ClusterClient,
  targets: readonly ReassignmentTarget[],
  allowReplicationFactorChange = true,
): Promise<void> {
  const errors = (await alterReassignments(brokers, targets, allowReplicationFactorChange)).map(
    (each) => `${partitionName(each)}: ${each.errorMessage ?? errorText(each.errorCode)}`,
  )
  if (errors.length > 0)
    throw new ToolError(`Error reassigning partition(s):\n${errors.join('\n')}`)
}

async function verify(call: ToolCall, brokers: ClusterClient): Promise<void> {
  const plan = readPlan(call)
  const active = indexed(await listReassignments(brokers))
  const current = indexed(await currentPlan(brokers, await existingTopics(brokers, plan)))
  const lines = [...indexed(plan)].map(([name, { replicas }]) => {
    if (active.has(name)) return `Reassignment of partition ${name} is still in progress.`
    const actual = current.get(name)?.replicas.join() ?? ''
    return actual === replicas.join()
      ? `Reassignment of partition ${name} is completed.`
      : `There is no active reassignment of partition ${name}, but replica set is ${actual} rather than ${replicas}.`
  })
  call.print(`Status of partition reassignment:\n${lines.join('\n')}\n`)
  if (active.size === 0) await removeThrottles(call, brokers, plan)
}

async function cancel(call: ToolCall, brokers: ClusterClient): Promise<void> {
  const plan = readPlan(call)
  const active = indexed(await listReassignments(brokers))
  const targets = plan.filter((each) => active.has(partitionName(each)))
  if (targets.length === 0) call.print('None of the specified partition reassignments are active.')
  else {
    await applyTargets(
      brokers,
      targets.map((each) => ({ ...each, replicas: null })),
    )
    call.print(
      `Successfully cancelled partition reassignment${plural(targets)} for: ${targets.map(partitionName)}`,
    )
  }
  await call.write(Buffer.from('None of the specified partition moves are active.'))
  await removeThrottles(call, brokers, plan)
}

async function removeThrottles(
  { options, print, warn }: ToolCall,
  brokers: ClusterClient,
  plan: readonly Assignment[],
): Promise<void> {
  if (options.has('preserve-throttles')) return
  const ids = brokers.addresses.map(({ nodeId }) => nodeId).sort((a, b) => a - b)
  for (const id of new Set(plan.flatMap(({ replicas }) => replicas))) {
    if (!ids.includes(id)) warn(`cannot clear the throttles of broker ${id}, which is not running`)
  }
  print(`Clearing broker-level throttles on broker${plural(ids)} ${ids}`)
  await clearThrottles(brokers, ids)
  const names = topicsOf(plan)
  const topics = inHashOrder(names, javaHashCode, bucketsOfGrownMap(names.length))
  print(`Clearing topic-level throttles on topic${plural(topics)} ${topics}`)
  await clearThrottles(brokers, topics)
}

async function list({ print }: ToolCall, brokers: ClusterClient): Promise<void> {
  const active = await listReassignments(brokers)
  print(
    active.length === 0 ? 'No partition reassignments found.' : 'Current partition reassignments:',
  )
  for (const each of active.toSorted(byTopicPartition)) {
    const { replicas, addingReplicas: adding, removingReplicas: removing } = each
    const lists = Object.entries({ replicas, adding, removing }).filter(([, ids]) => ids.length > 0)
    print(`${partitionName(each)}: ${lists.map(([name, ids]) => `${name}: ${ids}.`).join(' ')}`)
  }
}
