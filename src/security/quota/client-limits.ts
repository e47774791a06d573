import { type EntityQuotas, QuotaEntityType } from '../../metadata/client-quota.ts'
import { principalParts } from '../../network/principal.ts'

const { USER, CLIENT_ID, IP } = QuotaEntityType

/** The identity by which a request's quota is selected. */
export interface QuotaClient {
  /** In Kafka's format, such as `User:alice`. */
  readonly principal: string
  readonly clientId: string | null
}

/** The quota that applies to a client. */
export interface ClientLimit {
  readonly perSecond: number
  /** With `clientId`, identifies the clients that share the quota; undefined matches any. */
  readonly user: string | undefined
  readonly clientId: string | undefined
}

/** Returns a key that is equal for all clients that share a quota. */
export const quotaKeyOf = ({ user = '', clientId = '' }: ClientLimit): string =>
  JSON.stringify([user, clientId])

/** Inverts {@link quotaKeyOf}. An empty name matches any. */
export function parseQuotaKey(key: string): { readonly user: string; readonly clientId: string } {
  const [user, clientId] = JSON.parse(key) as [string, string]
  return { user, clientId }
}

/** An entity name; null for the default entity, undefined if the quota has no entity of this type. */
type Name = string | null | undefined

/** The configured limits for one quota key, by entity (Kafka's `DefaultQuotaCallback`). */
export class ClientLimits {
  /** By user, then by client id. */
  readonly #limits = new Map<Name, Map<Name, number>>()

  constructor(quotas: Iterable<EntityQuotas>, key: string) {
    for (const { entity, quotas: values } of quotas) {
      const limit = values.get(key)
      if (limit === undefined || entity.has(IP)) continue
      const user = entity.get(USER)
      const ofUser = this.#limits.getOrInsertComputed(user, () => new Map())
      ofUser.set(entity.get(CLIENT_ID), limit)
    }
  }

  get isEmpty(): boolean {
    return this.#limits.size === 0
  }

  /**
   * Returns the first match of: user and client id, user and default client id, user; the same three for the
   * default user; client id; default client id. Only user quotas apply to a client without a client id.
   */
  of({ principal, clientId }: QuotaClient): ClientLimit | undefined {
    const { principalName: user } = principalParts(principal)
    const id = clientId || undefined
    for (const userEntity of [user, null]) {
      const ofUser = this.#limits.get(userEntity)
      const both = ofUser && limitOfClient(ofUser, id)
      if (both !== undefined) return { perSecond: both, user, clientId: id }
      const perSecond = ofUser?.get(undefined)
      if (perSecond !== undefined) return { perSecond, user, clientId: undefined }
    }
    const withoutUser = this.#limits.get(undefined)
    const perSecond = withoutUser && limitOfClient(withoutUser, id)
    return perSecond === undefined ? undefined : { perSecond, user: undefined, clientId: id }
  }
}

function limitOfClient(limits: ReadonlyMap<Name, number>, id: string | undefined) {
  return id === undefined ? undefined : (limits.get(id) ?? limits.get(null))
}

export const NO_LIMITS = new ClientLimits([], '')
