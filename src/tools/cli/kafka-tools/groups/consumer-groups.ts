import { ErrorCode, KafkaError } from '../../../../protocol/errors.ts'
import {
  bucketsOfGrownMap,
  inHashOrder,
  javaHashCode,
  textsInHashOrder,
} from '../../../../protocol/java/hash.ts'
import { compileRe2 } from '../../../../protocol/java/re2.ts'
import {
  DeleteGroupsRequest,
  DeleteGroupsResponse,
} from '../../../../protocol/schema/delete-groups.ts'
import {
  OffsetDeleteRequest,
  OffsetDeleteResponse,
} from '../../../../protocol/schema/offset-delete.ts'
import { groupByTopic, partitionName } from '../../../../protocol/topic-partition.ts'
import type { ListedGroup } from '../../../admin/groups.ts'
import type { ClusterClient } from '../../../cluster-client/cluster-client.ts'
import { partitionsIn } from '../../../cluster-client/metadata.ts'
import { javaException, javaMessage, paddedRow, widthOf } from '../java.ts'
import {
  CONNECTION_OPTIONS,
  flag,
  repeatable,
  single,
  ToolError,
  type ToolOptions,
} from '../options.ts'
import { type Tool, type ToolCall, warnUnused } from '../tool.ts'
import { describeGroups } from './describe.ts'
import { GroupCommandError } from './group.ts'
import { listAllGroups } from './list-groups.ts'
import { parseTopics, resetOffsets, SCENARIOS } from './reset-offsets.ts'

const DELETE_GROUPS_VERSION = 2
const ACTIONS = [
  'list',
  'describe',
  'delete',
  'reset-offsets',
  'delete-offsets',
  'validate-regex',
] as const
type Action = (typeof ACTIONS)[number]
const STATES = [
  'PreparingRebalance',
  'CompletingRebalance',
  'Stable',
  'Dead',
  'Empty',
  'Assigning',
  'Reconciling',
]
const TYPES = ['Classic', 'Consumer']

/** `kafka-consumer-groups.sh` */
export const consumerGroupsTool: Tool = {
  options: {
    ...CONNECTION_OPTIONS,
    list: flag('List consumer groups'),
    describe: flag('Show the offsets and lag of groups'),
    delete: flag('Delete groups'),
    'reset-offsets': flag('Reset the offsets of groups without members'),
    'delete-offsets': flag('Delete the offsets of a group for topics'),
    'validate-regex': single('REGEX', 'Check the syntax of a subscription pattern'),
    group: repeatable('ID', 'Select a group'),
    'all-groups': flag('Select all consumer groups'),
    topic: repeatable('NAME[:0,1]', 'Select a topic, or some of its partitions'),
    'all-topics': flag('Select all topics for which the group has offsets'),
    offsets: flag('With --describe, show offsets (the default)'),
    members: flag('With --describe, show members'),
    state: {
      ...single('STATES', 'Show the state; with --list, also filter by it'),
      isValueOptional: true,
    },
    type: {
      ...single('TYPES', 'With --list, show the type and filter by it'),
      isValueOptional: true,
    },
    verbose: flag('With --describe, show epochs and assignments'),
    execute: flag('Apply the reset'),
    'dry-run': flag('Only show the new offsets (the default)'),
    export: flag('Print the new offsets as CSV'),
    'to-earliest': flag('Reset to the first offset'),
    'to-latest': flag('Reset to the end offset'),
    'to-current': flag('Reset to the committed offset'),
    'to-offset': single('OFFSET', 'Reset to this offset'),
    'shift-by': single('N', 'Add this number, which may be negative, to the offsets'),
    'to-datetime': single('TIME', 'Reset to a time: YYYY-MM-DDThh:mm:ss.sss'),
    'by-duration': single('DURATION', 'Reset to a time this long ago: PnDTnHnMnS'),
    'from-file': single('FILE', 'Reset to the offsets in a CSV file'),
    timeout: single('MS', 'Maximum time to wait for a broker (default: 30000)'),
  },
  async run(call) {
    const { options, print } = call
    const action = validate(call)
    if (action === 'validate-regex') return print(validateRegex(options.required(action)))
    try {
      const { brokers } = await call.kafka(options.integer('timeout') ?? 30_000)
      if (action === 'list') return await list(call, brokers)
      if (action === 'delete-offsets') return await deleteOffsets(call, brokers)
      const ids = options.has('all-groups')
        ? (await listConsumerGroups(call, brokers)).map(({ groupId }) => groupId)
        : options.values('group')
      const run = { describe: describeGroups, delete: deleteGroups, 'reset-offsets': resetOffsets }
      await run[action](call, brokers, ids)
    } catch (error) {
      // Kafka's tool reports these on stdout and exits with 0.
      if (!(error instanceof KafkaError || error instanceof GroupCommandError)) throw error
      const reason = error instanceof KafkaError ? javaException(error) : error.message
      print(`\nError: Executing consumer group command failed due to ${reason}`)
    }
  },
}

