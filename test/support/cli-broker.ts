import { type Logger, silentLogger } from '../../src/env/logger.ts'
import { parseCommandLine } from '../../src/tools/cli/program.ts'
import { parseStartupTopics } from '../../src/tools/cli/start/image/startup-topics.ts'
import type { StartArguments } from '../../src/tools/cli/start/options/arguments.ts'
import { startBrokerNode } from '../../src/tools/cli/start/start-nodes.ts'
import type { CliNodeOptions } from '../../src/tools/embedded/nodes/broker-parts.ts'

export interface CliBrokerOptions extends CliNodeOptions {
  readonly KAFKA_CREATE_TOPICS?: string
  readonly seeds?: StartArguments['seeds']
  readonly logger?: Logger
}

/** Starts a broker in this process as `samsa start --no-console` does. */
export async function startCliBroker(options: CliBrokerOptions) {
  const { KAFKA_CREATE_TOPICS = '', seeds = [], logger = silentLogger, ...node } = options
  const invocation = await parseCommandLine(['start', '--no-console', '--no-project'])
  if (invocation.kind !== 'start') throw new Error('Expected a start command')
  const topics = parseStartupTopics({ KAFKA_CREATE_TOPICS })
  return startBrokerNode({ ...invocation.args, seeds }, node, topics, logger, () => {})
}
