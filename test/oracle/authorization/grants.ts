import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { Session } from '../../support/requests/session.ts'

/** The resource types with their wire codes and the operations that ACLs can allow on them. */
const GRANTABLE = {
  topic: {
    code: 2,
    operations: [
      'read',
      'write',
      'create',
      'delete',
      'alter',
      'describe',
      'describeConfigs',
      'alterConfigs',
    ],
  },
  group: { code: 3, operations: ['read', 'delete', 'describe', 'describeConfigs', 'alterConfigs'] },
  cluster: {
    code: 4,
    operations: [
      'create',
      'delete',
      'alter',
      'describe',
      'clusterAction',
      'describeConfigs',
      'alterConfigs',
      'idempotentWrite',
    ],
  },
  transaction: { code: 5, operations: ['write', 'describe', 'twoPhaseCommit'] },
  token: { code: 6, operations: ['describe'] },
  user: { code: 7, operations: ['createTokens', 'describeTokens'] },
} as const

const OPERATIONS = {
  read: 3,
  write: 4,
  create: 5,
  delete: 6,
  alter: 7,
  describe: 8,
  clusterAction: 9,
  describeConfigs: 10,
  alterConfigs: 11,
  idempotentWrite: 12,
  createTokens: 13,
  describeTokens: 14,
  twoPhaseCommit: 15,
} as const

type ResourceName = keyof typeof GRANTABLE

/** One ACL. For example, `topic_read` allows reading every topic whose name starts with `mine`. */
export type Grant = {
  [R in ResourceName]: `${R}_${(typeof GRANTABLE)[R]['operations'][number]}`
}[ResourceName]

/** Every possible ACL. */
export const GRANTS = Object.entries(GRANTABLE).flatMap(([resource, { operations }]) =>
  operations.map((operation) => `${resource}_${operation}` as Grant),
)

/** The user without ACLs. */
export const USER_WITHOUT_ACLS = 'no-acl'

/** Returns the name of the user who has exactly these ACLs. */
export const userWith = (...grants: readonly Grant[]): string =>
  grants.join('_and_') || USER_WITHOUT_ACLS

const PREFIXED = 4
const LITERAL = 3
const ALLOW = 3

/** Creates the ACLs encoded in these user names, and waits until the broker has them. */
export async function grant(t: Session, users: readonly string[]): Promise<void> {
  const creations = users
    .filter((user) => user !== USER_WITHOUT_ACLS)
    .flatMap((user) => user.split('_and_').map((each) => creation(user, each)))
  const { results } = await t.requestUnrecorded(ApiKey.CreateAcls, 3, { creations })
  for (const { errorCode, errorMessage } of results) {
    if (errorCode !== 0) throw new Error(`ACL refused: ${errorCode} ${errorMessage}`)
  }
  await awaitAcls(t, creations.length)
}

/** The pattern type and resource name of the ACLs that do not use the prefix `mine`. */
const PATTERNS: Partial<Record<ResourceName, readonly [number, string]>> = {
  cluster: [LITERAL, 'kafka-cluster'],
  token: [LITERAL, '*'],
  user: [PREFIXED, 'User:mine'],
}

/** Returns the CreateAcls entry for a user and a grant. */
export function creation(user: string, name: string): object {
  const [resource, operation] = name.split('_') as [ResourceName, keyof typeof OPERATIONS]
  const [resourcePatternType, resourceName] = PATTERNS[resource] ?? [PREFIXED, 'mine']
  return {
    resourceType: GRANTABLE[resource].code,
    resourceName,
    resourcePatternType,
    principal: `User:${user}`,
    host: '*',
    operation: OPERATIONS[operation],
    permissionType: ALLOW,
  }
}

const EVERY_ACL = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
}

/** Waits until the broker has `count` ACLs. */
export async function awaitAcls(t: Session, count: number): Promise<void> {
  const countAcls = ({ resources }: { resources?: { acls: unknown[] }[] }) =>
    resources?.reduce((sum, { acls }) => sum + acls.length, 0)
  await t.requestUnrecorded(ApiKey.DescribeAcls, 3, EVERY_ACL, {
    until: (body) => countAcls(body) === count,
  })
}
