import type { Logger } from '../../../env/logger.ts'
import type { Seed } from '../seed/seed.ts'
import type { ProfileName } from './profiles.ts'
import type { SecurityOptions } from './security-options.ts'

/** Size limits of the request journal. Without them, it also retains about 5000 older entries that are not routine. */
export interface JournalOptions {
  /** Maximum number of entries (default: 10000). 0 keeps none. */
  readonly maxEntries?: number
  /** Maximum total wire size of the entries, in bytes (default: 64 MiB). */
  readonly maxBytes?: number
}

/** Options of {@link startBroker}. All are optional. */
export interface BrokerOptions extends SecurityOptions {
  /**
   * The path of a project file, such as `samsa.config.yaml`. Its ports and its directory are not used. Other
   * options override its keys, except that {@link config} and {@link seed} are added to its own.
   */
  readonly project?: string
  /**
   * The defaults that {@link config} overrides. `fast` (the default) shortens consumers' waits, and lets nothing
   * expire; `ci` is `fast` with Kafka's transient errors, such as for a topic that is still being created; `kafka`
   * is Apache Kafka's single-node configuration, including its retention. `test` and `strict` are `fast` and `ci`
   * with full long polls and sessions. The variable `SAMSA_PROFILE` changes the default.
   */
  readonly profile?: ProfileName
  /** Port for clients (default: a free port). */
  readonly port?: number
  /** With `virtual`, the logical clock moves only when it is advanced (default: `system`). */
  readonly clock?: 'system' | 'virtual'
  /**
   * The Apache Kafka release whose API versions the broker offers, such as `3.7` (default: `4.4`). A release before
   * 4.0 also selects config defaults and limits, and the feature levels of a new directory.
   */
  readonly asVersion?: string
  /**
   * Throws a `TestWarningsError` instead of warning about findings that a correct test can also cause, such as work that
   * outlasts its test (default: false).
   */
  readonly failOnWarnings?: boolean
  /** Size limits of the request journal. */
  readonly journal?: JournalOptions
  /** Data directory, which a later broker can reopen. Without one, data is stored in memory. */
  readonly directory?: string
  /** Size in bytes at which a broker without a `directory` rejects produce requests (default: 1 GiB). */
  readonly memoryBytes?: number
  /**
   * Initial data: a seed, the path of a YAML, JSON, JSONL or CSV file, or a list of these. In an existing
   * {@link directory}, topics that have had records get no more, and groups keep their offsets.
   */
  readonly seed?: Seed | string | readonly (Seed | string)[]
  /** Kafka broker settings, such as `{ 'num.partitions': '3' }`. They override the profile. */
  readonly config?: Readonly<Record<string, string>>
  /**
   * Loopback port of the HTTP server, which has the control API and the console (default: a free port). See {@link
   * RunningBroker.controlUrl}.
   */
  readonly controlPort?: number
  /**
   * Token that the control API requires, as `Authorization: Bearer TOKEN` (default: a random one with
   * TLS, users or ACLs, and otherwise none).
   */
  readonly controlToken?: string | undefined
  /**
   * Like {@link controlPort}; with both, the server listens on both. False disables the console and, without a
   * {@link controlPort}, the server. See {@link RunningBroker.consoleUrl}.
   */
  readonly consolePort?: number | false
  /**
   * Enables a schema registry on a free loopback port, or on the given one (default: disabled). See {@link
   * RunningBrokers.schemaRegistry}.
   */
  readonly schemaRegistry?: boolean | { readonly port?: number }
  /** A pino or winston logger, or `console`. Without one, only configuration, seed and test warnings are printed. */
  readonly logger?: Logger
  /** Called when all of the broker's disks have failed. The broker should then be closed. */
  readonly onFailure?: (error: Error) => void
}

/** Options of {@link startCluster}. All are optional. */
export interface ClusterOptions extends Omit<BrokerOptions, 'onFailure'> {
  /** Number of brokers (default: 3). Their node ids start at 0. */
  readonly brokers?: number
  /** Number of dedicated controller nodes (default: 1). Their node ids start at 3000. */
  readonly controllers?: number
  /** The rack of each broker, indexed by node id. Lets consumers fetch from the nearest replica. */
  readonly racks?: readonly string[]
  /** Port of the first broker. The others use the following ports. */
  readonly port?: number
}

export const DEFAULT_BROKERS = 3

/** The options that are plain data, so that flags and project files can also set them. */
export type StartOptions = Omit<ClusterOptions, 'logger' | 'project' | 'seed'>

/** The options that only a cluster has. */
export const CLUSTER_KEYS: readonly (keyof StartOptions)[] = ['brokers', 'controllers', 'racks']
