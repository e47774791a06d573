import type { Identity } from '../../../../security/authority/authority.ts'

/** The password-based SASL mechanisms. */
export const MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const
export type SaslMechanism = (typeof MECHANISMS)[number]

/** A client's id and credentials. All fields are optional. */
export interface ClientIdentity {
  /** The client id, which the journal, faults and waits use (default: `test`). */
  readonly clientId?: string
  /**
   * The user to authenticate as, with SASL or a client certificate (default: the broker's only user). Null
   * disables authentication.
   */
  readonly user?: string | null
  /** Overrides the user's configured password. */
  readonly password?: string
  /** The SASL mechanism (default: `PLAIN`, or the first SCRAM mechanism if `config` disables that). */
  readonly mechanism?: SaslMechanism
}

const IDENTITY: Readonly<Record<keyof ClientIdentity, true>> = {
  clientId: true,
  user: true,
  password: true,
  mechanism: true,
}

/** Validates the fields at run time, for callers without type checking. @throws TypeError */
export function checkIdentity(client: ClientIdentity): void {
  const unknown = Object.keys(client).find((name) => !Object.hasOwn(IDENTITY, name))
  if (unknown === undefined) return
  throw new TypeError(
    `Unknown client option ${unknown}. Valid options: ${Object.keys(IDENTITY).join(', ')}`,
  )
}

/** The certificates and credentials that a client needs to connect. */
export interface ClientAccess {
  readonly protocol: SecurityProtocol
  /** The CA certificate to trust (PEM). */
  readonly authority?: string | undefined
  /** The client's certificate and key. */
  readonly identity?: Identity | undefined
  readonly login?: Login | undefined
}

export interface Login {
  readonly mechanism: SaslMechanism
  readonly user: string
  readonly password: string
}

export type SecurityProtocol = 'PLAINTEXT' | 'SSL' | 'SASL_PLAINTEXT' | 'SASL_SSL'

export const protocolOf = (hasTls: boolean, hasUsers: boolean): SecurityProtocol => {
  if (hasUsers) return hasTls ? 'SASL_SSL' : 'SASL_PLAINTEXT'
  return hasTls ? 'SSL' : 'PLAINTEXT'
}

const AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'

/** Returns the node settings that the option `acls` implies. */
export const authorizerSettings = (hasAcls: boolean): [name: string, value: string][] =>
  hasAcls ? [['authorizer.class.name', AUTHORIZER]] : []
