import {
  type Acl,
  type AclIndex,
  PatternType,
  WILDCARD_RESOURCE,
} from '../../metadata/acl-index.ts'
import { addReason } from '../../network/rejections.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import type { RejectionReason } from '../../protocol/rejection.ts'
import {
  AclOperation,
  type Authorizer,
  DENIAL_ERRORS,
  type Permission,
  type Purpose,
  ResourceType,
  type Subject,
  THIS_NODE,
} from '../authorizer.ts'
import { aclName } from './acl-codes.ts'
import type { AuthorizerSettings } from './authorizer-settings.ts'
import type { Denial } from './denial-log.ts'
import { javaAddress } from './java-address.ts'
import { isInSubnet } from './subnet.ts'

/** Represents a resource that no ACL names. Kafka's `Authorizer` uses the same name. */
const UNNAMED_RESOURCE = 'hardcode'

export interface StandardAuthorizerOptions extends AuthorizerSettings {
  /** Returns the current ACLs, or undefined until the node has loaded them from the metadata log. */
  readonly acls: () => Pick<AclIndex, 'covering' | 'of'> | undefined
  /** Called when an explicitly requested operation is denied. */
  readonly onDenial: (denial: Denial) => void
  /** Called when a request arrives before the ACLs are loaded. */
  readonly onNotReady: (subject: Subject) => void
}

/** Authorizes requests with the ACLs in the metadata log (Kafka's `StandardAuthorizer`). */
export class StandardAuthorizer implements Authorizer {
  readonly isEnabled = true
  private readonly options: StandardAuthorizerOptions

  constructor(options: StandardAuthorizerOptions) {
    this.options = options
  }

  isAllowed(
    subject: Subject,
    operation: AclOperation,
    type: ResourceType,
    resourceName: string,
    purpose: Purpose = 'required',
  ): boolean {
    if (this.#isSuperUser(subject.principal)) return true
    const decision = this.#decide(subject, operation, type, resourceName)
    if (decision === true) return true
    const acl = decision === false ? undefined : decision
    const isLogged = purpose === 'required' || purpose === 'optional-logged'
    if (isLogged) this.options.onDenial({ subject, operation, type, resourceName, acl })
    if (purpose === 'required') addDenial(subject, { operation, type, resourceName })
    return false
  }

  authorizeByResourceType(subject: Subject, operation: AclOperation, type: ResourceType): boolean {
    if (this.isAllowed(subject, operation, type, UNNAMED_RESOURCE, 'optional')) return true
    const acls = this.#acls(subject)
    const about = [...acls.of(subject.principal), ...acls.of(WILDCARD_PRINCIPAL)]
    const host = javaAddress(subject.clientAddress)
    return authorizeByResourceType(
      about.filter((acl) => acl.resourceType === type),
      operation,
      host,
    )
  }

  /** @returns the matching DENY ACL if there is one, otherwise whether the operation is allowed */
  #decide(
    subject: Subject,
    operation: AclOperation,
    type: ResourceType,
    resourceName: string,
  ): Acl | boolean {
    const host = (): string => javaAddress(subject.clientAddress)
    const patterns = this.#acls(subject).covering(type, resourceName)
    if (patterns.length === 0) return this.options.allowsWithoutAcls
    let allowed = false
    for (const byPrincipal of patterns) {
      for (const acls of [
        byPrincipal.get(subject.principal),
        byPrincipal.get(WILDCARD_PRINCIPAL),
      ]) {
        for (const acl of acls ?? []) {
          if (!appliesTo(acl, operation, host)) continue
          if (acl.permissionType === DENY) return acl
          allowed = true
        }
      }
    }
    return allowed
  }

  #isSuperUser(principal: string): boolean {
    return this.options.superUsers.has(principal) || principal === THIS_NODE
  }

  #acls(subject: Subject): Pick<AclIndex, 'covering' | 'of'> {
    const acls = this.options.acls()
    if (acls !== undefined) return acls
    this.options.onNotReady(subject)
    // Kafka's AuthorizerNotReadyException has no error code of its own.
    throw new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR)
  }
}

/** Records a missing permission as the reason of a request's error. */
export function addDenial(subject: Subject, { operation, type, resourceName }: Permission): void {
  const reason: RejectionReason = {
    kind: 'not-authorized',
    principal: subject.principal,
    operation: aclName('operation', operation),
    resource: `${aclName('resourceType', type)} ${resourceName}`,
  }
  const part = type === ResourceType.TOPIC ? { topic: resourceName } : { key: resourceName }
  addReason(subject, DENIAL_ERRORS[type], reason, part)
}

/** Wire codes of Kafka's `AclPermissionType`. */
const DENY = 2
const ALLOW = 3
/** Kafka's `AclOperation.ALL`. */
const ALL_OPERATIONS = 2
const WILDCARD_HOST = '*'
const WILDCARD_PRINCIPAL = 'User:*'

const { READ, WRITE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS } = AclOperation

/** For each operation, the operations whose ALLOW implies it. A DENY implies nothing. */
export const IMPLIED_BY: Readonly<Partial<Record<AclOperation, readonly number[]>>> = {
  [DESCRIBE]: [READ, WRITE, DELETE, ALTER],
  [DESCRIBE_CONFIGS]: [ALTER_CONFIGS],
}

/**
 * Returns whether an ACL applies to an operation and a host in Java's format. The caller has already matched
 * the principal and resource.
 */
function appliesTo(acl: Acl, operation: AclOperation, host: () => string): boolean {
  if (acl.operation !== operation && acl.operation !== ALL_OPERATIONS) {
    const implying = acl.permissionType === ALLOW ? IMPLIED_BY[operation] : undefined
    if (!implying?.includes(acl.operation)) return false
  }
  return acl.host === WILDCARD_HOST || matchesHost(acl, host())
}

const matchesHost = ({ host }: Acl, address: string): boolean =>
  host === address || (host.includes('/') && isInSubnet(address, host))

/**
 * Returns whether the ACLs of a principal and resource type allow the operation on at least one possible
 * resource (Kafka's `Authorizer.authorizeByResourceType`). Implied operations do not count here.
 */
function authorizeByResourceType(
  acls: readonly Acl[],
  operation: AclOperation,
  host: string,
): boolean {
  const denied = { names: new Set<string>(), prefixes: new Set<string>() }
  const allowed: Acl[] = []
  for (const acl of acls) {
    if (acl.host !== WILDCARD_HOST && !matchesHost(acl, host)) continue
    if (acl.operation !== ALL_OPERATIONS && acl.operation !== operation) continue
    if (acl.permissionType !== DENY) allowed.push(acl)
    else if (acl.patternType === PatternType.PREFIXED) denied.prefixes.add(acl.resourceName)
    else if (acl.resourceName === WILDCARD_RESOURCE) return false
    else denied.names.add(acl.resourceName)
  }
  return allowed.some(({ patternType, resourceName }) => {
    if (patternType !== PatternType.PREFIXED) {
      if (resourceName === WILDCARD_RESOURCE) return true
      if (denied.names.has(resourceName)) return false
    }
    for (let length = 1; length <= resourceName.length; length++) {
      if (denied.prefixes.has(resourceName.slice(0, length))) return false
    }
    return true
  })
}
