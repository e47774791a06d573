import type { RequestClient } from '../../../../client/node-client.ts'
import { javaDouble } from '../../../../metadata/config/java-text.ts'
import { requireNone } from '../../../../protocol/errors.ts'
import {
  bucketsOfCapacity,
  bucketsOfGrownMap,
  inHashOrder,
  javaHashCode,
} from '../../../../protocol/java/hash.ts'
import {
  AlterClientQuotasRequest,
  AlterClientQuotasResponse,
} from '../../../../protocol/schema/alter-client-quotas.ts'
import {
  DescribeClientQuotasRequest,
  DescribeClientQuotasResponse,
} from '../../../../protocol/schema/describe-client-quotas.ts'
import { isScram } from '../../../../security/sasl/scram/mechanism.ts'
import { ToolError } from '../options.ts'
import type { ToolCall } from '../tool.ts'
import type { ConfigChanges, Entity } from './entity.ts'
import { changeUser, describeUsers } from './scram-users.ts'

/** The protocol's name for each entity type that has quotas, in the order of the output. */
export const QUOTA_TYPES: ReadonlyMap<string, string> = new Map([
  ['users', 'user'],
  ['clients', 'client-id'],
  ['ips', 'ip'],
])
const CLIENT_QUOTAS = [
  'producer_byte_rate',
  'consumer_byte_rate',
  'request_percentage',
  'controller_mutation_rate',
]
const IP_QUOTAS = ['connection_creation_rate']
const MatchType = { EXACT: 0, DEFAULT: 1, ANY: 2 } as const
const VERSION = 1

type Quotas = NonNullable<DescribeClientQuotasResponse['entries']>[number]

/** Prints the quotas of users, clients or IPs, and the SCRAM credentials of users. */
export async function describeQuotas(call: ToolCall, entities: readonly Entity[]): Promise<void> {
  const found = await findQuotas(await call.client(), entities)
  for (const { entity, values } of inSizedMapOrder(found, entityHashCode)) {
    const names = [...QUOTA_TYPES.values()].flatMap((type) => {
      const name = entity.find(({ entityType }) => entityType === type)?.entityName
      const label = type === 'user' ? 'user-principal' : type
      return name === undefined ? [] : name === null ? `the default ${label}` : `${label} '${name}'`
    })
    const texts = inSizedMapOrder(values, ({ key }) => javaHashCode(key)).map(
      ({ key, value }) => `${key}=${javaDouble(value)}`,
    )
    call.print(`Quota configs for ${names.join(', ')} are ${texts.join(', ')}`)
  }
  const { type, name } = entities[0]!
  if (entities.length === 1 && type === 'users' && name !== '') await describeUsers(call, name)
}

/** Changes the quotas of an entity, or the SCRAM credentials of a user. @throws ToolError */
export async function alterQuotas(
  call: ToolCall,
  entities: readonly Entity[],
  changes: ConfigChanges,
): Promise<void> {
  const { added, removed } = changes
  const { type, name } = entities[0]!
  const keys = [...added.keys(), ...removed]
  if (entities.length === 1 && type === 'users' && keys.some(isScram)) {
    if (!name) throw new ToolError('SCRAM credentials cannot be set for the default user')
    return changeUser(call, name, changes)
  }
  const valid = type === 'ips' ? IP_QUOTAS : CLIENT_QUOTAS
  const unknown = keys.filter((key) => !valid.includes(key))
  if (unknown.length > 0) {
    throw new ToolError(
      `Unexpected config names for ${type}: ${unknown.join(', ')}. The quotas are ${valid.join(', ')}`,
    )
  }
  const client = await call.client()
  const [current] = removed.length === 0 ? [] : await findQuotas(client, entities)
  const absent = removed.filter((each) => !current?.values.some(({ key }) => key === each))
  if (absent.length > 0) throw new ToolError(`Invalid config(s): ${absent.join(',')}`)
  const ops = [
    ...[...added].map(([key, text]) => ({ key, value: quotaValue(key, text), remove: false })),
    ...removed.map((key) => ({ key, value: 0, remove: true })),
  ]
  const entity = entities.map((each) => {
    return { entityType: QUOTA_TYPES.get(each.type)!, entityName: each.name || null }
  })
  const request = { entries: [{ entity, ops }], validateOnly: false }
  const { entries } = await client.send(
    AlterClientQuotasRequest,
    AlterClientQuotasResponse,
    VERSION,
    request,
  )
  for (const { errorCode, errorMessage } of entries) requireNone(errorCode, errorMessage)
}

function quotaValue(key: string, text: string): number {
  if (/^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i.test(text.trim())) return Number(text)
  throw new ToolError(`Cannot parse quota configuration value for ${key}: ${text}`)
}

async function findQuotas(client: RequestClient, entities: readonly Entity[]): Promise<Quotas[]> {
  const components = entities.map(({ type, name }) => ({
    entityType: QUOTA_TYPES.get(type)!,
    matchType: name === undefined ? MatchType.ANY : name ? MatchType.EXACT : MatchType.DEFAULT,
    match: name || null,
  }))
  const { errorCode, errorMessage, entries } = await client.send(
    DescribeClientQuotasRequest,
    DescribeClientQuotasResponse,
    VERSION,
    { components, strict: true },
  )
  requireNone(errorCode, errorMessage)
  return entries ?? []
}

/** Sorts into the order of a Java `HashMap` whose initial capacity is the number of items. */
const inSizedMapOrder = <Item>(items: readonly Item[], hashOf: (item: Item) => number): Item[] =>
  inHashOrder(items, hashOf, bucketsOfGrownMap(items.length, bucketsOfCapacity(items.length)))

/** `ClientQuotaEntity.hashCode` */
const entityHashCode = ({ entity }: Quotas): number =>
  entity.reduce(
    (sum, each) =>
      (sum + (javaHashCode(each.entityType) ^ javaHashCode(each.entityName ?? ''))) | 0,
    31,
  )
