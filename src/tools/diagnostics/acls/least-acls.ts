// Reduces the permissions that one principal has used to the fewest ACLs that allow them.

import { WILDCARD_RESOURCE } from '../../../metadata/acl-index.ts'
import { isTopicName } from '../../../metadata/topic-name.ts'
import { IMPLIED_BY } from '../../../security/acl/standard-authorizer.ts'
import { AclOperation, type Permission, ResourceType } from '../../../security/authorizer.ts'
import { type NamePrefix, type PrefixReason, variableNames } from './variable-names.ts'

/** With `isPrefix`, it concerns all resources whose names start with the given one. */
type NeededPermission = Permission & { readonly isPrefix?: boolean }

/** The operations to allow on one name or prefix. */
export interface LeastAcl<P extends Permission> {
  readonly type: ResourceType
  readonly name: string
  readonly isPrefix: boolean
  /** Set for a variable name. Without `isPrefix`, that name has no fixed start. */
  readonly reason: PrefixReason | undefined
  readonly operations: readonly AclOperation[]
  /** The permissions for which it was created. */
  readonly permissions: readonly P[]
}

/** Returns the ACLs, sorted by resource type and name. None of their operations can be removed. */
export function leastAcls<P extends NeededPermission>(used: readonly P[]): readonly LeastAcl<P>[] {
  const { IDEMPOTENT_WRITE, WRITE } = AclOperation
  const valid = used.filter(hasValidName)
  // WRITE on any topic allows an idempotent producer (KIP-679).
  const writes = valid.some(
    ({ type, operation }) => type === ResourceType.TOPIC && operation === WRITE,
  )
  const needed = valid.filter(({ operation }) => !writes || operation !== IDEMPOTENT_WRITE)
  const byType = Map.groupBy(needed, ({ type }) => type)
  const groupIds = namesOf(byType.get(ResourceType.GROUP) ?? [])
  return [...byType]
    .sort(([a], [b]) => a - b)
    .flatMap(([type, own]) =>
      withoutImplied(patternsOf(own, variableNames(type, namesOf(own), groupIds))),
    )
}

/** A request with another name fails with or without an ACL, or no ACL can name it. */
const hasValidName = ({ type, resourceName, isPrefix }: NeededPermission): boolean =>
  type === ResourceType.TOPIC
    ? isTopicName(isPrefix ? `${resourceName}x` : resourceName)
    : resourceName !== ''

const namesOf = (permissions: readonly Permission[]): readonly string[] => [
  ...new Set(permissions.map(({ resourceName }) => resourceName)),
]

function patternsOf<P extends NeededPermission>(
  permissions: readonly P[],
  variables: ReadonlyMap<string, NamePrefix>,
): readonly LeastAcl<P>[] {
  const patternOf = ({ resourceName, isPrefix: isGiven }: NeededPermission) => {
    if (isGiven) return { name: resourceName, isPrefix: true, reason: undefined }
    const { prefix, reason } = variables.get(resourceName) ?? {}
    // As a literal, this name would allow all resources.
    const isPrefix = Boolean(prefix) || resourceName === WILDCARD_RESOURCE
    return { name: prefix || resourceName, isPrefix, reason }
  }
  const byPattern = Map.groupBy(permissions, (each) => {
    const { name, isPrefix } = patternOf(each)
    return `${name}\0${isPrefix}`
  })
  return [...byPattern.keys()].sort().map((key) => {
    const own = byPattern.get(key)!
    const operations = [...new Set(own.map(({ operation }) => operation))].sort((a, b) => a - b)
    return { type: own[0]!.type, ...patternOf(own[0]!), operations, permissions: own }
  })
}

/** Removes each operation that another operation or a prefix allows. */
function withoutImplied<P extends Permission>(
  acls: readonly LeastAcl<P>[],
): readonly LeastAcl<P>[] {
  const prefixes = acls.filter(({ isPrefix }) => isPrefix)
  return acls.flatMap((acl) => {
    const broader = prefixes
      .filter((other) => other !== acl && acl.name.startsWith(other.name))
      .flatMap(({ operations }) => operations)
    const allowed: readonly number[] = [...acl.operations, ...broader]
    const operations = acl.operations.filter(
      (operation) =>
        !broader.includes(operation) &&
        !IMPLIED_BY[operation]?.some((implying) => allowed.includes(implying)),
    )
    return operations.length === 0 ? [] : { ...acl, operations }
  })
}
