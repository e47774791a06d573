// Describes the authorizer's denial of a failed request, and the ACLs that would allow it.

import { aclName } from '../../../../security/acl/acl-codes.ts'
import { AclOperation, type Permission, ResourceType } from '../../../../security/authorizer.ts'
import { leastAcls } from '../../acls/least-acls.ts'
import type { Failure } from '../../history/failures.ts'
import type { MissingAcl } from '../rules/remedies/remedy.ts'

const { READ, WRITE, DESCRIBE } = AclOperation

/** Names a resource, as in `transactional id shop`. */
export const deniedResource = ({ type, resourceName }: Permission): string =>
  type === ResourceType.CLUSTER
    ? 'the cluster'
    : `${aclName('resourceType', type).toLowerCase().replace('_', ' ')} ${resourceName}`

/** Returns the alternative ACLs, or nothing if the authorizer has not caused the failure. */
export function missingAcls(failure: Failure): readonly MissingAcl[] {
  const { denial, principal } = failure
  if (denial === undefined || principal === undefined) return []
  return intendedOperations(failure, denial).flatMap((operation) =>
    aclsFor(principal, { ...denial, operation }),
  )
}

export const aclsFor = (principal: string, permission: Permission): readonly MissingAcl[] =>
  leastAcls([permission]).map(({ type, name, isPrefix, reason }) => ({
    principal,
    operations: [aclName('operation', permission.operation)],
    resourceType: aclName('resourceType', type),
    resourceName: name,
    patternType: isPrefix ? 'PREFIXED' : 'LITERAL',
    isRandom: reason === 'random' && !isPrefix,
  }))

/** Consumers and producers first fail at a lookup. The operation that they need next includes DESCRIBE. */
function intendedOperations(
  { api, connection }: Failure,
  { operation, type }: Permission,
): readonly AclOperation[] {
  if (operation !== DESCRIBE) return [operation]
  if (api === 'Metadata') return connection.lookups.groups.size > 0 ? [READ] : [READ, WRITE]
  if (api?.endsWith('GroupHeartbeat') && type === ResourceType.TOPIC) return [READ]
  if (api === 'FindCoordinator') return [type === ResourceType.GROUP ? READ : WRITE]
  return [operation]
}