function validate(call: ToolCall): Action {
  const { options } = call
  const action = options.action(ACTIONS)
  const requireOneOf = (...names: readonly string[]): void => {
    if (names.some((name) => options.has(name))) return
    throw new ToolError(`--${action} takes one of these options: --${names.join(', --')}`)
  }
  options.requireWithout('group', ['all-groups', 'list'])
  options.requireWithout('topic', ['list', 'describe', 'delete'])
  if (action !== 'describe') options.requireWithout(action, ['members', 'offsets', 'verbose'])
  if (action !== 'list') options.requireWithout('type', [action])
  if (action !== 'list' && action !== 'describe') options.requireWithout('state', [action])
  options.requireWithout('members', ['offsets', 'state'])
  options.requireWithout('offsets', ['state'])
  if (action === 'describe' && options.value('state')) {
    throw new ToolError('--describe does not take a value for --state')
  }
  if (action !== 'list' && action !== 'validate-regex') requireOneOf('group', 'all-groups')
  if (action === 'delete-offsets') {
    requireOneOf('topic')
    if (options.values('group').length !== 1) throw new ToolError(`--${action} takes one --group`)
  }
  if (action !== 'reset-offsets') {
    // Kafka ignores --dry-run here, and deletes.
    if (action.startsWith('delete')) options.requireWithout('dry-run', [action])
    warnUnused(
      call,
      [...SCENARIOS, 'all-topics', 'execute', 'dry-run', 'export'],
      `with --${action}`,
    )
    return action
  }
  options.requireWithout('dry-run', ['execute'])
  for (const name of SCENARIOS) options.requireWithout(name, SCENARIOS)
  requireOneOf('topic', 'all-topics', 'from-file')
  requireOneOf(...SCENARIOS)
  if (!options.has('execute') && !options.has('dry-run')) {
    call.warn('No action will be performed as the --execute option is missing.')
  }
  return action
}

function validateRegex(regex: string): string {
  try {
    compileRe2(regex)
    return `The regular expression \`${regex}\` is valid.`
  } catch (error) {
    const reason = (error as { getDescription(): string }).getDescription()
    return `The regular expression \`${regex}\` is invalid: ${reason}.`
  }
}

/** Lists the classic and consumer groups of consumers, in the order of Kafka's output. */
async function listConsumerGroups(
  call: ToolCall,
  brokers: ClusterClient,
  statesFilter: string[] = [],
  typesFilter: string[] = [],
): Promise<readonly ListedGroup[]> {
  const all = await listAllGroups(call, brokers, { statesFilter, typesFilter })
  const groups = all.filter(
    ({ protocolType }) => protocolType === '' || protocolType === 'consumer',
  )
  return inHashOrder(
    groups,
    ({ groupId }) => javaHashCode(groupId),
    bucketsOfGrownMap(groups.length),
  )
}

async function list(call: ToolCall, brokers: ClusterClient): Promise<void> {
  const { options, print } = call
  const groups = await listConsumerGroups(
    call,
    brokers,
    filterOf(options, 'state', STATES),
    filterOf(options, 'type', TYPES),
  )
  const [hasType, hasState] = [options.has('type'), options.has('state')]
  if (!hasType && !hasState) {
    for (const { groupId } of groups) print(groupId)
    return
  }
  const widths = [
    widthOf(
      15,
      groups.map(({ groupId }) => groupId),
    ) + 10,
    20,
    20,
  ]
  const printRow = (id: string, type: string, state: string): void =>
    print(paddedRow([id, ...(hasType ? [type] : []), ...(hasState ? [state] : [])], widths))
  printRow('GROUP', 'TYPE', 'STATE')
  for (const { groupId, groupType, groupState } of groups) {
    printRow(groupId, findName(TYPES, groupType) ?? 'Unknown', groupState)
  }
}

