import { createHash } from '../../../../env/crypto.ts'
import { machineName } from '../../../../env/net/host.ts'
import { jaasText } from '../../../../protocol/java/jaas-text.ts'
import type { Authority } from '../../../../security/authority/authority.ts'
import {
  formatIamUsers,
  IAM_MECHANISMS,
  IAM_USERS,
  type IamUsers,
} from '../../../../security/sasl/iam/users.ts'
import { bindingsOf } from '../../options/acl-rule.ts'
import {
  CLIENT_CERTIFICATES,
  type ClientCertificates,
  type SecurityOptions,
  type TlsOptions,
} from '../../options/security-options.ts'
import type { BrokerTls } from './certificate-faults.ts'
import { CertificateFaults } from './certificate-faults.ts'
import {
  authorizerSettings,
  type ClientAccess,
  type ClientIdentity,
  type Login,
  MECHANISMS,
  protocolOf,
  type SecurityProtocol,
} from './client-access.ts'
import { moduleOf } from './client-settings.ts'
import { InMemoryUsers } from './users.ts'

/** Host names that local clients and clients in containers use. */
const LOCAL_HOSTS = ['localhost', '127.0.0.1', '::1', 'host.docker.internal']
/** Maps `CN=alice` to `User:alice`. */
const SHORT_NAMES = 'RULE:^CN=(.*)$/$1/,DEFAULT'

/** The name in a required client certificate if no option names a user. */
const DEFAULT_CERTIFICATE_USER = 'client'

interface Options extends SecurityOptions {
  /** The user's broker settings, which override the derived ones. */
  readonly config?: Readonly<Record<string, string>> | undefined
}

/** Derives broker settings and client credentials from the security options. */
export class BrokerSecurity {
  readonly users: InMemoryUsers | undefined
  readonly protocol: SecurityProtocol
  readonly certificateFaults = new CertificateFaults(this)
  readonly #iamUsers: IamUsers

  /**
   * Generates certificates if TLS is enabled.
   * @param authority the signing CA (default: a new one)
   * @throws TypeError
   */
  static async create(options: Options, authority?: Authority): Promise<BrokerSecurity> {
    const { tls = false } = options
    return new BrokerSecurity(options, tls === false ? undefined : await newTls(tls, authority))
  }
  private readonly options: Options
  readonly tls: BrokerTls | undefined

  constructor(options: Options, tls?: BrokerTls) {
    this.options = options
    this.tls = tls
    const { users, iamUsers } = options
    const hasSasl = users !== undefined || iamUsers !== undefined
    this.users = hasSasl ? new InMemoryUsers(users) : undefined
    this.#iamUsers = new Map(Object.entries(iamUsers ?? {}))
    this.protocol = protocolOf(tls !== undefined, hasSasl)
  }

  /** Returns the same certificates and initial users, for an independent broker. */
  copy(): BrokerSecurity {
    return new BrokerSecurity(this.options, this.tls)
  }

  /** The host names and addresses in the broker's certificate. */
  get hosts(): readonly string[] {
    return hostsOf(this.options.tls)
  }

