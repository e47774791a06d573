import { ErrorCode, errorName, errorText, KafkaError } from '../../../protocol/errors.ts'
import {
  ElectLeadersRequest,
  ElectLeadersResponse,
} from '../../../protocol/schema/elect-leaders.ts'
import { groupByTopic } from '../../../protocol/topic-partition.ts'
import { javaException } from './java.ts'
import { CONNECTION_OPTIONS, flag, single, ToolError, type ToolOptions } from './options.ts'
import { partitionFile } from './partition-file.ts'
import type { Tool } from './tool.ts'

const VERSION = 2
const TYPES = ['PREFERRED', 'UNCLEAN']

/** `kafka-leader-election.sh` */
export const leaderElectionTool: Tool = {
  options: {
    ...CONNECTION_OPTIONS,
    'command-config': { ...CONNECTION_OPTIONS['command-config'], aliases: ['admin.config'] },
    'election-type': single('TYPE', 'preferred or unclean'),
    topic: single('NAME', 'Select a partition of this topic'),
    partition: single('N', 'With --topic: the partition'),
    'all-topic-partitions': flag('Select all eligible partitions'),
    'path-to-json-file': single('FILE', 'Select {"partitions":[{"topic":"a","partition":0}]}'),
  },
  async run({ options, print, client }) {
    const type = options.required('election-type').toUpperCase()
    if (!TYPES.includes(type)) throw new ToolError('--election-type must be preferred or unclean')
    const request = { electionType: TYPES.indexOf(type), topicPartitions: selection(options) }
    const response = await (await client()).send(
      ElectLeadersRequest,
      ElectLeadersResponse,
      VERSION,
      request,
    )
    if (response.errorCode) throw new ToolError(errorText(response.errorCode as ErrorCode))
    const results = response.replicaElectionResults.flatMap(({ topic, partitionResult }) =>
      partitionResult.map((each) => ({ ...each, name: `${topic}-${each.partitionId}` })),
    )
    const outcomes = new Map<number, string>([
      [ErrorCode.NONE, `Successfully completed leader election (${type})`],
      [ErrorCode.ELECTION_NOT_NEEDED, 'Valid replica already elected'],
    ])
    for (const [code, outcome] of outcomes) {
      const names = results.flatMap(({ errorCode, name }) => (errorCode === code ? name : []))
      if (names.length > 0) print(`${outcome} for partitions ${names.join(', ')}`)
    }
    const failed = results.filter(({ errorCode }) => !outcomes.has(errorCode))
    for (const { name, errorCode, errorMessage } of failed) {
      const error = new KafkaError(errorCode as ErrorCode, errorMessage ?? errorName(errorCode))
      print(
        `Error completing leader election (${type}) for partition: ${name}: ${javaException(error)}`,
      )
    }
    if (failed.length > 0) throw new ToolError(`${failed.length} replica(s) could not be elected`)
  },
}

function selection(options: ToolOptions): ElectLeadersRequest['topicPartitions'] {
  const action = options.action(['topic', 'all-topic-partitions', 'path-to-json-file'])
  if (options.has('topic') !== options.has('partition')) {
    throw new ToolError('--topic and --partition must be used together')
  }
  if (action === 'all-topic-partitions') return null
  if (action === 'topic')
    return [{ topic: options.required('topic'), partitions: [options.integer('partition')!] }]
  return [...groupByTopic(partitionFile(options, action))].map(([topic, own]) => {
    return { topic, partitions: own.map(({ partition }) => partition) }
  })
}
