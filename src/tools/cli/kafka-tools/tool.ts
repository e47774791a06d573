import type { RequestClient } from '../../../client/node-client.ts'
import type { SchemaType } from '../../schema-registry/model.ts'
import type { KafkaOperations } from '../context/kafka-operations.ts'
import type { Environment } from '../parsing/environment.ts'
import type { ClientKind } from './client-properties.ts'
import type { OptionTable, ToolOptions } from './options.ts'
import type { Syntax } from './syntax.ts'

/** The standard streams, signals and environment variables of a tool. */
export interface ToolProcess {
  readonly print: (line: string) => void
  /** Prints a diagnostic to stderr. */
  readonly printStderr: (line: string) => void
  /** Writes to stdout. Resolves to false if stdout is closed. */
  readonly write: (bytes: Buffer) => Promise<boolean>
  readonly input: () => AsyncIterable<Buffer>
  /** Whether both stdin and stdout are terminals. */
  readonly isInteractive: () => boolean
  /** Calls the listener on SIGINT or SIGTERM, instead of exiting. */
  readonly onStopSignal: (listener: (exitCode: number) => void) => void
  readonly environment: Environment
}

export interface ToolCall extends ToolProcess {
  readonly options: ToolOptions
  /** Set for the console tools that use a schema registry. */
  readonly schemaType?: SchemaType
  /** The client properties from `--command-config` and `--command-property`. */
  readonly properties: ReadonlyMap<string, string>
  /** Prints a warning to stderr. */
  readonly warn: (message: string) => void
  /** Sets the exit code for a run that does not throw (default: 0). */
  readonly setExitCode: (exitCode: number) => void
  /** Connects to `--bootstrap-server`, retrying like Kafka's tools. @throws UnreachableError */
  readonly kafka: (timeoutMs?: number) => Promise<KafkaOperations>
  /** Connects to `--bootstrap-server` or `--bootstrap-controller`. @throws UnreachableError */
  readonly client: () => Promise<RequestClient>
}

/** A built-in version of a Kafka command-line tool. */
export interface Tool {
  /** A flat list of options, or a grammar with subcommands. */
  readonly options: OptionTable | Syntax
  /** Whether a tool with a flat list of options also takes positional arguments. */
  readonly hasArguments?: boolean
  /** The client properties that apply (default: those of an admin client). */
  readonly clientKind?: ClientKind
  /** Checks the options before the client properties are read. @throws ToolError */
  validate?(options: ToolOptions): void
  /** @throws ToolError, KafkaError, UnreachableError */
  run(call: ToolCall): Promise<void>
}

/** Warns about each of the options that is present. */
export function warnUnused(call: ToolCall, names: readonly string[], context: string): void {
  for (const name of names) {
    if (call.options.has(name)) call.warn(`--${name} has no effect ${context}`)
  }
}
