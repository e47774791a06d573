import { type Acl, PatternType, WILDCARD_RESOURCE } from '../../metadata/acl-index.ts'
import type { SecurityImage } from '../../metadata/image.ts'

/** An ACL filter as it appears in requests (Kafka's `AclBindingFilter`). */
export interface AclFilter {
  readonly resourceTypeFilter: number
  /** null matches all names. */
  readonly resourceNameFilter: string | null
  readonly patternTypeFilter: number
  readonly principalFilter: string | null
  readonly hostFilter: string | null
  readonly operation: number
  readonly permissionType: number
}

/** The code of `ANY` in each of Kafka's ACL enums. */
const ANY = 1

export function findAcls({ acls, aclIndex }: SecurityImage, filter: AclFilter): Acl[] {
  const { principalFilter } = filter
  const candidates = principalFilter === null ? acls.values() : aclIndex.of(principalFilter)
  return [...candidates].filter((acl) => matches(filter, acl))
}

function matches(filter: AclFilter, acl: Acl): boolean {
  const { resourceTypeFilter, principalFilter, hostFilter, operation, permissionType } = filter
  return (
    (resourceTypeFilter === ANY || resourceTypeFilter === acl.resourceType) &&
    (principalFilter === null || principalFilter === acl.principal) &&
    (hostFilter === null || hostFilter === acl.host) &&
    (operation === ANY || operation === acl.operation) &&
    (permissionType === ANY || permissionType === acl.permissionType) &&
    matchesPattern(filter, acl)
  )
}

function matchesPattern(
  { resourceNameFilter: name, patternTypeFilter }: AclFilter,
  { resourceName, patternType }: Acl,
): boolean {
  // MATCH selects every pattern that applies to a resource with this name.
  if (patternTypeFilter === PatternType.MATCH && name !== null) {
    if (patternType === PatternType.PREFIXED) return name.startsWith(resourceName)
    return resourceName === name || resourceName === WILDCARD_RESOURCE
  }
  const { ANY, MATCH } = PatternType
  const isOfType = [ANY, MATCH, patternType].includes(patternTypeFilter)
  return isOfType && (name === null || name === resourceName)
}
