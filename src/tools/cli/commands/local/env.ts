import { parseEnv } from 'node:util'
import { namedPathType, readNamedFile, writePrivateFile } from '../../../../env/disk/host-files.ts'
import { listed } from '../../../../util/format.ts'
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
    output: { value: 'FILE', help: 'Write a .env file. It stays unchanged if the command fails' },
    'bootstrap-env': {
      value: 'NAME',
      multiple: true,
      help: "Also set this variable to the broker's address",
    },
  },
  aliases: { '--format json': '--json' },
  notes: ['To set the variables in this shell, run: eval "$(samsa env)"'],
  run: async (call) => {
    const output = call.value('output')
    const format = parseChoice(call, 'format', FORMATS) ?? (output && 'dotenv')
    if (format !== undefined && call.has('json'))
      throw new UsageError('--format and --output cannot be used with --json')
    const names = call.values('bootstrap-env').map(checkVariableName)
    const state = await findState(call)
    // The shell's form replaces the variable.
    if (format === 'dotenv') warnAboutOtherAddress(state, call)
    const variables = {
      ...state.variables,
      ...Object.fromEntries(names.map((name) => [name, localAddressOf(state)])),
    }
    const json = Object.fromEntries(Object.entries(variables).filter(([, value]) => value !== null))
    const lines = format === 'dotenv' ? dotenvLines(variables) : shellLines(variables)
    if (output === undefined) return { json, lines }
    writeVariables(output, lines, Object.keys(variables))
    return { json, lines: [] }
  },
})

/** @throws Error if the file has other variables, which would be lost */
function writeVariables(path: string, lines: readonly string[], names: readonly string[]): void {
  const existing = namedPathType(path) === 'file' ? readNamedFile(path).toString() : ''
  const other = Object.keys(parseEnv(existing)).filter((name) => !names.includes(name))
  if (other.length > 0) {
    throw new Error(
      `${path} also has ${listed(other)}, which would be lost. Use a file of its own, such as .env.kafka, or delete this one first`,
    )
  }
  writePrivateFile(path, `${lines.join('\n')}\n`)
}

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
