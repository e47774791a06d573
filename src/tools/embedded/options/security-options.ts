import { checkIamUser } from '../../../security/sasl/iam/users.ts'
import { invalidKey } from '../../../util/key-path.ts'
import { type AclBinding, type AclFilter, type AclRule, bindingsOf } from './acl-rule.ts'
import type { NeededAcls, NeededAclsQuery } from './needed-acls.ts'

export const CLIENT_CERTIFICATES = ['none', 'requested', 'required'] as const
export type ClientCertificates = (typeof CLIENT_CERTIFICATES)[number]

/** Encryption, authentication and authorization. Without these options, every client has full access. */
export interface SecurityOptions {
  /**
   * Enables TLS with a generated certificate. `broker.clients` trust it; other clients must trust
   * `broker.authority`.
   */
  readonly tls?: boolean | TlsOptions
  /**
   * Requires SASL authentication with these users and passwords: `{ alice: 'secret' }`. Supports PLAIN,
   * SCRAM-SHA-256 and SCRAM-SHA-512.
   */
  readonly users?: Readonly<Record<string, string>>
  /**
   * Requires SASL authentication, and accepts Amazon MSK IAM logins that are signed with these made-up access
   * keys: `{ AKIATEST: 'secret' }`. The key ID is the user name in `acls` and `broker.clients`.
   */
  readonly iamUsers?: Readonly<Record<string, string>>
  /** Enables authorization with these ACLs and denies everything else. Use `[]` to start without ACLs. */
  readonly acls?: readonly (AclRule | AclBinding)[]
}

export interface TlsOptions {
  /** Host names and IP addresses for the certificate, in addition to those of this machine. */
  readonly hosts?: readonly string[]
  /**
   * Whether clients must present a certificate. Without `users`, the certificate determines the principal and
   * the default is `requested`. With `users`, the default is `none`.
   */
  readonly clientCertificates?: ClientCertificates
}

const TLS: Readonly<Record<keyof TlsOptions, true>> = { hosts: true, clientCertificates: true }

/** Validates the options at run time, for callers without type checking. @throws TypeError */
export function checkSecurity(options: SecurityOptions & { readonly config?: object }): void {
  const { tls = false, users, iamUsers, acls = [], config = {} } = options
  if (typeof tls !== 'boolean') checkTls(tls)
  if (users !== undefined && !isRecord(users)) {
    throw invalidKey('users', "must map names to passwords, such as { alice: 'secret' }")
  }
  if (iamUsers !== undefined) checkIamUsers(iamUsers, config)
  if (!Array.isArray(acls)) {
    throw invalidKey('acls', "must be an array, such as [{ user: 'alice', allow: 'read' }]")
  }
  for (const rule of acls) bindingsOf(rule)
  if ('listeners' in config && (tls !== false || users !== undefined)) {
    throw invalidKey(
      'config.listeners',
      'cannot be combined with tls or users: configure security in config, or omit listeners. For clients in containers, a project file has the key dockerPort',
    )
  }
}

const isRecord = (value: unknown): boolean =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

function checkIamUsers(iamUsers: Readonly<Record<string, string>>, config: object): void {
  if (!isRecord(iamUsers) || Object.keys(iamUsers).length === 0) {
    throw invalidKey('iamUsers', "must map key IDs to secrets, such as { AKIATEST: 'secret' }")
  }
  for (const [keyId, secret] of Object.entries(iamUsers)) checkIamUser(keyId, secret, 'iamUsers')
  if ('listeners' in config) {
    throw invalidKey(
      'config.listeners',
      'cannot be combined with iamUsers: set samsa.iam.users in config, or omit listeners',
    )
  }
}

function checkTls(tls: TlsOptions): void {
  if (!isRecord(tls)) throw invalidKey('tls', 'must be a boolean or an object')
  const unknown = Object.keys(tls).find((name) => !Object.hasOwn(TLS, name))
  if (unknown !== undefined) {
    throw new TypeError(
      `Unknown tls option ${unknown}. Valid options: ${Object.keys(TLS).join(', ')}`,
    )
  }
  const { hosts = [], clientCertificates: specified = 'none' } = tls
  if (!Array.isArray(hosts)) {
    throw invalidKey('tls.hosts', "must be an array, such as ['kafka.test']")
  }
  if (CLIENT_CERTIFICATES.includes(specified)) return
  throw new TypeError(
    `clientCertificates must be one of ${CLIENT_CERTIFICATES.join(', ')}, got ${specified}`,
  )
}

/** The SASL users of a broker. Changes apply immediately; authenticated connections stay open. */
export interface Users {
  /**
   * Adds a user or changes a password.
   * @throws TypeError if the name or password is empty
   */
  set(name: string, password: string): void
  remove(name: string): void
  /** Returns the user names in the order in which they were added. */
  names(): readonly string[]
}

/** The ACLs of a broker. A change is in effect when its promise resolves, for existing connections too. */
export interface Acls {
  /** Returns all ACLs as Kafka ACL bindings. */
  list(): readonly AclBinding[]
  /**
   * Returns the fewest ACLs that allow what clients have done since the start, including before resets. It
   * does not require the `acls` option.
   * @throws TypeError if the query matches none of the clients
   */
  needed(query?: NeededAclsQuery): NeededAcls
  /**
   * Creates ACLs.
   * @throws TypeError, KafkaError
   */
  add(...rules: readonly (AclRule | AclBinding)[]): Promise<void>
  /**
   * Deletes the ACLs that match any filter. For example, `{ user: 'alice' }` matches all of alice's ACLs.
   * @throws TypeError, KafkaError
   */
  remove(...filters: readonly AclFilter[]): Promise<void>
}
