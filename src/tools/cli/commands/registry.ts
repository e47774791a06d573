import type { CommandForm } from '../context/command.ts'
import type { DataEffect } from '../context/target-guard.ts'
import type { UncheckedArguments } from '../parsing/parser.ts'
import { type CommandDefinition, HELP_OPTION, type Options } from '../parsing/parser.ts'
import { aclCommands } from './access/acls.ts'
import { userCommands } from './access/users.ts'
import { cloneCommand } from './clone/command.ts'
import { brokerCommands } from './cluster/brokers.ts'
import { clusterInfoCommand } from './cluster/cluster-info.ts'
import { configCommands } from './cluster/configs.ts'
import { transactionCommands } from './cluster/transactions.ts'
import { COMMON_SPELLINGS, CONNECTION_OPTIONS, withShortOptions } from './common/common-options.ts'
import { clusterCommands } from './control/cluster.ts'
import { brokerControlCommands, testDataCommands } from './control/control.ts'
import { faultCommands } from './control/faults.ts'
import { journalCommands } from './control/journal.ts'
import { waitCommands } from './control/waits.ts'
import { doctorCommands } from './doctor/command.ts'
import { exploreCommands } from './explore/explore.ts'
import { groupCommands } from './groups/groups.ts'
import { shareGroupCommands } from './groups/share-groups.ts'
import { initCommand } from './init/command.ts'
import { labCommands } from './labs/lab.ts'
import { playgroundCommands } from './labs/playground.ts'
import { backgroundCommands } from './local/background.ts'
import { consoleCommands } from './local/console.ts'
import { envCommand } from './local/env.ts'
import { formatCommands } from './local/format.ts'
import { recordCommands } from './records/records.ts'
import { transferCommands } from './records/transfer.ts'
import { schemaCommands } from './schemas/schemas.ts'
import { topicCommands } from './topics/topics.ts'
import { decodeCommands, tapCommands } from './traffic/wire.ts'

/** Commands that work with any Kafka cluster. */
const KAFKA_COMMANDS: readonly CommandForm[] = [
  ...topicCommands,
  ...recordCommands,
  ...schemaCommands,
  ...transferCommands,
  cloneCommand,
  ...groupCommands,
  ...shareGroupCommands,
  ...configCommands,
  ...brokerCommands,
  ...userCommands,
  ...aclCommands,
  ...doctorCommands,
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
  clusterInfoCommand,
]

/** Control commands that change nothing. */
const READ_ONLY =
  /^(health|metrics|journal( warnings)?|faults( show)?|clock|snapshot list|cluster( info)?|wait .*)$/

function asControlCommand(form: CommandForm): CommandForm {
  const options = { ...form.options, bootstrap: CONNECTION_OPTIONS.bootstrap }
  const change = DELETING.test(form.words) ? 'deletes' : 'writes'
  return { ...form, options, effect: () => (READ_ONLY.test(form.words) ? 'reads' : change) }
}

/** Commands that delete records, offsets, schemas or access rights. */
const DELETING =
  /^(\w+ delete|topics (purge|trim)|groups (reset|commit)|brokers remove|reset|snapshot restore)$/
const WRITING =
  /^(produce|import|generate|resend|brokers empty|groups expire-locks|\w+ (create|register|add-partitions|alter|set|set-level|unset))$/
/** Commands that change configs, and the configs that can then delete records. */
const CONFIGURING = /^(topics alter|configs (set|unset))$/
const CLEANUP_CONFIG = /retention|cleanup\.policy/

function effectOf(form: CommandForm, { has, args, values }: UncheckedArguments): DataEffect {
  const options = Object.keys(form.options ?? {})
  const isGiven = (option: string): boolean => options.includes(option) && has(option)
  if (isGiven('dry-run')) return 'reads'
  if (DELETING.test(form.words) || isGiven('tombstone')) return 'deletes'
  const texts = CONFIGURING.test(form.words) ? [...args, ...options.flatMap(values)] : []
  if (texts.some((text) => CLEANUP_CONFIG.test(text))) return 'deletes'
  return WRITING.test(form.words) ? 'writes' : 'reads'
}

const BASE_OPTIONS: Options = {
  json: { help: 'Print the result as JSON' },
  ...HELP_OPTION,
}

const CONTROL_OPTIONS: Options = {
  control: {
    value: 'URL|PORT',
    help: "Address of a samsa broker's control API, which is its console's port (default: SAMSA_CONTROL_URL)",
  },
  'control-token': {
    value: 'TOKEN',
    help: 'Send this token to the control API (default: SAMSA_CONTROL_TOKEN)',
  },
  ...BASE_OPTIONS,
}

const KAFKA_OPTIONS: Options = { ...CONNECTION_OPTIONS, ...CONTROL_OPTIONS }

/** Returns the definition of a top-level command. */
export function clientCommand(name: string): CommandDefinition<CommandForm> {
  const select = (forms: readonly CommandForm[]) =>
    forms.filter(({ words }) => words.split(' ')[0] === name)
  const define = (forms: readonly CommandForm[], common: Options) => {
    return { name, forms: forms.map(withShortOptions), common, ...COMMON_SPELLINGS }
  }
  const kafka = select(KAFKA_COMMANDS)
  if (kafka.length > 0)
    return define(
      kafka.map((form) => ({
        effect: (parsed: UncheckedArguments) => effectOf(form, parsed),
        sendsRequests: true,
        ...form,
      })),
      KAFKA_OPTIONS,
    )
  const local = select([
    initCommand,
    ...backgroundCommands,
    ...consoleCommands,
    envCommand,
    ...exploreCommands,
    ...playgroundCommands,
    ...labCommands,
    ...decodeCommands,
    ...tapCommands,
    ...formatCommands,
  ])
  if (local.length > 0) return define(local, BASE_OPTIONS)
  return define(select(CONTROL_COMMANDS).map(asControlCommand), CONTROL_OPTIONS)
}
