import { OptionReader } from '../parsing/options.ts'
import {
  type CommandDefinition,
  type CommandSyntax,
  createRootCommand,
  HELP_OPTION,
  type Options,
  type ParseResult,
  parseCommand,
} from '../parsing/parser.ts'
import { UsageError } from '../parsing/usage.ts'
import { START_FLAGS } from '../start/options/start-command.ts'
import { ACL_FORMATS } from '../terminal/needed-acls.ts'

/** The flags of `samsa start` that cannot apply, with the reason. */
const HINTS: Readonly<Record<string, string>> = {
  '--background': 'the broker runs only as long as the command',
  '--json': 'the command gets the addresses in its environment',
  '--processes': 'the control API needs all brokers in one process',
  '--version': 'run samsa --version',
}

/** The flags that the help lists, with the defaults that differ from those of `samsa start`. */
const COMMON_FLAGS: Readonly<Record<string, string>> = {
  port: 'Listen for clients on this port (default: a free port)',
  brokers: 'Run a cluster of N brokers',
  'broker-ports': 'With --brokers, give each broker its own port',
  seed: START_FLAGS.seed.help,
  profile:
    "Select a settings profile (default: SAMSA_PROFILE, the project file's profile, or fast)",
  project:
    'Read options and seeds from this project file, but not its ports or data (default: the nearest samsa.config.yaml)',
}

const OTHER_FLAGS = Object.keys(START_FLAGS).filter(
  (name) => !(name in COMMON_FLAGS || `--${name}` in HINTS),
)

const FLAGS: Options = {
  'bootstrap-env': {
    value: 'NAME',
    multiple: true,
    help: "Also set this environment variable to the broker's address",
  },
  'needed-acls': {
    value: 'FILE',
    help: "Ignore the project file's ACLs, and write the fewest that the command needs to this file, or with - to stdout",
  },
  'acls-format': {
    value: 'FORMAT',
    choices: [...ACL_FORMATS, 'json'],
    help: 'Format of --needed-acls: project, kafka-acls or json (default: project)',
  },
  'acls-user': { value: 'USER', help: 'With --needed-acls, select one user' },
  'acls-client': {
    value: 'PREFIX',
    help: 'With --needed-acls, select the clients without a login whose client id starts with this text',
  },
  'acls-as': {
    value: 'USER',
    help: 'With --needed-acls, grant the ACLs of all selected clients to this user',
  },
  ...Object.fromEntries([
    ...Object.entries(COMMON_FLAGS).map(([name, help]) => [
      name,
      { ...(START_FLAGS as Options)[name], help },
    ]),
    ...OTHER_FLAGS.map((name) => [name, { ...(START_FLAGS as Options)[name], isUnlisted: true }]),
  ]),
}

export const EXEC: CommandDefinition = {
  name: 'exec',
  forms: [
    {
      words: 'exec',
      args: ['COMMAND...'],
      usage: '[options] -- COMMAND...',
      help: "Start a test broker, run a command with the broker's address in its environment, and stop the broker. Exits with the command's exit code.",
      options: FLAGS,
      hints: HINTS,
      notes: [
        "Most other options of 'samsa start --help' also apply, such as --set, --tls and --user. By default,",
        'the data is in memory, and the control API and a schema registry have free ports.',
      ],
      examples: [
        [
          'samsa exec -- cargo test',
          'The tests read KAFKA_BOOTSTRAP_SERVERS, SCHEMA_REGISTRY_URL or SAMSA_CONTROL_URL',
        ],
        ['samsa exec --bootstrap-env KAFKA_BROKERS -- npm test', 'The tests read another variable'],
        ['samsa exec --port 9092 -- make test', 'The tests have a fixed address'],
      ],
    },
  ],
  common: HELP_OPTION,
}

/** Parses the arguments that follow `exec`. @throws UsageError */
export function parseExec(args: readonly string[]): ParseResult<CommandSyntax> {
  try {
    return parseCommand(createRootCommand(), EXEC, withSeparator(args))
  } catch (error) {
    throw error instanceof UsageError ? error.forCommand('exec') : error
  }
}

/** Inserts a missing `--`, which PowerShell can remove, so that the command keeps its own options. */
function withSeparator(args: readonly string[]): readonly string[] {
  const reader = new OptionReader([{ options: { ...FLAGS, ...HELP_OPTION } }])
  for (const [index, arg] of args.entries()) {
    if (arg === '--') break
    const tokens = [...reader.read(args.slice(0, index + 1))]
    if (tokens.at(-1)?.kind === 'operand') return args.toSpliced(index, 0, '--')
  }
  return args
}
