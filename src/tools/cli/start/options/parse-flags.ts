import { MAX_PORT } from '../../../../env/net/address-text.ts'
import { type IamUsers, parseIamUsers } from '../../../../security/sasl/iam/users.ts'
import { checkFaultSpec } from '../../../embedded/faults/check-spec.ts'
import type { FaultSpec } from '../../../embedded/faults/fault-spec.ts'
import { parseFault } from '../../../embedded/faults/fault-text.ts'
import { MAX_NODES } from '../../../embedded/options/option-table.ts'
import { parseChoice, parsePort, parseSetting } from '../../parsing/option-values.ts'
import type { Options, UncheckedArguments } from '../../parsing/parser.ts'
import { UsageError } from '../../parsing/usage.ts'
import { LOG_LEVELS } from '../../terminal/log-levels.ts'
import type { CommandOptions } from './arguments.ts'
import { type CustomOption, parseDeclaredFlags } from './declared-flags.ts'
import { START_FLAGS, type StartFlags } from './start-command.ts'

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

/** Converts flags to options. The option of an absent flag is undefined. @throws UsageError */
export function parseFlags(parsed: StartFlags): CommandOptions & Record<CustomOption, unknown> {
  const { has, isGiven, value, values } = parsed
  // This comes first, so that no error quotes the secret of `--iam-user KEY_ID SECRET`.
  const iamUsers = parseIamOption(parsed)
  const configFile = parseConfigFile(parsed)
  requireNonEmpty(parsed)
  const registryPort = parsePort(parsed, 'schema-registry')
  return {
    ...parseDeclaredFlags(parsed),
    port: parsePort(parsed, 'port'),
    host: value('host')?.replace(/^\[(.+)\]$/, '$1'),
    controllerPort: parsePort(parsed, 'controller-port'),
    brokers: parseBrokers(value('brokers')),
    brokerPorts: parseBrokerPorts(value('broker-ports')),
    separateProcesses: has('processes'),
    directory: value('data-dir'),
    memory: has('memory'),
    tls: has('tls') || undefined,
    tlsHosts: values('tls-host'),
    users: isGiven('user') ? Object.fromEntries(values('user').map(parseUser)) : undefined,
    usersFile: value('users'),
    iamUsers: isGiven('iam-user') ? Object.fromEntries(iamUsers) : undefined,
    configFile,
    container: has('container'),
    clusterId: value('cluster-id'),
    scramUsers: values('add-scram'),
    settings: values('set').map(parseSetting),
    logLevel: parseChoice(parsed, 'log-level', LOG_LEVELS),
    dockerPort: parsePort(parsed, 'docker-port'),
    background: has('background'),
    json: has('json'),
    exitWithParent: has('exit-with-parent'),
    acceptsDataLoss: has('accept-data-loss'),
    consolePort: parseConsolePort(parsed),
    schemaRegistry: registryPort === undefined ? undefined : { port: registryPort },
    seeds: values('seed'),
    faults: values('fault').map(parseFaultOption),
  }
}

function requireNonEmpty({ value, values }: UncheckedArguments): void {
  const flags: Options = START_FLAGS
  for (const name of NON_EMPTY) {
    if ((flags[name]!.multiple ? values(name) : [value(name)]).includes('')) {
      throw new UsageError(`--${name} must not be empty`)
    }
  }
}

/** Accepts the file as a positional argument too, like `kafka-server-start.sh`. */
function parseConfigFile({ args: [file], value }: StartFlags): string | undefined {
  if (file === undefined) return value('config')
  if (/[./\\]/.test(file) && value('config') === undefined) return file
  throw new UsageError(`unexpected argument '${file}'`)
}

function parseConsolePort(parsed: StartFlags): number | false | undefined {
  if (!parsed.has('no-console')) return parsePort(parsed, 'console-port')
  if (parsed.isGiven('console-port'))
    throw new UsageError('--console-port cannot be used with --no-console')
  return false
}

function parseBrokers(text: string | undefined): number | undefined {
  if (text === undefined) return undefined
  if (/^[1-9]\d*$/.test(text) && Number(text) <= MAX_NODES) return Number(text)
  throw new UsageError(`--brokers ${text}: expected a number from 1 to ${MAX_NODES}`)
}

function parseBrokerPorts(text: string | undefined): readonly number[] | undefined {
  if (text === undefined) return undefined
  const ports = text.split(',').map(Number)
  if (/^\d+(,\d+)*$/.test(text) && ports.every((port) => port <= MAX_PORT)) return ports
  throw new UsageError(
    `--broker-ports ${text}: expected comma-separated ports from 0 to ${MAX_PORT}`,
  )
}

/** Parses `alice:secret` or `alice`. */
function parseUser(text: string): readonly [name: string, password: string | undefined] {
  const colon = text.indexOf(':')
  if (colon < 0) return [text, undefined]
  const [name, password] = [text.slice(0, colon), text.slice(colon + 1)]
  if (name !== '' && password !== '') return [name, password]
  throw new UsageError('--user: expected NAME or NAME:PASSWORD')
}

function parseIamOption({ values }: StartFlags): IamUsers {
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
