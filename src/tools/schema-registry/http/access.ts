import type { HttpClient, HttpHead } from '../../../env/net/http.ts'
import type { Random } from '../../../env/random.ts'
import { isSameSecret } from '../../../env/secret.ts'
import { pause } from '../../../env/time/clock.ts'
import { ANONYMOUS } from '../../../network/handler.ts'
import { userPrincipal } from '../../../network/principal.ts'
import type { BrokerServer } from '../../../node/broker-server.ts'
import { aclName } from '../../../security/acl/acl-codes.ts'
import { AclOperation, ResourceType } from '../../../security/authorizer.ts'
import { authenticateHttp } from '../../../security/sasl/http-authentication.ts'
import type { SaslServer } from '../../../security/sasl/sasl-server.ts'
import { isError } from '../../../util/realms.ts'
import type { RegistryDenial } from '../../diagnostics/history/registry-history.ts'
import { requireHost, requireSameOrigin } from '../../http/admission.ts'
import { HttpError } from '../../http/http-error.ts'
import { RegistryError } from '../registry-error.ts'
import type { RegistryRoute } from './registry-route.ts'

/** ACLs on this topic govern access to the registry. */
const TOPIC = '_schemas'
const REGISTERING = '/subjects/{subject}/versions'
const ANONYMOUS_SETTING = 'samsa.schema.registry.anonymous.enable'
const DENIED = 40301
/** The listener name in logs of failed authentication. */
const LISTENER = { listener: 'schema registry' }

/** The authentication of a connection, which is reused while its Authorization header is unchanged. */
interface Session {
  readonly authorization: string
  readonly principal: string
  readonly endsAtMs: number
}

export class DeniedError extends RegistryError {
  readonly denial: RegistryDenial

  constructor(denial: RegistryDenial) {
    const { principal, operation, resourceName } = denial
    super(
      403,
      DENIED,
      `${principal} is denied: the operation ${aclName('operation', operation)} on the topic ${resourceName} is required`,
    )
    this.denial = denial
  }
}

/** Applies the broker's authentication and ACLs to registry requests. */
export class RegistryAccess {
  readonly #sessions = new WeakMap<HttpClient, Session>()
  private readonly server: () => BrokerServer
  private readonly random: Random

  /** @param server returns a broker; called for each request. It may throw NotRunningError */
  constructor(server: () => BrokerServer, random: Random) {
    this.server = server
    this.random = random
  }

  /**
   * Checks the headers before the body is read.
   *
   * @throws HttpError 400, 401, 403
   */
  admit(head: HttpHead): void {
    const { security, endpoints } = this.server()
    const { tls, sasl } = security.strictestListener
    const advertised = endpoints.map(({ host }) => host)
    requireTrustedHost(head, tls === undefined ? 'http' : 'https', advertised)
    if (sasl !== undefined && head.headers.authorization === undefined && !this.#admitsAnonymous) {
      throw unauthorized(
        `authentication is required: send the name and password of a broker user, or start the broker with ${ANONYMOUS_SETTING}=true`,
      )
    }
  }

  /** @throws HttpError 401, DeniedError */
  async requireAllowed(head: HttpHead, route: RegistryRoute): Promise<void> {
    const { client } = head
    const principal = await this.#principalOf(head)
    const { authorizer } = this.server().services
    const operation = isReadOnly(route) ? AclOperation.READ : AclOperation.WRITE
    const subject = { principal, clientAddress: client.address }
    if (authorizer.isAllowed(subject, operation, ResourceType.TOPIC, TOPIC)) return
    throw new DeniedError({ principal, operation, type: ResourceType.TOPIC, resourceName: TOPIC })
  }

  get #admitsAnonymous(): boolean {
    return this.server().services.config.current.own.get(ANONYMOUS_SETTING)
  }

  async #principalOf({ client, headers }: HttpHead): Promise<string> {
    const { tls, sasl } = this.server().security.strictestListener
    if (sasl === undefined) return tls?.principalOf(client.certificate) ?? ANONYMOUS
    if (headers.authorization === undefined && this.#admitsAnonymous) return ANONYMOUS
    const { authorization = '' } = headers
    const { clock } = sasl.options
    const known = this.#sessions.get(client)
    if (known !== undefined && known.endsAtMs > clock.monotonicMs()) {
      if (isSameSecret(known.authorization, authorization)) return known.principal
    }
    const { name, lifetimeMs = Infinity } = await this.#authenticate(sasl, client, authorization)
    const principal = userPrincipal(name)
    const endsAtMs = clock.monotonicMs() + lifetimeMs
    this.#sessions.set(client, { authorization, principal, endsAtMs })
    return principal
  }

  async #authenticate(sasl: SaslServer, { address }: HttpClient, authorization: string) {
    try {
      return await authenticateHttp(sasl, authorization, this.random)
    } catch (error) {
      const { message, cause } = sasl.explain(error, 'HTTP')
      const reason = isError(cause) ? cause.message : message
      sasl.failed({ clientAddress: address, ...LISTENER }, 'HTTP', reason)
      const { clock, failureDelayMs } = sasl.options
      await pause(clock, failureDelayMs)
      throw unauthorized('invalid user name or password')
    }
  }
}

/** Lookups and compatibility checks use POST, but only read. */
const isReadOnly = ({ method, path }: RegistryRoute): boolean =>
  method === 'GET' || (method === 'POST' && path !== REGISTERING)

const unauthorized = (reason: string): HttpError => new HttpError(401, '', reason)

const ADDRESS = /^(\d+\.\d+\.\d+\.\d+|\[.*\])$/
/** Names in container networks or home networks, which cannot be registered in public DNS. */
const PRIVATE = /^[^.]+$|\.(local|localhost|internal|test|lan|home\.arpa)$/

/**
 * Rejects requests from foreign web pages, as the control API does. A broker in a container also
 * serves other hosts, so this allows IP addresses, private names that DNS rebinding cannot use, and
 * advertised hosts.
 *
 * @param advertised the hosts of the broker's listeners
 * @throws HttpError 400, 403
 */
export function requireTrustedHost(
  head: HttpHead,
  scheme: string,
  advertised: readonly string[],
): void {
  const isAllowed = (name: string): boolean =>
    ADDRESS.test(name) || PRIVATE.test(name) || advertised.includes(name)
  const host = requireHost(head, isAllowed, 'an IP address or a host in advertised.listeners')
  requireSameOrigin(head, `${scheme}://${host}`)
}
