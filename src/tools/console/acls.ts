import type { RequestClient } from '../../client/node-client.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { aclCode, aclName } from '../../security/acl/acl-codes.ts'
import { type AclFilter, findAcls } from '../admin/access.ts'
import { type Route, route } from '../http/route.ts'
import { text } from '../http/schema.ts'
import { type AclRow, searchAcls } from './acl-search.ts'
import type { ConsoleContext } from './context.ts'

export interface AclList {
  /** Whether the broker has an authorizer. */
  readonly isEnabled: boolean
  /** Number of ACLs that match the search. {@link acls} may be truncated. */
  readonly total: number
  readonly acls: readonly AclRow[]
}

const MAX_ACLS = 1000

const EVERY_ACL: AclFilter = {
  resourceTypeFilter: aclCode('resourceType', 'ANY'),
  resourceNameFilter: null,
  patternTypeFilter: aclCode('patternType', 'ANY'),
  principalFilter: null,
  hostFilter: null,
  operation: aclCode('operation', 'ANY'),
  permissionType: aclCode('permissionType', 'ANY'),
}

export const aclRoutes = (): readonly Route<ConsoleContext>[] => [
  route({
    method: 'GET',
    path: '/acls',
    query: { search: text() },
    handle: ({ context, query }) => listAcls(context.brokers().client, query.search ?? ''),
  }),
]

/** Lists the ACLs that apply to a search, sorted by principal and resource. @throws KafkaError */
async function listAcls(client: RequestClient, search: string): Promise<AclList> {
  try {
    const resources = await findAcls(client, EVERY_ACL)
    const acls = resources.flatMap((resource) =>
      resource.acls.map((acl) => ({
        principal: acl.principal,
        permission: aclName('permissionType', acl.permissionType),
        operation: aclName('operation', acl.operation),
        resourceType: aclName('resourceType', resource.resourceType),
        patternType: aclName('patternType', resource.patternType),
        resourceName: resource.resourceName,
        host: acl.host,
      })),
    )
    const found = searchAcls(acls, search).sort(byPrincipalAndResource)
    return { isEnabled: true, total: found.length, acls: found.slice(0, MAX_ACLS) }
  } catch (error) {
    if (!(error instanceof KafkaError) || error.code !== ErrorCode.SECURITY_DISABLED) throw error
    return { isEnabled: false, total: 0, acls: [] }
  }
}

const SORT_FIELDS = ['principal', 'resourceType', 'resourceName', 'operation'] as const

function byPrincipalAndResource(a: AclRow, b: AclRow): number {
  const field = SORT_FIELDS.find((each) => a[each] !== b[each])
  return field === undefined ? 0 : a[field] < b[field] ? -1 : 1
}
