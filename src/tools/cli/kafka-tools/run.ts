import { onStopSignal } from '../../../env/process/signals.ts'
import type { SchemaType } from '../../schema-registry/model.ts'
import {
  inputBytes,
  isStdinTerminal,
  isStdoutTerminal,
  tryWriteStdout,
} from '../terminal/terminal.ts'
import { aclsTool } from './acls.ts'
import { ADMIN_CLIENT, checkClientProperties, clientProperties } from './client-properties.ts'
import { clusterTool } from './cluster.ts'
import { configsTool } from './configs/configs.ts'
import { ToolConnections } from './connections.ts'
import { consoleConsumerTool } from './console/console-consumer.ts'
import { consoleProducerTool } from './console/console-producer.ts'
import { deleteRecordsTool } from './delete-records.ts'
import { alternativeTo } from './equivalents.ts'
import { featuresTool } from './features.ts'
import { getOffsetsTool } from './get-offsets.ts'
import { consumerGroupsTool } from './groups/consumer-groups.ts'
import { apiVersionsTool, kafkaReadyTool } from './health-checks.ts'
import { leaderElectionTool } from './leader-election.ts'
import { metadataQuorumTool } from './metadata-quorum.ts'
import { optionHelp, parseToolOptions, type ToolOptions } from './options.ts'
import { reassignPartitionsTool } from './reassign/reassign-partitions.ts'
import { SERVER_START } from './server-start.ts'
import { storageTool } from './storage.ts'
import { HelpRequested, KAFKA_VERSION, parseSyntax, type Syntax } from './syntax.ts'
import type { Tool, ToolCall, ToolProcess } from './tool.ts'
import { topicsTool } from './topics.ts'

const withSchemas = (tool: Tool, schemaType: SchemaType): Tool => ({
  ...tool,
  run: (call) => tool.run({ ...call, schemaType }),
})

/** The tools, each with the simple name of Kafka's main class. */
const TOOLS: ReadonlyMap<string, readonly [tool: Tool, mainClass?: string]> = new Map([
  ['kafka-acls', [aclsTool, 'AclCommand']],
  ['kafka-topics', [topicsTool, 'TopicCommand']],
  ['kafka-broker-api-versions', [apiVersionsTool, 'BrokerApiVersionsCommand']],
  ['kafka-cluster', [clusterTool, 'ClusterTool']],
  ['kafka-configs', [configsTool, 'ConfigCommand']],
  ['kafka-consumer-groups', [consumerGroupsTool, 'ConsumerGroupCommand']],
  ['kafka-console-producer', [consoleProducerTool, 'ConsoleProducer']],
  ['kafka-console-consumer', [consoleConsumerTool, 'ConsoleConsumer']],
  ['kafka-avro-console-producer', [withSchemas(consoleProducerTool, 'AVRO')]],
  ['kafka-avro-console-consumer', [withSchemas(consoleConsumerTool, 'AVRO')]],
  ['kafka-protobuf-console-producer', [withSchemas(consoleProducerTool, 'PROTOBUF')]],
  ['kafka-protobuf-console-consumer', [withSchemas(consoleConsumerTool, 'PROTOBUF')]],
  ['kafka-json-schema-console-producer', [withSchemas(consoleProducerTool, 'JSON')]],
  ['kafka-json-schema-console-consumer', [withSchemas(consoleConsumerTool, 'JSON')]],
  ['kafka-delete-records', [deleteRecordsTool, 'DeleteRecordsCommand']],
  ['kafka-leader-election', [leaderElectionTool, 'LeaderElectionCommand']],
  ['kafka-features', [featuresTool, 'FeatureCommand']],
  ['kafka-get-offsets', [getOffsetsTool, 'GetOffsetShell']],
  ['kafka-metadata-quorum', [metadataQuorumTool, 'MetadataQuorumCommand']],
  ['kafka-reassign-partitions', [reassignPartitionsTool, 'ReassignPartitionsCommand']],
  ['kafka-storage', [storageTool, 'StorageTool']],
  ['kafka-ready', [kafkaReadyTool]],
])
const RUN_CLASS = 'kafka-run-class'
/** The packages of the main classes, which have moved between releases. */
const TOOL_PACKAGE = /^(kafka\.(admin|tools)|org\.apache\.kafka\.tools(\.[a-z]+)*)\./
export const TOOL_NAMES: readonly string[] = [...TOOLS.keys(), SERVER_START, RUN_CLASS]

