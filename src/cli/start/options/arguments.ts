import { MAX_PORT } from '../../../env/net/address-text.js'
import { checkFaultSpec } from '../../../harness/faults/check-spec.js'
import type { FaultSpec } from '../../../harness/faults/fault-spec.js'
import { parseFault } from '../../../harness/faults/fault-text.js'
import { PROFILE_NAMES, type ProfileName } from '../../../harness/options/profiles.js'
import type { ProjectOptions } from '../../../harness/project/project.js'
import type { LoadedSeed } from '../../../harness/seed/loaded-seed.js'
import { type IamUsers, parseIamUsers } from '../../../security/sasl/iam/users.js'
import {
  DEFAULT_HOST,
  DEFAULT_PORT,
  DEFAULT_REGISTRY_PORT,
} from '../../discovery/default-address.js'
import { parseChoice, parsePort, parseSetting } from '../../parsing/option-values.js'
import {
  type CommandDefinition,
  createRootCommand,
  HELP_OPTION,
  type Options,
  type ParsedArguments,
  parseCommand,
} from '../../parsing/parser.js'
import { UsageError } from '../../parsing/usage.js'
import { LOG_LEVELS, type LogLevel } from '../../terminal/log-levels.js'

const CLOCKS = ['system', 'virtual'] as const

const OPTIONS: Options = {
  project: {
    value: 'FILE',
    help: 'Read options and seeds from this project file (default: ./samsa.config.yaml, if it exists)',
  },
  'no-project': { help: 'Ignore the project file' },
  port: {
    short: 'p',
    value: 'N',
    help: `Listen for clients on this port; 0 picks a free one (default: ${DEFAULT_PORT})`,
  },
  host: {
    value: 'NAME',
    help: `Listen on and advertise this host; 0.0.0.0 and :: listen on all interfaces (default: ${DEFAULT_HOST})`,
  },
  'controller-port': {
    value: 'N',
    help: 'Let other nodes join on this port; with --tls or --user, they need the generated join.properties',
  },
  brokers: { value: 'N', help: 'Run a cluster of N brokers on consecutive ports' },
  'broker-ports': {
    value: 'N,N',
    help: 'With --brokers, give each broker its own port instead of --port; 0 picks a free one',
  },
  processes: {
    help: 'With --brokers, run each broker in its own process, without security, the schema registry or test features',
  },
  'data-dir': {
    value: 'DIR',
    help: 'Store data here, formatting it if new (default: ./samsa-data)',
  },
  memory: { help: 'Store data in memory and discard it on exit' },
  config: { value: 'FILE', help: 'Read settings from a Kafka server.properties file' },
  set: { value: 'KEY=VALUE', multiple: true, help: 'Override a Kafka broker setting' },
  container: {
    help: 'Read settings from KAFKA_* variables and listen on all interfaces, like the apache/kafka image',
  },
  'cluster-id': { value: 'ID', help: 'Format a new data directory with this cluster ID' },
  tls: { help: 'Enable TLS with a generated certificate' },
  'tls-host': {
    value: 'NAME',
    multiple: true,
    help: 'Add a host name or IP address to the certificate',
  },
  user: {
    value: 'NAME[:PASSWORD]',
    multiple: true,
    help: 'Require SASL authentication and add this user; an omitted password is generated, which keeps it out of the process list',
  },
  users: {
    value: 'FILE',
    help: 'Require SASL authentication and add users from a properties file',
  },
  'iam-user': {
    value: 'KEY_ID:SECRET',
    multiple: true,
    help: 'Require SASL authentication and accept Amazon MSK IAM logins with this made-up access key',
  },
  'add-scram': {
    value: 'USER',
    multiple: true,
    help: 'Add a SCRAM user to a new cluster, for example SCRAM-SHA-256=[name=alice,password=secret]',
  },
  'console-port': { value: 'N', help: 'Serve the web console on this port (default: a free port)' },
  'no-console': { help: 'Disable the web console' },
  'schema-registry': {
    value: 'PORT',
    preset: DEFAULT_REGISTRY_PORT,
    help: `Run a Confluent-compatible schema registry; 0 picks a free port (default: ${DEFAULT_REGISTRY_PORT})`,
  },
  'docker-port': { value: 'N', help: 'Accept local containers at host.docker.internal:N' },
  background: { help: 'Run in the background; see samsa status, logs and stop' },
  'exit-with-parent': { help: 'Stop when the parent process exits' },
  'log-level': {
    value: 'LEVEL',
    choices: LOG_LEVELS,
    help: `Set the log level: ${LOG_LEVELS.join(', ')} (default: info, or warn on a terminal)`,
  },
  'control-port': {
    value: 'N',
    help: 'Serve the HTTP control API for tests on localhost; 0 picks a free port',
  },
  'control-token': {
    value: 'TOKEN',
    help: 'Require this token for the control API, which bypasses users and ACLs (default: SAMSA_CONTROL_TOKEN)',
  },
  profile: {
    value: 'NAME',
    choices: PROFILE_NAMES,
    help: "Select a settings profile: kafka uses Kafka's defaults, test removes delays that only matter in production, fast is test with shorter waits for consumers, strict is test with Kafka's transient errors, ci is both fast and strict (default: SAMSA_PROFILE or kafka)",
  },
  seed: {
    value: 'FILE',
    multiple: true,
    help: 'Load topics, records and offsets from YAML, JSON, JSONL or CSV, keeping existing data',
  },
  fault: {
    value: 'FAULT',
    multiple: true,
    help: 'Inject a fault, given as JSON or like error:Produce:NOT_LEADER_OR_FOLLOWER,topic=orders,times=2',
  },
  clock: {
    value: 'TYPE',
    choices: CLOCKS,
    help: 'With virtual, freeze time for sessions, transactions and retention until samsa clock advance (default: system)',
  },
  'fail-on-warnings': {
    help: 'Fail tests that leave records skipped, unread or still being processed, instead of warning',
  },
  'as-version': {
    value: 'VERSION',
    help: 'Act as this Kafka release, such as 3.7: its API versions and, before 4.0, its config defaults and feature levels',
  },
  version: { short: 'v', help: 'Print the version' },
}

