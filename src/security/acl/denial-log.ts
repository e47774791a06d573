import { LogRateLimiter } from '../../env/log-rate-limiter.ts'
import type { Logger } from '../../env/logger.ts'
import type { Clock } from '../../env/time/clock.ts'
import type { Acl } from '../../metadata/acl-index.ts'
import { apiName } from '../../protocol/api-keys.ts'
import type { AclOperation, ResourceType, Subject } from '../authorizer.ts'
import { printable } from '../printable.ts'
import { aclName } from './acl-codes.ts'
import { javaAddress } from './java-address.ts'

/** Clients retry denied requests, so an identical denial is logged only once per period. */
export const PERIOD_MS = 10_000
/** Maximum number of distinct denials logged per period. */
export const MAX_DENIALS = 100

/** A denied operation. */
export interface Denial {
  readonly subject: Subject
  readonly operation: AclOperation
  readonly type: ResourceType
  readonly resourceName: string
  /** The matching DENY ACL; undefined if the operation was denied because no ACL allows it. */
  readonly acl: Acl | undefined
}

/** Logs denials in the format of Apache Kafka's `kafka.authorizer.logger`. */
export class DenialLog {
  readonly #denials: LogRateLimiter
  private readonly logger: Logger

  constructor(logger: Logger, clock: Clock) {
    this.logger = logger
    this.#denials = new LogRateLimiter(clock, { periodMs: PERIOD_MS, maxMessages: MAX_DENIALS })
  }

  add(denial: Denial): void {
    this.#log('info', () => textOf(denial))
  }

  /** Logs a request from a non-super user that arrived before the ACLs were loaded. */
  addNotReady({ principal, clientAddress }: Subject): void {
    this.#log(
      'warn',
      () =>
        `Denied ${printable(principal)} at ${clientAddress} because the ACLs are not loaded yet. ` +
        'Controllers must be listed in super.users',
    )
  }

  #log(level: 'info' | 'warn', format: () => string): void {
    const entry = this.#denials.next(format)
    if (entry === undefined) return
    this.logger[level](entry.suppressed === 0 ? {} : { moreDenials: entry.suppressed }, entry.text)
  }
}

function textOf({ subject, operation, type, resourceName, acl }: Denial): string {
  const { principal, clientAddress, apiKey } = subject
  const request = apiKey === undefined ? '' : ` for request = ${apiName(apiKey)}`
  const resource = `${titleOf(type)}:LITERAL:${printable(resourceName)}`
  return (
    `Principal = ${printable(principal)} is Denied operation = ${aclName('operation', operation)} ` +
    `from host = ${javaAddress(clientAddress)} on resource = ${resource}${request} ` +
    `based on rule ${acl === undefined ? 'DefaultDeny' : ruleText(acl)}`
  )
}

/** Formats a resource type like Kafka's `SecurityUtils`, as in `TransactionalId`. */
const titleOf = (type: ResourceType): string =>
  aclName('resourceType', type)
    .split('_')
    .map((word) => word.charAt(0) + word.slice(1).toLowerCase())
    .join('')

function ruleText(acl: Acl): string {
  const fields = {
    resourceType: aclName('resourceType', acl.resourceType),
    resourceName: printable(acl.resourceName),
    patternType: aclName('patternType', acl.patternType),
    principal: printable(acl.principal),
    host: printable(acl.host),
    operation: aclName('operation', acl.operation),
    permissionType: aclName('permissionType', acl.permissionType),
  }
  const texts = Object.entries(fields).map(([name, value]) => `${name}=${value}`)
  return `MatchingAcl(acl=StandardAcl[${texts.join(', ')}])`
}