const THIS_PROCESS: Omit<ToolProcess, 'print' | 'printStderr'> = {
  write: tryWriteStdout,
  input: inputBytes,
  isInteractive: () => isStdinTerminal() && isStdoutTerminal(),
  onStopSignal,
  environment: process.env,
}

/**
 * Runs the built-in version of a Kafka tool, with the same output.
 *
 * @param name the tool's name, with or without `.sh`
 * @returns the exit code
 */
export async function runTool(
  name: string,
  args: readonly string[],
  streams: Pick<ToolProcess, 'print' | 'printStderr'> & Partial<ToolProcess>,
): Promise<number> {
  if (name.endsWith('.sh')) return runTool(name.slice(0, -'.sh'.length), args, streams)
  if (name === RUN_CLASS) {
    const [mainClass = '', ...rest] = args
    if (mainClass === '--version') return runTool('kafka-topics', args, streams)
    const found = [...TOOLS].find(([, [, each]]) => each === mainClass.replace(TOOL_PACKAGE, ''))
    return runTool(found?.[0] ?? mainClass, rest, streams)
  }
  const { print, printStderr } = streams
  const [tool] = TOOLS.get(name) ?? []
  if (tool === undefined) {
    const isHelp = ['', 'help', '-h', '--help'].includes(name)
    const write = isHelp ? print : printStderr
    if (!isHelp) printStderr(`${name}: this tool is not supported by samsa. ${alternativeTo(name)}`)
    write(
      `samsa tool NAME runs a built-in version of these Apache Kafka tools: ${TOOL_NAMES.join(', ')}`,
    )
    return isHelp ? 0 : 1
  }
  try {
    return await parseAndRun(name, tool, args, { ...THIS_PROCESS, ...streams })
  } catch (error) {
    if (error instanceof HelpRequested) {
      for (const line of error.lines) print(line)
      return 0
    }
    const message = error instanceof Error ? error.message : String(error)
    // Tools with subcommands print Kafka's messages verbatim, without a prefix.
    const text = hasCommands(tool.options) ? message : `${name}: ${message}`
    if (text !== '') printStderr(text)
    return 1
  }
}

const hasCommands = (options: Tool['options']): options is Syntax => 'commands' in options

async function parseAndRun(
  name: string,
  tool: Tool,
  args: readonly string[],
  streams: ToolProcess,
): Promise<number> {
  const warn = (message: string): void => streams.printStderr(`${name}: warning: ${message}`)
  if (hasCommands(tool.options)) {
    return run(tool, parseSyntax(name, tool.options, args), { ...streams, warn })
  }
  const options = parseToolOptions(tool.options, args, warn)
  if (args.length === 0 || options.has('help')) {
    // Kafka's tools without subcommands print their help to stderr, and fail.
    const lines = [`usage: ${name} OPTION...`, '', ...optionHelp(tool.options)]
    for (const line of lines) streams.printStderr(line)
    return 1
  }
  if (options.has('version')) throw new HelpRequested([KAFKA_VERSION])
  if (options.args.length > 0 && !tool.hasArguments) {
    // The words are not shown, because they may be parts of an unquoted password.
    warn(`ignoring ${options.args.length} argument(s) that belong to no option`)
  }
  return run(tool, options, { ...streams, warn })
}

async function run(
  tool: Tool,
  options: ToolOptions,
  streams: ToolProcess & Pick<ToolCall, 'warn'>,
): Promise<number> {
  const { clientKind = ADMIN_CLIENT } = tool
  tool.validate?.(options)
  const properties = clientProperties(options, streams.environment)
  // add-controller takes a node's server.properties as its client properties.
  const isServerFile = options.args[0] === 'add-controller'
  checkClientProperties(properties, clientKind, isServerFile ? () => {} : streams.warn)
  const call = { ...streams, options, properties }
  const connections = new ToolConnections(call, clientKind.clientId)
  const { kafka, client } = connections
  let exitCode = 0
  const setExitCode = (code: number): void => {
    exitCode = code
  }
  try {
    await tool.run({ ...call, setExitCode, kafka, client })
    return exitCode
  } catch (error) {
    const cause = await connections.explain(error)
    if (cause !== undefined) streams.warn(cause)
    throw error
  } finally {
    await connections.close()
  }
}