export const START: CommandDefinition = {
  name: 'start',
  forms: [
    {
      words: 'start',
      args: ['[FILE]'],
      help: "Start a broker. FILE is the same as --config FILE. Without it, samsa uses Kafka's single-node defaults. Press Ctrl-C to stop.",
      options: OPTIONS,
    },
  ],
  common: HELP_OPTION,
}

/** An empty value usually comes from an unset shell variable, and as a path means the working directory. */
const NON_EMPTY = [
  'host',
  'data-dir',
  'config',
  'cluster-id',
  'seed',
  'as-version',
  'user',
  'users',
  'tls-host',
]

export interface StartArguments {
  readonly port: number | undefined
  readonly host: string | undefined
  /** Port on which other nodes can join; undefined leaves it to the configuration. */
  readonly controllerPort: number | undefined
  /** Cluster size; undefined for a single node. */
  readonly brokers: number | undefined
  /** The port of each broker; undefined selects consecutive ports. */
  readonly brokerPorts: readonly number[] | undefined
  /** Whether each broker runs in its own process. */
  readonly separateProcesses: boolean
  readonly dataDir: string | undefined
  readonly memory: boolean
  readonly tls: boolean
  /** Additional host names and IP addresses for the generated certificate. */
  readonly tlsHosts: readonly string[]
  /** `name:password` or `name`. */
  readonly users: readonly string[]
  /** Path of a properties file that maps user names to passwords. */
  readonly usersFile: string | undefined
  readonly iamUsers: IamUsers
  readonly configFile: string | undefined
  /** Whether to read settings from the environment, like the Apache Kafka image. */
  readonly container: boolean
  readonly clusterId: string | undefined
  /** Initial SCRAM users, in the syntax of `kafka-storage format --add-scram`. */
  readonly scramUsers: readonly string[]
  /** In command-line order. */
  readonly settings: readonly (readonly [name: string, value: string])[]
  /** Undefined selects a level that suits the log's destination. */
  readonly logLevel: LogLevel | undefined
  /** Port of the listener for local containers. */
  readonly dockerPort: number | undefined
  readonly background: boolean
  readonly exitWithParent: boolean
  readonly profile: ProfileName
  /** Undefined disables the control API. */
  readonly controlPort: number | undefined
  readonly controlToken: string | undefined
  /** Undefined picks a free port; false disables the console. */
  readonly consolePort: number | false | undefined
  /** Undefined disables the schema registry. */
  readonly schemaRegistryPort: number | undefined
  readonly clock: 'system' | 'virtual'
  readonly failOnWarnings: boolean
  readonly asVersion: string | undefined
  /** The project's seeds, and the paths of other seed files. */
  readonly seeds: readonly (LoadedSeed | string)[]
  /** The options of the project file. Read only `config` and those without a flag from here. */
  readonly project?: ProjectOptions
  /** A line for the startup message about the project file. */
  readonly projectNote?: string
  readonly faults: readonly FaultSpec[]
}

