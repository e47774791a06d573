import type { FaultSpec } from '../../../embedded/faults/fault-spec.ts'
import type { ProfileName } from '../../../embedded/options/profiles.ts'
import type { StartOptions } from '../../../embedded/options/start-options.ts'
import type { CleanupHold } from '../../../embedded/seed/cleanup-hold.ts'
import type { LoadedSeed } from '../../../embedded/seed/loaded-seed.ts'
import type { BrokerProject } from '../../discovery/project-discovery.ts'
import type { LogLevel } from '../../terminal/log-levels.ts'

/** The start options, and the flags of `samsa start` that have no equivalent option. */
export interface CommandOptions extends Omit<StartOptions, 'users'> {
  /** Passwords by user name. An undefined password is generated. */
  readonly users?: Readonly<Record<string, string | undefined>>
  readonly host: string | undefined
  /** Port on which other nodes can join; undefined leaves it to the configuration. */
  readonly controllerPort: number | undefined
  /** The port of each broker; undefined selects consecutive ports. */
  readonly brokerPorts: readonly number[] | undefined
  /** Whether each broker runs in its own process. */
  readonly separateProcesses: boolean
  readonly memory: boolean
  /** Replaces the `hosts` of the option `tls`. */
  readonly tlsHosts: readonly string[]
  /** Path of a properties file that maps user names to passwords. */
  readonly usersFile: string | undefined
  readonly configFile: string | undefined
  /** Whether to read settings from the environment, like the Apache Kafka image. */
  readonly container: boolean
  readonly clusterId: string | undefined
  /** Initial SCRAM users, in the syntax of `kafka-storage format --add-scram`. */
  readonly scramUsers: readonly string[]
  /** From `--set`, in command-line order. The option `config` has a lower precedence. */
  readonly settings: readonly (readonly [name: string, value: string])[]
  /** Undefined selects a level that suits the log's destination. */
  readonly logLevel: LogLevel | undefined
  /** Port of the listener for local containers. */
  readonly dockerPort: number | undefined
  readonly background: boolean
  readonly json: boolean
  readonly exitWithParent: boolean
  /** Whether stricter clean-up settings may delete existing records. */
  readonly acceptsDataLoss: boolean
  /** The project's seeds, and the paths of other seed files. */
  readonly seeds: readonly (LoadedSeed | string)[]
  readonly faults: readonly FaultSpec[]
}

/** The merged and checked options, with the command's defaults. */
export interface StartArguments extends Omit<CommandOptions, 'schemaRegistry'> {
  readonly cleanupHold?: CleanupHold | undefined
  /** Whether it is a developer's broker, and neither a test's nor one with a configuration for Apache Kafka. */
  readonly isLocal?: boolean
  /** Whether it is a test's broker, which is observed from its start and survives the failure of its disk. */
  readonly isForTests: boolean
  readonly profile: ProfileName
  /** Undefined disables the schema registry. */
  readonly schemaRegistryPort: number | undefined
  /** A line for the startup message about the project file. */
  readonly projectNote?: string
  /** Undefined for the broker of a test, and with `--no-project`. */
  readonly project?: BrokerProject | undefined
}

export const hasUsers = ({ users, usersFile, iamUsers }: StartArguments): boolean =>
  (users ?? usersFile ?? iamUsers) !== undefined

/** Tests whether clients must use TLS or authenticate. */
export const isSecured = (args: StartArguments): boolean => Boolean(args.tls) || hasUsers(args)

/** Tests whether the start has a configuration for Apache Kafka. */
export const replacesKafka = ({
  container,
  configFile,
}: Pick<StartArguments, 'container' | 'configFile'>): boolean =>
  container || configFile !== undefined