  /** The password lookup for each authentication; undefined if SASL is disabled. */
  get passwordOf(): ((user: string) => string | undefined) | undefined {
    const { users } = this
    return users && ((user) => users.passwordOf(user) ?? this.#iamPassword(user))
  }

  /** The names of the SASL users, followed by the IAM key IDs. */
  get userNames(): readonly string[] {
    return [...new Set([...(this.users?.names() ?? []), ...this.#iamUsers.keys()])]
  }

  /**
   * Returns the password with which tools that cannot sign requests authenticate as an IAM user. Hashing keeps
   * the secret out of their files and connections. The Python kit computes the same value.
   */
  #iamPassword(keyId: string): string | undefined {
    const secret = this.#iamUsers.get(keyId)
    return secret && createHash('sha256').update(secret).digest('hex')
  }

  /** The settings of a node whose client listener is named after its security protocol. */
  get settings(): ReadonlyMap<string, string> {
    return this.settingsOf([this.protocol])
  }

  /** @param listeners names of the listeners that use this security protocol */
  settingsOf(listeners: readonly string[]): ReadonlyMap<string, string> {
    const { tls, users, options } = this
    const prefixes = listeners.map((name) => `listener.name.${name.toLowerCase()}.`)
    const settings = new Map<string, string>()
    if (tls !== undefined) {
      settings.set('ssl.keystore.type', 'PEM')
      settings.set('ssl.keystore.certificate.chain', tls.server.certificate)
      settings.set('ssl.keystore.key', tls.server.key)
      settings.set('ssl.truststore.type', 'PEM')
      settings.set('ssl.truststore.certificates', tls.authority.certificate)
      settings.set('ssl.principal.mapping.rules', SHORT_NAMES)
      for (const each of prefixes) {
        settings.set(`${each}ssl.client.auth`, this.#clientCertificates)
      }
    }
    if (users !== undefined) {
      settings.set('sasl.enabled.mechanisms', MECHANISMS.join(','))
      // A standalone broker never authenticates to another one, but the setting must still be valid.
      settings.set('sasl.mechanism.inter.broker.protocol', this.#mechanism)
      for (const mechanism of MECHANISMS) {
        const jaas = jaasText(moduleOf(mechanism), {})
        for (const each of prefixes) {
          settings.set(`${each}${mechanism.toLowerCase()}.sasl.jaas.config`, jaas)
        }
      }
    }
    if (this.#iamUsers.size > 0) {
      settings.set('sasl.enabled.mechanisms', [...MECHANISMS, ...IAM_MECHANISMS].join(','))
      settings.set(IAM_USERS, formatIamUsers(this.#iamUsers))
    }
    return new Map([...settings, ...authorizerSettings(options.acls !== undefined)])
  }

  /** @throws TypeError if the user is unknown or ambiguous */
  forClient({ user, password, mechanism = this.#mechanism }: ClientIdentity): ClientAccess {
    const { protocol, tls, users } = this
    const name = user === undefined ? this.#onlyUser() : user
    if (name !== null && protocol === 'PLAINTEXT') {
      throw new TypeError(
        `Cannot authenticate as ${name}: start the broker with users, or with tls for client certificates`,
      )
    }
    const login = name !== null && users && this.#login(name, password, mechanism)
    const showsIdentity = name !== null && this.#clientCertificates !== 'none'
    return {
      protocol,
      ...(tls && { authority: tls.authority.certificate }),
      ...(tls && showsIdentity && { identity: tls.authority.forUser(name) }),
      ...(login && { login }),
    }
  }

  /** The users that need client settings, starting with the default one. Null is an anonymous client. */
  get clientUsers(): readonly (string | null)[] {
    if (this.users !== undefined) return this.userNames
    if (this.#clientCertificates === 'none') return [null]
    const inAcls = (this.options.acls ?? []).flatMap(bindingsOf).map(({ principal }) => principal)
    const names = [...new Set([...this.#superUsers, ...inAcls])]
      .flatMap((principal) => /^User:(.+)$/.exec(principal)?.[1] ?? [])
      .filter((name) => name !== '*' && name !== 'ANONYMOUS')
    if (this.#clientCertificates === 'requested') return [null, ...names]
    return names.length > 0 ? names : [DEFAULT_CERTIFICATE_USER]
  }

  get hasDeclaredAcls(): boolean {
    return this.options.acls !== undefined
  }

  /** Tests whether the option `acls` gives a user less than full access to topics, groups or the cluster. */
  isRestricted(user: string | null): boolean {
    const { acls } = this.options
    const principal = `User:${user ?? 'ANONYMOUS'}`
    if (acls === undefined || this.#superUsers.includes(principal)) return false
    const own = acls
      .flatMap(bindingsOf)
      .filter((acl) => [principal, 'User:*'].includes(acl.principal))
    if (own.some(({ permissionType }) => permissionType === 'DENY')) return true
    const unlimited = own
      .filter(
        (acl) =>
          acl.operation === 'ALL' && (acl.resourceName === '*' || acl.resourceType === 'CLUSTER'),
      )
      .map(({ resourceType }): string => resourceType)
    return !['TOPIC', 'GROUP', 'CLUSTER'].every((type) => unlimited.includes(type))
  }

  get #superUsers(): readonly string[] {
    return (this.options.config?.['super.users'] ?? '').split(';').map((each) => each.trim())
  }

  /** The first password mechanism that the settings leave enabled. */
  get #mechanism(): Login['mechanism'] {
    const name = 'sasl.enabled.mechanisms'
    const enabled = (this.#listenerSetting(name) ?? this.options.config?.[name] ?? '').split(
      /[,\s]+/,
    )
    return MECHANISMS.find((each) => enabled.includes(each)) ?? 'PLAIN'
  }

  #listenerSetting(name: string): string | undefined {
    return this.options.config?.[`listener.name.${this.protocol.toLowerCase()}.${name}`]
  }

  get #clientCertificates(): ClientCertificates {
    const { tls = false } = this.options
    if (tls === false) return 'none'
    const configured = CLIENT_CERTIFICATES.find(
      (each) => each === this.#listenerSetting('ssl.client.auth'),
    )
    const specified = configured ?? (tls === true ? undefined : tls.clientCertificates)
    return specified ?? (this.users === undefined ? 'requested' : 'none')
  }

  /** @throws TypeError if there are several users */
  #onlyUser(): string | null {
    const names = this.userNames
    if (names.length > 1) {
      throw new TypeError(
        `Specify the client's user, such as { user: '${names[0]}' }. Known users: ${names.join(', ')}`,
      )
    }
    if (names.length === 0 && this.#clientCertificates === 'required') {
      throw new TypeError(
        "A client certificate is required: specify its user, such as { user: 'alice' }",
      )
    }
    return names[0] ?? null
  }

  #login(user: string, specified: string | undefined, mechanism: Login['mechanism']): Login {
    if (!MECHANISMS.includes(mechanism)) {
      throw new TypeError(`mechanism must be one of ${MECHANISMS.join(', ')}, got ${mechanism}`)
    }
    const password = specified ?? this.passwordOf?.(user)
    if (password !== undefined) return { mechanism, user, password }
    throw new TypeError(`Unknown user ${user}. Known users: ${this.userNames.join(', ')}`)
  }
}

const hostsOf = (tls: SecurityOptions['tls']): readonly string[] => [
  ...LOCAL_HOSTS,
  machineName(),
  ...((typeof tls === 'object' && tls.hosts) || []),
]

/** Loads the certificate generator on demand, because most brokers do not need it. */
async function newTls(tls: true | TlsOptions, given?: Authority): Promise<BrokerTls> {
  const { Authority } = await import('../../../../security/authority/authority.ts')
  const authority = given ?? Authority.create()
  return { authority, server: authority.forServer(hostsOf(tls)) }
}
