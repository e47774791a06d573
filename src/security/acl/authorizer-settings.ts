import type { BrokerConfig } from '../../metadata/config/broker-config.ts'
import { ConfigException } from '../../metadata/config/config-exception.ts'

export const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'
/** ZooKeeper-based authorizers, which Apache Kafka 4.0 removed. */
export const ZOOKEEPER_AUTHORIZERS: readonly string[] = [
  'kafka.security.authorizer.AclAuthorizer',
  'kafka.security.auth.SimpleAclAuthorizer',
]

export interface AuthorizerSettings {
  /** Principals, such as `User:admin`, that bypass all ACLs. */
  readonly superUsers: ReadonlySet<string>
  /** `allow.everyone.if.no.acl.found` */
  readonly allowsWithoutAcls: boolean
}

/**
 * @returns undefined if no authorizer is configured
 * @throws ConfigException for an authorizer other than `StandardAuthorizer`, or a malformed super user
 */
export function authorizerSettings(config: BrokerConfig): AuthorizerSettings | undefined {
  const name = config.get('authorizer.class.name').trim()
  if (name === '') return undefined
  if (name !== STANDARD_AUTHORIZER) throw new ConfigException(unsupportedMessage(name))
  const superUsers = (config.originals.get('super.users') ?? '')
    .split(';')
    .map((user) => user.trim())
    .filter((user) => user !== '')
  const wrong = superUsers.find((user) => !user.includes(':'))
  if (wrong !== undefined) {
    throw new ConfigException(
      `super.users: expected a string in format principalType:principalName but got ${wrong}`,
    )
  }
  const byDefault = config.originals.get('allow.everyone.if.no.acl.found') ?? ''
  return {
    superUsers: new Set(superUsers),
    allowsWithoutAcls: byDefault.trim().toLowerCase() === 'true',
  }
}

function unsupportedMessage(name: string): string {
  const reason = ZOOKEEPER_AUTHORIZERS.includes(name)
    ? 'it requires ZooKeeper and was removed in Apache Kafka 4.0'
    : 'samsa cannot load Java classes'
  return `Unsupported authorizer.class.name ${name}: ${reason}. Use ${STANDARD_AUTHORIZER}`
}
