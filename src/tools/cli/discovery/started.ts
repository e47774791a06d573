import type { NetworkAddress } from '../../../env/net/network.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { EmbeddedBroker } from '../../embedded/embedded-broker.ts'
import type { EmbeddedCluster } from '../../embedded/embedded-cluster.ts'
import type { LoginFiles, WrittenLogin } from '../../embedded/nodes/security/client-files.ts'
import type { ProfileName } from '../../embedded/options/profiles.ts'

/** The details that are printed when a node has started. */
export interface Started {
  /** Comma-separated `host:port` addresses. */
  readonly addresses: string
  /** The addresses for other machines, if the broker listens on all interfaces. */
  readonly otherAddresses?: readonly string[]
  /** Data directories; undefined for an in-memory broker. */
  readonly directories: readonly string[] | undefined
  readonly servesClients: boolean
  readonly controlUrl?: string | undefined
  /** Whether the start has specified `--control-port`, so that the startup message names the API. */
  readonly hasControlPort?: boolean | undefined
  readonly controlToken?: string | undefined
  readonly consoleUrl?: string | undefined
  readonly schemaRegistryUrl?: string | undefined
  /** Client configuration files. samsa commands use the first entry. */
  readonly logins?: readonly LoginFiles[] | undefined
  /** Path of the security settings for joining nodes. */
  readonly joinFile?: string | undefined
  readonly profile?: ProfileName | undefined
  /** States whether the project file is used. */
  readonly projectNote?: string | undefined
}

/** A started node or cluster. */
export interface StartResult extends Started {
  /** Undefined for a cluster. */
  readonly nodeId?: string | undefined
  /** The advertised address of each listener. Undefined for a cluster. */
  readonly listeners?: readonly NetworkAddress[]
  /** The port of the listener for containers. */
  readonly dockerPort?: number | undefined
  /** The settings of the first user, including those that kcat's file omits. */
  readonly firstLogin?: WrittenLogin | undefined
  /** Whether ACLs can hide resources from the first login. */
  readonly isLoginRestricted?: boolean | undefined
  /** Returns the brokers; undefined if this process runs none. */
  readonly running?: (() => LocalBrokers) | undefined
  /** Undefined if this process runs no broker. */
  readonly testBrokers?: EmbeddedBroker | EmbeddedCluster | undefined
  close(): Promise<void>
}
