import { ANONYMOUS } from '../../../network/handler.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import type { ConsumerGroupHeartbeatRequest } from '../../../protocol/schema/consumer-group-heartbeat.ts'
import type { JoinGroupRequest } from '../../../protocol/schema/join-group.ts'
import type { MetadataRequest } from '../../../protocol/schema/metadata.ts'
import {
  AclOperation,
  type Permission,
  type ResourceType,
  type Subject,
  THIS_NODE,
} from '../../../security/authorizer.ts'
import { PROBE_PREFIX } from '../../admin/inspect/coordinators.ts'
import { isBrokerClientId } from '../../capture/inter-broker.ts'

/** Maximum number of recorded resources. One that several clients use counts for each of them. */
export const MAX_RESOURCES = 20_000
/** Maximum length of a recorded principal, client id or resource name. */
const MAX_NAME_LENGTH = 500
/** The client id of the samsa command, which reports its errors itself. */
export const COMMAND_CLIENT_ID = 'samsa'

/** A permission that a client has needed. */
export interface UsedPermission extends Permission {
  readonly principal: string
  /** Undefined after a login, and for the schema registry. */
  readonly clientId: string | undefined
  /** Whether a request to the schema registry has needed it. */
  readonly isForRegistry: boolean
  readonly wasDenied: boolean
}

/** A client's requests whose needs the authorizer's decisions do not show. */
export interface ClientUsage extends Pick<UsedPermission, 'principal' | 'clientId'> {
  /** The regular expressions of its subscriptions in the consumer protocol. */
  readonly patterns: Set<string>
  readonly actions: Set<'list-topics' | 'create-topics' | 'join-classic-group'>
}

/** The operations on one resource, as bit fields by operation code. */
interface Operations {
  needed: number
  denied: number
}

/** By resource type and name. */
type Resources = (Map<string, Operations> | undefined)[]

/**
 * The permissions that clients have needed, by principal, or by client id without a login. When it is
 * full, it keeps its contents and ignores further resources.
 */
export class AccessHistory {
  /** Whether a permission was not recorded because of a limit. */
  isIncomplete = false
  readonly #byPrincipal = new Map<string, Resources>()
  readonly #byClientId = new Map<string, Resources>()
  /** By principal. */
  readonly #ofRegistry = new Map<string, Resources>()
  /** By principal, and without a login also by client id. */
  readonly #usages = new Map<string, ClientUsage>()
  #size = 0

  get usages(): readonly ClientUsage[] {
    return [...this.#usages.values()]
  }

  add(
    { principal, clientId, apiKey }: Subject,
    operation: AclOperation,
    type: ResourceType,
    resourceName: string,
    isAllowed: boolean,
  ): void {
    if (principal === THIS_NODE || clientId === COMMAND_CLIENT_ID) return
    let clients = this.#byPrincipal
    if (apiKey === undefined) clients = this.#ofRegistry
    else if (principal === ANONYMOUS) clients = this.#byClientId
    const key = clients === this.#byClientId ? (clientId ?? '') : principal
    let operations = clients.get(key)?.[type]?.get(resourceName)
    const bit = 1 << operation
    if (operations === undefined || (operations.needed & bit) === 0) {
      if (isBrokerClientId(clientId) || resourceName.startsWith(PROBE_PREFIX)) return
      operations ??= this.#addResource(clients, key, type, resourceName)
      if (operations === undefined) return
      operations.needed |= bit
    }
    if (isAllowed) operations.denied &= ~bit
    else operations.denied |= bit
  }

  addRequest(subject: Subject, request: unknown): void {
    switch (subject.apiKey) {
      case ApiKey.Metadata:
        if ((request as MetadataRequest).topics === null)
          this.#usageOf(subject)?.actions.add('list-topics')
        break
      case ApiKey.CreateTopics:
        this.#usageOf(subject)?.actions.add('create-topics')
        break
      case ApiKey.JoinGroup:
        if ((request as JoinGroupRequest).protocolType === 'consumer')
          this.#usageOf(subject)?.actions.add('join-classic-group')
        break
      case ApiKey.ConsumerGroupHeartbeat: {
        const pattern = (request as ConsumerGroupHeartbeatRequest).subscribedTopicRegex
        const patterns = pattern ? this.#usageOf(subject)?.patterns : undefined
        if (patterns?.has(pattern!) === false && this.#reserve(pattern!)) patterns.add(pattern!)
      }
    }
  }

  #usageOf({ principal, clientId: id }: Subject): ClientUsage | undefined {
    if (principal === THIS_NODE || id === COMMAND_CLIENT_ID || isBrokerClientId(id))
      return undefined
    const clientId = principal === ANONYMOUS ? (id ?? '') : undefined
    const key = `${principal}\n${clientId}`
    if (!this.#usages.has(key) && !this.#reserve(clientId ?? principal)) return undefined
    return this.#usages.getOrInsert(key, {
      principal,
      clientId,
      patterns: new Set(),
      actions: new Set(),
    })
  }

  /** Counts an entry with these names, unless it exceeds a limit. */
  #reserve(...names: readonly string[]): boolean {
    if (this.#size === MAX_RESOURCES || names.some(({ length }) => length > MAX_NAME_LENGTH)) {
      this.isIncomplete = true
      return false
    }
    this.#size++
    return true
  }

  *[Symbol.iterator](): Iterator<UsedPermission> {
    for (const [principal, resources] of this.#byPrincipal)
      yield* permissionsIn(resources, { principal, clientId: undefined, isForRegistry: false })
    for (const [clientId, resources] of this.#byClientId)
      yield* permissionsIn(resources, { principal: ANONYMOUS, clientId, isForRegistry: false })
    for (const [principal, resources] of this.#ofRegistry)
      yield* permissionsIn(resources, { principal, clientId: undefined, isForRegistry: true })
  }

  #addResource(
    clients: Map<string, Resources>,
    key: string,
    type: ResourceType,
    name: string,
  ): Operations | undefined {
    if (!this.#reserve(key, name)) return undefined
    const resources = clients.getOrInsert(key, [])
    const operations = { needed: 0, denied: 0 }
    resources[type] = (resources[type] ?? new Map()).set(name, operations)
    return operations
  }
}

function* permissionsIn(
  resources: Resources,
  client: Pick<UsedPermission, 'principal' | 'clientId' | 'isForRegistry'>,
): Iterable<UsedPermission> {
  for (const [code, byName] of resources.entries()) {
    const type = code as ResourceType
    for (const [resourceName, { needed, denied }] of byName ?? []) {
      for (const operation of Object.values(AclOperation)) {
        const bit = 1 << operation
        if (needed & bit)
          yield { ...client, operation, type, resourceName, wasDenied: (denied & bit) !== 0 }
      }
    }
  }
}