export const hasUsers = ({ users, usersFile, iamUsers }: StartArguments): boolean =>
  users.length > 0 || usersFile !== undefined || iamUsers.size > 0

/** Tests whether clients must use TLS or authenticate. */
export const isSecured = (args: StartArguments): boolean => args.tls || hasUsers(args)

/**
 * Parses options of `samsa start` for commands that configure a node in the same way.
 *
 * @throws UsageError
 */
export function parseStartArguments(args: readonly string[]): StartArguments {
  const result = parseCommand(createRootCommand(), START, args)
  if ('help' in result) throw new UsageError('--help is not a node option')
  return toStartArguments(result.parsed)
}

/** Validates and converts the options. @throws UsageError */
export function toStartArguments(parsed: ParsedArguments): StartArguments {
  const { has, value, values } = parsed
  // This comes first, so that no error quotes the secret of `--iam-user KEY_ID SECRET`.
  const iamUsers = parseIamOption(parsed)
  const configFile = parseConfigFile(parsed)
  for (const name of NON_EMPTY) {
    if ((OPTIONS[name]!.multiple ? values(name) : [value(name)]).includes('')) {
      throw new UsageError(`--${name} must not be empty`)
    }
  }
  if (has('memory') && has('data-dir')) {
    throw new UsageError('--memory cannot be used with --data-dir')
  }
  requireBaseOptions(parsed)
  const args: StartArguments = {
    port: parsePort(parsed, 'port'),
    host: value('host')?.replace(/^\[(.+)\]$/, '$1'),
    controllerPort: parsePort(parsed, 'controller-port'),
    brokers: parseBrokers(parsed),
    brokerPorts: parseBrokerPorts(parsed),
    separateProcesses: has('processes'),
    dataDir: value('data-dir'),
    memory: has('memory'),
    tls: has('tls'),
    tlsHosts: values('tls-host').map(parseTlsHost),
    users: values('user'),
    usersFile: value('users'),
    iamUsers,
    configFile,
    container: has('container'),
    clusterId: value('cluster-id'),
    scramUsers: values('add-scram'),
    settings: values('set').map(parseSetting),
    logLevel: parseChoice(parsed, 'log-level', LOG_LEVELS),
    dockerPort: parsePort(parsed, 'docker-port'),
    background: has('background'),
    exitWithParent: has('exit-with-parent'),
    profile: parseChoice(parsed, 'profile', PROFILE_NAMES) ?? 'kafka',
    controlPort: parsePort(parsed, 'control-port'),
    controlToken: value('control-token'),
    consolePort: parseConsolePort(parsed),
    schemaRegistryPort: parsePort(parsed, 'schema-registry'),
    clock: parseChoice(parsed, 'clock', CLOCKS) ?? 'system',
    failOnWarnings: has('fail-on-warnings'),
    asVersion: value('as-version'),
    seeds: values('seed'),
    faults: values('fault').map(parseFaultOption),
  }
  requireDistinctPorts(args)
  return args
}

/** Rejects options that select the same port, which would otherwise be reported as in use. */
function requireDistinctPorts(args: StartArguments): void {
  const { port = DEFAULT_PORT, brokers, brokerPorts, configFile, container, settings } = args
  if (configFile !== undefined || container || new Map(settings).has('listeners')) return
  const consecutive = Array.from({ length: brokers ?? 1 }, (_, index) => port && port + index)
  const portsByOption = {
    [brokerPorts ? 'broker-ports' : brokers ? 'brokers' : 'port']: brokerPorts ?? consecutive,
    'controller-port': [args.controllerPort],
    'docker-port': [args.dockerPort],
    // With --host, these can be on another interface.
    ...(args.host === undefined && {
      'control-port': [args.controlPort],
      'console-port': [args.consolePort],
      'schema-registry': [args.schemaRegistryPort],
    }),
  }
  const owners = new Map<unknown, string>()
  for (const [option, ports] of Object.entries(portsByOption)) {
    const taken = ports.find((each) => each && owners.has(each))
    if (taken) throw new UsageError(`--${owners.get(taken)} and --${option} both use port ${taken}`)
    for (const each of ports) owners.set(each, option)
  }
}

