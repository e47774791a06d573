import { type CommandContext, type CommandForm, withOptions } from '../../context/command.ts'
import { type BrokerState, localAddressOf } from '../../discovery/broker-record.ts'
import { findProjectBroker } from '../../discovery/local-brokers.ts'
import { currentProject } from '../../discovery/project-discovery.ts'
import { withProjectLock } from '../../discovery/project-lock.ts'
import { parseChoice } from '../../parsing/option-values.ts'
import { UsageError } from '../../parsing/usage.ts'
import { dotenvLines, shellLines } from '../../terminal/variables.ts'
import { warnAboutOtherAddress } from './other-address.ts'

const FORMATS = ['shell', 'dotenv'] as const

export const envCommand: CommandForm = withOptions({
  words: 'env',
  help: "Print the variables with which an application connects to this project's running broker, as samsa exec sets them",
  options: {
    format: {
      value: 'FORMAT',
      choices: FORMATS,
      help: 'Output format: shell, for sh, bash and zsh, or dotenv, for a .env file (default: shell)',
    },
    'bootstrap-env': {
      value: 'NAME',
      multiple: true,
      help: "Also set this variable to the broker's address",
    },
  },
  aliases: { '--format json': '--json' },
  notes: ['To set the variables in this shell, run: eval "$(samsa env)"'],
  run: async (call) => {
    const format = parseChoice(call, 'format', FORMATS)
    if (format !== undefined && call.has('json'))
      throw new UsageError('--format cannot be used with --json')
    const names = call.values('bootstrap-env').map(checkVariableName)
    const state = await findState(call)
    // The shell's form replaces the variable.
    if (format === 'dotenv') warnAboutOtherAddress(state, call)
    const variables = {
      ...state.variables,
      ...Object.fromEntries(names.map((name) => [name, localAddressOf(state)])),
    }
    const json = Object.fromEntries(Object.entries(variables).filter(([, value]) => value !== null))
    return { json, lines: format === 'dotenv' ? dotenvLines(variables) : shellLines(variables) }
  },
})

function checkVariableName(name: string): string {
  if (/^[A-Za-z_]\w*$/.test(name)) return name
  throw new UsageError(`--bootstrap-env ${name}: expected one variable name, such as KAFKA_BROKERS`)
}

/** Ignores the variables and the project's port, which can lead to the broker of another worktree. */
async function findState({ environment }: CommandContext): Promise<BrokerState> {
  const project = currentProject()
  const broker = await withProjectLock(project, () => findProjectBroker(project, environment))
  if (broker === undefined)
    throw new Error(`no broker is running for ${project.directory}; start it with samsa up`)
  if (broker.state.variables === undefined)
    throw new Error('the broker runs an earlier release of samsa; restart it with samsa up')
  return broker.state
}
