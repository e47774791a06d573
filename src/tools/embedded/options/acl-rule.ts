import { SUPPORTED_OPERATIONS } from '../../../broker/authorized-operations.ts'
import { AclOperation, CLUSTER_NAME, ResourceType } from '../../../security/authorizer.ts'

/** Operation names and their Kafka equivalents. A rule can use either. */
export const OPERATIONS = {
  all: 'ALL',
  read: 'READ',
  write: 'WRITE',
  create: 'CREATE',
  delete: 'DELETE',
  alter: 'ALTER',
  describe: 'DESCRIBE',
  clusterAction: 'CLUSTER_ACTION',
  describeConfigs: 'DESCRIBE_CONFIGS',
  alterConfigs: 'ALTER_CONFIGS',
  idempotentWrite: 'IDEMPOTENT_WRITE',
  createTokens: 'CREATE_TOKENS',
  describeTokens: 'DESCRIBE_TOKENS',
  twoPhaseCommit: 'TWO_PHASE_COMMIT',
} as const
type KafkaOperation = (typeof OPERATIONS)[keyof typeof OPERATIONS]
export type AclOperationName =
  keyof typeof OPERATIONS | Capitalize<keyof typeof OPERATIONS> | KafkaOperation

/** Operations by each spelling, including that of `kafka-acls` and Strimzi, such as `DescribeConfigs`. */
export const OPERATION_SPELLINGS: ReadonlyMap<string, KafkaOperation> = new Map(
  Object.entries(OPERATIONS).flatMap(([name, operation]) =>
    [name, name[0]!.toUpperCase() + name.slice(1), operation].map(
      (each) => [each, operation] as const,
    ),
  ),
)

/** Resource names and their Kafka resource types. */
const RESOURCES = {
  topic: 'TOPIC',
  group: 'GROUP',
  transactionalId: 'TRANSACTIONAL_ID',
  cluster: 'CLUSTER',
} as const
type Resource = keyof typeof RESOURCES
const RESOURCE_NAMES = Object.keys(RESOURCES) as Resource[]

/** A resource name, `*` for all resources, or a name prefix. */
export type AclPattern = string | { readonly prefix: string }

/**
 * A shorthand for ACLs: `{ user: 'alice', allow: 'read', topic: 'orders' }`. It applies to each resource that
 * it names, or to all resources if it names none.
 */
export interface AclRule {
  /** A user name, or `*` for all users. */
  readonly user: string
  readonly allow?: AclOperationName | readonly AclOperationName[]
  /** Denied operations. A denial takes precedence over any `allow`. */
  readonly deny?: AclOperationName | readonly AclOperationName[]
  readonly topic?: AclPattern
  readonly group?: AclPattern
  readonly transactionalId?: AclPattern
  readonly cluster?: true
  /** The client's IP address (default: any). */
  readonly host?: string
}

/** An ACL in Apache Kafka's form. */
export interface AclBinding {
  /** For example, `User:alice`. */
  readonly principal: string
  readonly host: string
  readonly operation: KafkaOperation
  readonly permissionType: 'ALLOW' | 'DENY'
  readonly resourceType: (typeof RESOURCES)[Resource] | 'DELEGATION_TOKEN' | 'USER'
  readonly resourceName: string
  readonly patternType: 'LITERAL' | 'PREFIXED'
}

/** Selects ACLs by their fields. Omitted fields match any value. */
export type AclFilter = Partial<AclRule> | Partial<AclBinding>

const BINDING: Readonly<Record<keyof AclBinding, true>> = {
  principal: true,
  host: true,
  operation: true,
  permissionType: true,
  resourceType: true,
  resourceName: true,
  patternType: true,
}
const RULE: Readonly<Record<keyof AclRule, true>> = {
  user: true,
  allow: true,
  deny: true,
  topic: true,
  group: true,
  transactionalId: true,
  cluster: true,
  host: true,
}
const ANY = '*'
const USER = 'User:'

