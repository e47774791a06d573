import type { Network } from '../../../env/net/network.ts'
import type { Random } from '../../../env/random.ts'
import type { Clock } from '../../../env/time/clock.ts'
import type { TopicBindings } from '../../record-io/schemas/topic-binding.ts'
import type { Target } from '../discovery/target.ts'
import type { Environment } from '../parsing/environment.ts'
import type { Flag, Options, Value, ValueName } from '../parsing/options.ts'
import type { CommandSyntax, ParsedArguments, UncheckedArguments } from '../parsing/parser.ts'
import type { ClientProperties } from './command-config.ts'
import type { ControlClient } from './control-client.ts'
import type { KafkaOperations } from './kafka-operations.ts'
import type { DataEffect } from './target-guard.ts'

/** The ways in which a command can reach a cluster. */
export interface Connections {
  /** The control API at the specified URL, or else that of the local broker which is the command's target. */
  readonly api: ControlClient
  /** Chooses the brokers, and reports those of another project. @param given addresses or an alias */
  target(given: string | undefined): Promise<Target>
  /** Returns the control API of the cluster that {@link kafka} reaches, if it is specified or that of a local test broker. */
  findTestApi(): Promise<ControlClient | undefined>
  /**
   * Returns the schemas that the seeds of a local broker have bound to topics or, for any other cluster, those of the project file.
   * @throws ProjectBindingsError
   */
  topicBindings(): Promise<TopicBindings>
  /** Returns the properties of `--command-config`. */
  readonly commandConfig: () => ClientProperties | undefined
  /** Connects to the cluster. A control URL changes only how the requests travel. */
  kafka(): Promise<KafkaOperations>
  /** Returns a message if the brokers of {@link kafka} have no controller quorum. It opens no first connection. */
  describeLostQuorum(): Promise<string | undefined>
}

/** The process that runs a command. A simulation replaces it. */
export interface CommandHost {
  readonly environment: Environment
  readonly clock: Clock
  readonly network: Network
  readonly random: Random
  /** Whether stdout is a terminal. */
  readonly isTerminal: boolean
  /** Shows a question, and returns whether the user agrees. Absent unless stdin and stderr are terminals. */
  readonly confirm?: ((question: string) => Promise<boolean>) | undefined
  /** Prints a line while the command is still running. A failure ends the process. */
  readonly print: (line: string) => void
  /** Writes to stdout without a line break, and resolves when it has been flushed. @throws OutputError */
  readonly write: (data: string | Uint8Array) => Promise<void>
  readonly printStderr: (line: string) => void
  /** Reads stdin. */
  readonly input: () => AsyncIterable<Buffer> & { destroy?(): void }
  /** Calls the listener for SIGINT or SIGTERM, instead of ending the process. */
  readonly onStopSignal: (listener: (exitCode: number) => void) => void
}

/** The results of a command other than its output. */
export interface Reports {
  /** Reports on stderr that the output is incomplete or degraded. */
  readonly notify: (message: string) => void
  /** Sets the exit code of a command that prints its result (default: 0). */
  readonly setExitCode?: (exitCode: number) => void
}

/** The options that `commands/registry.ts` adds to the commands. */
export type CommonOptions = Record<ConnectionOption, Value> & { json: Flag }
export type ConnectionOption = 'bootstrap' | 'command-config' | 'control' | 'control-token'

/** The parsed arguments and I/O of one invocation of a command that declares at least the options `O`. */
export interface CommandContext<O = unknown>
  extends Connections,
    ParsedArguments<O & CommonOptions>,
    CommandHost,
    Reports {
  /** Returns the timestamp for a new record, which follows a test's virtual clock. */
  readonly recordTimeMs: () => number
  /** @throws UsageError unless the value is an integer from 0 to `max` */
  integer<Name extends ValueName<O>>(name: Name, max?: number): number | undefined
}

export interface CommandOutput {
  /** Output for `--json`; undefined if everything has been printed already. */
  readonly json: unknown
  /** Human-readable output. */
  readonly lines: readonly string[]
  /** Replaces `lines` on a terminal. */
  readonly terminalLines?: readonly string[]
}

/** A command or subcommand with its implementation. */
export interface CommandForm<O = unknown> extends CommandSyntax {
  /** Whether the command works with any Kafka cluster. */
  readonly sendsRequests?: boolean
  /** An invocation that changes data must not reach another project by default. */
  readonly effect?: (parsed: UncheckedArguments) => DataEffect
  readonly run: (call: CommandContext<O>) => Promise<CommandOutput>
}

/** Checks that `run` reads only the declared options. Without this function, it can read only the common ones. */
export const withOptions = <O extends Options>(
  form: CommandForm<O> & { options: O },
): CommandForm => form as CommandForm
