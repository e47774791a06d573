// Describes the authorizer's denial of a failed request, and the ACLs that would allow it.

import { aclName } from '../../../security/acl/acl-codes.js'
import type { AclGrant } from '../../../security/acl/acl-text.js'
import { leastAcls } from '../../../security/acl/least-acls.js'
import { AclOperation, type Permission, ResourceType } from '../../../security/authorizer.js'
import type { Failure } from '../../history/failures.js'

const { READ, WRITE, DESCRIBE } = AclOperation

/** Names a resource, as in `transactional id shop`. */
export const deniedResource = ({ type, resourceName }: Permission): string =>
  type === ResourceType.CLUSTER
    ? 'the cluster'
    : `${aclName('resourceType', type).toLowerCase().replace('_', ' ')} ${resourceName}`

/** Returns the alternative ACLs, or nothing if the authorizer has not caused the failure. */
export function missingAcls(failure: Failure): readonly AclGrant[] {
  const { denial, principal } = failure
  if (denial === undefined || principal === undefined) return []
  return intendedOperations(failure, denial).flatMap((operation) =>
    leastAcls([{ ...denial, operation }]).map(({ type, name, isPrefix }) => ({
      principal,
      operations: [aclName('operation', operation)],
      resourceType: aclName('resourceType', type),
      resourceName: name,
      patternType: isPrefix ? ('PREFIXED' as const) : ('LITERAL' as const),
    })),
  )
}

/** Consumers and producers first fail at a lookup. The operation that they need next includes DESCRIBE. */
function intendedOperations(
  { api }: Failure,
  { operation, type }: Permission,
): readonly AclOperation[] {
  if (operation !== DESCRIBE) return [operation]
  if (api === 'Metadata') return [READ, WRITE]
  if (api === 'FindCoordinator') return [type === ResourceType.GROUP ? READ : WRITE]
  return [operation]
}