/** Expands a rule into ACL bindings. @throws TypeError if the rule is invalid */
export function bindingsOf(rule: AclRule | AclBinding): readonly AclBinding[] {
  if (isBinding(rule)) return [rule as AclBinding]
  const { user, host = ANY } = rule as AclRule
  const resources = resourcesIn(rule)
  const decisions = decisionsIn(rule)
  if (typeof user !== 'string' || user === '') throw wrong(rule, 'user is required')
  if (decisions.length === 0) throw wrong(rule, 'allow or deny is required')
  const about = resources.length > 0 ? resources : RESOURCE_NAMES
  return decisions.flatMap((decision) => {
    const { operation } = decision
    const fitting = about.filter((name) => isSupported(operation, name))
    if (fitting.length === 0) {
      throw wrong(rule, `${operation} is not a valid operation on a ${about.join(' or ')}`)
    }
    return fitting.map((name) => ({
      principal: principalOf(rule, user),
      host,
      ...decision,
      ...resourceOf(rule, name),
    }))
  })
}

function isSupported(operation: KafkaOperation, name: Resource): boolean {
  if (operation === 'ALL') return true
  const supported: readonly number[] = SUPPORTED_OPERATIONS[ResourceType[RESOURCES[name]]]
  return supported.includes(AclOperation[operation])
}

/** Expands a filter into binding filters, of which an ACL must match one. @throws TypeError */
export function filtersOf(filter: AclFilter): readonly Partial<AclBinding>[] {
  if (isBinding(filter)) return [filter as Partial<AclBinding>]
  const { user, host } = filter as Partial<AclRule>
  const common = { ...(user && { principal: principalOf(filter, user) }), ...(host && { host }) }
  const about = resourcesIn(filter).map((name) => resourceOf(filter, name))
  const decisions = decisionsIn(filter)
  return orAny(about).flatMap((resource) =>
    orAny(decisions).map((decision) => ({ ...common, ...resource, ...decision })),
  )
}

const orAny = <T>(items: readonly T[]): readonly Partial<T>[] => (items.length > 0 ? items : [{}])

/** Distinguishes a binding from a rule. @throws TypeError if it is neither */
function isBinding(rule: AclFilter): boolean {
  const names = Object.keys(rule)
  if (names.every((name) => Object.hasOwn(RULE, name))) return false
  if (names.every((name) => Object.hasOwn(BINDING, name))) return true
  const unknown = names.find((name) => !Object.hasOwn({ ...BINDING, ...RULE }, name))
  const why =
    unknown === undefined ? 'rule and binding fields cannot be mixed' : `unknown field ${unknown}`
  throw wrong(rule, `${why}. Valid fields: ${Object.keys(RULE).join(', ')}`)
}

function principalOf(rule: AclFilter, user: string): string {
  if (!user.startsWith(USER)) return USER + user
  throw wrong(rule, `user must not have the User: prefix; use ${user.slice(USER.length)}`)
}

const resourcesIn = (rule: Partial<AclRule>): readonly Resource[] =>
  RESOURCE_NAMES.filter((name) => rule[name] !== undefined)

function decisionsIn(
  rule: Partial<AclRule>,
): readonly Pick<AclBinding, 'operation' | 'permissionType'>[] {
  const allowed = operationsOf(rule, rule.allow)
  const denied = operationsOf(rule, rule.deny)
  return [
    ...allowed.map((operation) => ({ operation, permissionType: 'ALLOW' as const })),
    ...denied.map((operation) => ({ operation, permissionType: 'DENY' as const })),
  ]
}

function operationsOf(rule: AclFilter, names: AclRule['allow'] = []): readonly KafkaOperation[] {
  return [names].flat().map((name) => {
    const found = OPERATION_SPELLINGS.get(name)
    if (found !== undefined) return found
    throw wrong(
      rule,
      `unknown operation ${name}. Valid operations: ${Object.keys(OPERATIONS).join(', ')}`,
    )
  })
}

function resourceOf(
  rule: Partial<AclRule>,
  name: Resource,
): Pick<AclBinding, 'resourceType' | 'resourceName' | 'patternType'> {
  const resourceType = RESOURCES[name]
  const pattern = name === 'cluster' ? CLUSTER_NAME : (rule[name] ?? ANY)
  // A trailing `*` is valid in a group id, but not in a topic name.
  if (name === 'topic' && typeof pattern === 'string' && /.\*$/.test(pattern)) {
    const prefix = pattern.slice(0, -1)
    throw wrong(rule, `to match all topics that start with ${prefix}, use { prefix: '${prefix}' }`)
  }
  return typeof pattern === 'string'
    ? { resourceType, resourceName: pattern, patternType: 'LITERAL' }
    : { resourceType, resourceName: pattern.prefix, patternType: 'PREFIXED' }
}

const wrong = (rule: object, why: string): TypeError =>
  new TypeError(`Invalid ACL ${JSON.stringify(rule)}: ${why}`)