/** Accepts the file as a positional argument too, like `kafka-server-start.sh`. */
function parseConfigFile({ args: [file], value }: ParsedArguments): string | undefined {
  if (file === undefined) return value('config')
  if (/[./\\]/.test(file) && value('config') === undefined) return file
  throw new UsageError(`unexpected argument '${file}'`)
}

/** Rejects options that have no effect without another option. */
function requireBaseOptions({ has }: ParsedArguments): void {
  for (const [option, base] of [
    ['tls-host', 'tls'],
    ['control-token', 'control-port'],
    ['processes', 'brokers'],
    ['broker-ports', 'brokers'],
  ] as const) {
    if (has(option) && !has(base)) throw new UsageError(`--${option} requires --${base}`)
  }
}

function parseTlsHost(text: string): string {
  const isNameOrIpv4 = /^(\*\.)?[\w.-]+$/.test(text)
  if (isNameOrIpv4 || URL.canParse(`http://[${text}]`)) return text
  throw new UsageError(`--tls-host ${text}: expected one host name or IP address, without a port`)
}

function parseConsolePort(parsed: ParsedArguments): number | false | undefined {
  const { has } = parsed
  if (!has('console-port')) return has('no-console') ? false : undefined
  if (has('no-console')) throw new UsageError('--console-port cannot be used with --no-console')
  if (has('control-port')) {
    throw new UsageError(
      '--console-port cannot be used with --control-port, which serves the console',
    )
  }
  return parsePort(parsed, 'console-port')
}

/** Options that apply to a single node, or would differ for each broker. */
const SINGLE_NODE_OPTIONS = [
  'config',
  'container',
  'docker-port',
  'host',
  'controller-port',
  'add-scram',
]

/** Options that share state between brokers, and so need them in one process. */
const SINGLE_PROCESS_OPTIONS = [
  'broker-ports',
  'control-port',
  'console-port',
  'fault',
  'fail-on-warnings',
  'clock',
  'seed',
  'schema-registry',
  'tls',
  'user',
  'users',
  'iam-user',
]

function parseBrokers({ has, value, args: [file] }: ParsedArguments): number | undefined {
  const brokers = value('brokers')
  if (brokers === undefined) return undefined
  const shared = has('processes') ? SINGLE_PROCESS_OPTIONS.find(has) : undefined
  if (shared !== undefined) throw new UsageError(`--processes cannot be used with --${shared}`)
  const single = file === undefined ? SINGLE_NODE_OPTIONS.find(has) : `config ${file}`
  if (single !== undefined) throw new UsageError(`--brokers cannot be used with --${single}`)
  if (!/^[1-9]\d?$/.test(brokers)) {
    throw new UsageError(`--brokers ${brokers}: expected a number from 1 to 99`)
  }
  const count = Number(brokers)
  const port = Number(value('port') ?? DEFAULT_PORT)
  if (port + count - 1 <= MAX_PORT) return count
  throw new UsageError(`--brokers ${brokers}: not enough ports from ${port} to ${MAX_PORT}`)
}

function parseBrokerPorts({ value }: ParsedArguments): readonly number[] | undefined {
  const [text, brokers] = [value('broker-ports'), value('brokers')]
  if (text === undefined) return undefined
  if (Number(value('port') ?? 0) !== 0)
    throw new UsageError('--broker-ports cannot be used with --port')
  const ports = /^\d+(,\d+)*$/.test(text) ? text.split(',').map(Number) : []
  if (ports.length === Number(brokers) && ports.every((port) => port <= MAX_PORT)) return ports
  throw new UsageError(
    `--broker-ports ${text}: expected ${brokers} comma-separated ports from 0 to ${MAX_PORT}`,
  )
}

function parseIamOption({ values }: ParsedArguments): IamUsers {
  try {
    return parseIamUsers(values('iam-user'), '--iam-user')
  } catch (error) {
    throw new UsageError((error as Error).message)
  }
}

function parseFaultOption(text: string): FaultSpec {
  try {
    return checkFaultSpec(parseFault(text))
  } catch (error) {
    throw new UsageError(`--fault: ${(error as Error).message}`)
  }
}
