import { type Random, seededRandom } from '../../../src/env/random.ts'
import type { Acl } from '../../../src/metadata/acl-index.ts'
import { AclOperation, ResourceType } from '../../../src/security/authorizer.ts'

/** An authorization query. A null `name` means any resource of the type. */
export interface Query {
  readonly principal: string
  readonly clientAddress: string
  readonly operation: AclOperation
  readonly type: ResourceType
  readonly name: string | null
}

/** ACLs and the queries to run against them. */
export interface QuerySet {
  readonly settings: Readonly<Record<string, string>>
  readonly acls: readonly Acl[]
  readonly queries: readonly Query[]
}

const MAX_RULES = 40
const QUERIES = 100
const ANY_OPERATION = 2
const OPERATIONS = Object.values(AclOperation)
const TYPES = Object.values(ResourceType)
const USERS = ['User:alice', 'User:bob', 'User:Alice', 'User:a:b', 'User:', 'Group:alice']
/**
 * Many names share a prefix. None starts with a character below `*`, because Apache Kafka 4.3.1 loops forever
 * when it compares two such names.
 */
const NAMES = [
  'a',
  'ab',
  'abc',
  'abcd',
  'abd',
  'b',
  'ba',
  'a.b',
  'a-b',
  'é',
  'éa',
  '𝄞',
  '𝄞a',
  'Ａ',
  '*',
  '*a',
]
const ADDRESSES = ['127.0.0.1', '10.0.0.1', '::1', 'fd00::12:0:1']
const HOSTS = [
  '127.0.0.1',
  '10.0.0.1',
  '::1',
  '0:0:0:0:0:0:0:1',
  'fd00:0:0:0:0:12:0:1',
  'localhost',
]

/** Generates query sets from a seed. */
export function querySets(seed: number, count: number): QuerySet[] {
  const random = seededRandom(seed)
  return Array.from({ length: count }, () => querySet(random))
}

function querySet(random: Random): QuerySet {
  const oneOf = <T>(list: readonly T[]): T => list[random.int(list.length)]!
  const times = <T>(count: number, make: (index: number) => T): T[] =>
    Array.from({ length: count }, (_, index) => make(index))
  // Using few types and operations makes queries match ACLs.
  const types = times(2, () => oneOf(TYPES))
  const operations = times(4, () => oneOf(OPERATIONS))
  const acl = (index: number): Acl => ({
    id: String(index),
    resourceType: oneOf(types),
    resourceName: random.int(8) === 0 ? '*' : oneOf(NAMES),
    patternType: 3 + random.int(2),
    principal: random.int(3) === 0 ? 'User:*' : oneOf(USERS),
    host: random.int(3) === 0 ? oneOf(HOSTS) : '*',
    operation: random.int(4) === 0 ? ANY_OPERATION : oneOf(operations),
    permissionType: random.int(4) === 0 ? 2 : 3,
  })
  const rules = times(random.int(MAX_RULES), acl)
  const keyOf = ({ id: _, ...rest }: Acl): string => JSON.stringify(rest)
  return {
    settings: {
      'super.users': oneOf(['', 'User:a:b', ' User:bob ; ;Group:alice']),
      'allow.everyone.if.no.acl.found': oneOf(['', 'true', ' TRUE ', 'false', 'yes']),
    },
    // The metadata log has no duplicate ACLs.
    acls: [...new Map(rules.map((each) => [keyOf(each), each])).values()],
    queries: times(QUERIES, () => ({
      principal: oneOf(USERS),
      clientAddress: oneOf(ADDRESSES),
      operation: oneOf(operations),
      type: oneOf(types),
      name: random.int(5) === 0 ? null : oneOf(NAMES),
    })),
  }
}