const findName = (names: readonly string[], text: string): string | undefined =>
  names.find((name) => name.toLowerCase() === text.trim().toLowerCase())

function filterOf(options: ToolOptions, option: string, names: readonly string[]): string[] {
  const text = options.value(option)
  return (text ? text.split(',') : []).map((each) => {
    const name = findName(names, each)
    if (name !== undefined) return name
    throw new ToolError(
      `Invalid ${option} list '${text}'. Valid ${option}s are: ${names.join(', ')}`,
    )
  })
}

async function deleteGroups({ print }: ToolCall, brokers: ClusterClient, ids: readonly string[]) {
  const deleted: string[] = []
  const failures: string[] = []
  for (const id of textsInHashOrder(ids)) {
    const { results } = await brokers
      .coordinator('group', id)
      .send(DeleteGroupsRequest, DeleteGroupsResponse, DELETE_GROUPS_VERSION, { groupsNames: [id] })
    const { errorCode } = results[0]!
    if (errorCode === ErrorCode.NONE) deleted.push(`'${id}'`)
    else failures.push(`* Group '${id}' could not be deleted due to: ${exceptionOf(errorCode)}`)
  }
  const names = deleted.join(', ')
  if (failures.length === 0)
    return print(`Deletion of requested consumer groups (${names}) was successful.`)
  print(['\nError: Deletion of some consumer groups failed:', ...failures].join('\n'))
  if (deleted.length > 0) print(`\nThese consumer groups were deleted successfully: ${names}`)
}

const exceptionOf = (errorCode: number): string =>
  javaException(new KafkaError(errorCode as ErrorCode))

async function deleteOffsets({ options, print }: ToolCall, brokers: ClusterClient): Promise<void> {
  const groupId = options.required('group')
  const { listed, whole } = parseTopics(options.values('topic'))
  const found = await brokers.topics([...whole])
  const partitions = new Map(
    [...listed, ...partitionsIn(found)].map((each) => [partitionName(each), each]),
  )
  const topics = groupByTopic(partitions.values()).map(([name, own]) => ({
    name,
    partitions: own.map(({ partition }) => ({ partitionIndex: partition })),
  }))
  const response = await brokers
    .coordinator('group', groupId)
    .send(OffsetDeleteRequest, OffsetDeleteResponse, 0, { groupId, topics })
  const results =
    response.errorCode === ErrorCode.NONE
      ? response.topics.flatMap(({ name: topic, partitions }) =>
          partitions.map(({ partitionIndex: partition, errorCode }) => ({
            topic,
            partition,
            errorCode,
          })),
        )
      : [...partitions.values()].map((each) => ({ ...each, errorCode: response.errorCode }))
  if (response.errorCode !== ErrorCode.NONE) {
    print(`\nError: ${javaMessage(new KafkaError(response.errorCode as ErrorCode))}`)
  } else if (results.some(({ errorCode }) => errorCode !== ErrorCode.NONE)) {
    print('\nError: Encountered some partition-level error, see the follow-up details.')
  } else print(`Request succeeded for deleting offsets from group ${groupId}.`)
  for (const { name, errorCode } of found) {
    if (errorCode !== ErrorCode.NONE) results.push({ topic: name!, partition: -1, errorCode })
  }
  const widths = [
    widthOf(
      15,
      results.map(({ topic }) => topic),
    ),
    10,
    15,
  ]
  print(`\n${paddedRow(['TOPIC', 'PARTITION', 'STATUS'], widths)}`)
  results.sort((a, b) => (a.topic + a.partition < b.topic + b.partition ? -1 : 1))
  for (const { topic, partition, errorCode } of results) {
    const status = errorCode === ErrorCode.NONE ? 'Successful' : `Error: ${exceptionOf(errorCode)}`
    print(paddedRow([topic, partition < 0 ? '-' : partition, status], widths))
  }
}
