import { DEFAULT_ADDRESS } from '../default-address.js'
import { type CommandDefinition, HELP_OPTION, type Options } from '../parser.js'
import { backgroundCommands } from './background.js'
import { ALIAS_FILE } from './bootstrap.js'
import { brokerCommands } from './brokers.js'
import { clusterCommands } from './cluster.js'
import type { CommandForm } from './command.js'
import { configCommands } from './configs.js'
import { consoleCommands } from './console.js'
import { brokerControlCommands, testDataCommands } from './control.js'
import { exploreCommands } from './explore.js'
import { faultCommands } from './faults.js'
import { formatCommands } from './format.js'
import { groupCommands } from './groups.js'
import { initCommand } from './init.js'
import { journalCommands } from './journal.js'
import { labCommands } from './lab.js'
import { playgroundCommands } from './playground.js'
import { recordCommands } from './records.js'
import { schemaCommands } from './schemas.js'
import { shareGroupCommands } from './share-groups.js'
import { topicCommands } from './topics.js'
import { transactionCommands } from './transactions.js'
import { transferCommands } from './transfer.js'
import { waitCommands } from './waits.js'
import { decodeCommands, tapCommands } from './wire.js'

/** Commands that work with any Kafka cluster. */
const KAFKA_COMMANDS: readonly CommandForm[] = [
  ...topicCommands,
  ...recordCommands,
  ...schemaCommands,
  ...transferCommands,
  ...groupCommands,
  ...shareGroupCommands,
  ...configCommands,
  ...brokerCommands,
  ...transactionCommands,
]

/** Commands that need samsa's control API. */
const CONTROL_COMMANDS: readonly CommandForm[] = [
  ...waitCommands,
  ...faultCommands,
  ...journalCommands,
  ...testDataCommands,
  ...brokerControlCommands,
  ...clusterCommands,
]

const BASE_OPTIONS: Options = {
  json: { help: 'Print the result as JSON' },
  ...HELP_OPTION,
}

const CONTROL_OPTIONS: Options = {
  control: {
    value: 'URL|PORT',
    help: 'Address of the control API; see samsa start --control-port (default: SAMSA_CONTROL_URL)',
  },
  'control-token': {
    value: 'TOKEN',
    help: 'Send this token to the control API (default: SAMSA_CONTROL_TOKEN)',
  },
  ...BASE_OPTIONS,
}

const KAFKA_OPTIONS: Options = {
  bootstrap: {
    value: 'HOST:PORT',
    aliases: ['bootstrap-server'],
    help: `Bootstrap servers, or an alias from ${ALIAS_FILE} (default: SAMSA_BOOTSTRAP, the project file's port or ${DEFAULT_ADDRESS})`,
  },
  'command-config': {
    value: 'FILE',
    aliases: ['producer.config', 'consumer.config'],
    help: 'Client properties file with TLS and SASL settings; not needed for a local broker started with --tls or --user',
  },
  ...CONTROL_OPTIONS,
}

/** Returns the definition of a top-level command. */
export function clientCommand(name: string): CommandDefinition<CommandForm> {
  const select = (forms: readonly CommandForm[]) =>
    forms.filter(({ words }) => words.split(' ')[0] === name)
  const kafka = select(KAFKA_COMMANDS)
  if (kafka.length > 0) return { name, forms: kafka, common: KAFKA_OPTIONS }
  const local = select([
    initCommand,
    ...backgroundCommands,
    ...consoleCommands,
    ...exploreCommands,
    ...playgroundCommands,
    ...labCommands,
    ...decodeCommands,
    ...tapCommands,
    ...formatCommands,
  ])
  if (local.length > 0) return { name, forms: local, common: BASE_OPTIONS }
  return { name, forms: select(CONTROL_COMMANDS), common: CONTROL_OPTIONS }
}
