import { MAX_PORT } from '../../../../env/net/address-text.ts'
import { findConflict } from '../../../embedded/options/conflicts.ts'
import {
  OPTION_NAMES,
  type OptionName,
  START_OPTIONS,
} from '../../../embedded/options/option-table.ts'
import { refuseMisspeltSetting } from '../../../embedded/options/setting-names.ts'
import { DEFAULT_PORT } from '../../discovery/default-address.ts'
import { UsageError, withUsageErrors } from '../../parsing/usage.ts'
import type { StartArguments } from './arguments.ts'
import { flagNameOf } from './declared-flags.ts'

type Option = keyof StartArguments

/** The names of options in messages, unless the flag is the option's name in kebab case. */
const NAMES: Readonly<Partial<Record<Option, string>>> = {
  directory: '--data-dir',
  separateProcesses: '--processes',
  configFile: '--config',
  tlsHosts: '--tls-host',
  users: '--user',
  usersFile: '--users',
  iamUsers: '--iam-user',
  scramUsers: '--add-scram',
  schemaRegistryPort: '--schema-registry',
  seeds: '--seed or the key seed',
  faults: '--fault',
}

/** Options that have no effect without another option. */
const REQUIREMENTS: readonly (readonly [option: Option, required: Option])[] = [
  ['tlsHosts', 'tls'],
  ['separateProcesses', 'brokers'],
  ['brokerPorts', 'brokers'],
]

/** Options that apply to a single node, or would differ for each broker. */
const SINGLE_NODE: readonly Option[] = [
  'configFile',
  'container',
  'dockerPort',
  'host',
  'controllerPort',
  'scramUsers',
]

/** Options that share state between brokers, and so need them in one process. */
const SINGLE_PROCESS: readonly Option[] = [
  'brokerPorts',
  'faults',
  'seeds',
  'usersFile',
  ...OPTION_NAMES.filter((name) => !START_OPTIONS[name].worksAcrossProcesses).map((name) =>
    name === 'schemaRegistry' ? 'schemaRegistryPort' : name,
  ),
]

const EXCLUSIONS: readonly (readonly [option: Option, excluded: readonly Option[]])[] = [
  ['memory', ['directory']],
  ['background', ['exitWithParent']],
  ['separateProcesses', SINGLE_PROCESS],
  ['brokers', SINGLE_NODE],
]

/** Checks the merged options of a command line and its project file. @throws UsageError */
export function checkArguments(args: StartArguments): void {
  for (const [option, required] of REQUIREMENTS) {
    if (!isSet(args, option) || isSet(args, required)) continue
    throw new UsageError(`${nameOf(option)} requires ${nameOf(required)}`)
  }
  for (const [option, excluded] of EXCLUSIONS) {
    const other = excluded.find((each) => isSet(args, each))
    if (!isSet(args, option) || other === undefined) continue
    // The user may have passed the file without its flag.
    const file = other === 'configFile' ? ` ${args.configFile}` : ''
    throw new UsageError(`${nameOf(option)} cannot be used with ${nameOf(other)}${file}`)
  }
  const conflict = findConflict(args, nameOf)
  if (conflict !== undefined) throw new UsageError(conflict.message)
  checkBrokerPorts(args)
  for (const host of args.tlsHosts) checkTlsHost(host)
  requireDistinctPorts(args)
  // With a properties file, the flag is `--override` of kafka-server-start, which accepts any name.
  for (const [name] of args.configFile === undefined ? args.settings : []) {
    withUsageErrors(`--set ${name}`, () => refuseMisspeltSetting(name, args.asVersion))
  }
}

function nameOf(option: Option): string {
  const isKeyOnly = option in START_OPTIONS && START_OPTIONS[option as OptionName].flag === 'none'
  return NAMES[option] ?? (isKeyOnly ? `the key ${option}` : `--${flagNameOf(option)}`)
}

function isSet(args: StartArguments, option: Option): boolean {
  const value = args[option]
  // An empty list of ACLs enables authorization.
  if (Array.isArray(value) && option !== 'acls') return value.length > 0
  return value !== undefined && value !== false
}

function checkBrokerPorts({ brokerPorts, brokers, port = 0 }: StartArguments): void {
  if (brokerPorts === undefined) return
  if (port !== 0) throw new UsageError('--broker-ports cannot be used with --port')
  if (brokerPorts.length === brokers) return
  throw new UsageError(
    `--broker-ports ${brokerPorts}: expected ${brokers} comma-separated ports from 0 to ${MAX_PORT}`,
  )
}

function checkTlsHost(text: string): void {
  const isNameOrIpv4 = /^(\*\.)?[\w.-]+$/.test(text)
  if (isNameOrIpv4 || URL.canParse(`http://[${text}]`)) return
  throw new UsageError(`--tls-host ${text}: expected one host name or IP address, without a port`)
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
      'console-port': args.consolePort === args.controlPort ? [] : [args.consolePort],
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
