import type { RecordData } from './record.ts'

/** An access control entry in record form, with Kafka's numeric enum codes. */
export type Acl = RecordData<'AccessControlEntryRecord'>

/** The ACLs of one resource pattern, by principal. */
export type AclsByPrincipal = ReadonlyMap<string, readonly Acl[]>

/** Kafka's `PatternType`. ACLs use LITERAL or PREFIXED; filters can also use ANY or MATCH. */
export const PatternType = { ANY: 1, MATCH: 2, LITERAL: 3, PREFIXED: 4 } as const
/** The literal resource name that matches every resource. */
export const WILDCARD_RESOURCE = '*'
const NO_ACLS: ReadonlySet<Acl> = new Set()

/** The ACLs of one resource type. */
class ResourceAcls {
  readonly names = new Map<string, Map<string, Acl[]>>()
  readonly prefixes = new Map<string, Map<string, Acl[]>>()
  /** The number of prefixes of each length, longest first. */
  #lengths: [length: number, count: number][] = []

  /** Returns the ACLs of every pattern that matches `name`, most specific first. */
  covering(name: string): AclsByPrincipal[] {
    const found: AclsByPrincipal[] = []
    const own = this.names.get(name)
    if (own) found.push(own)
    for (const [length] of this.#lengths) {
      if (length > name.length) continue
      const prefix = this.prefixes.get(name.slice(0, length))
      if (prefix) found.push(prefix)
    }
    // For a name that starts with `*`, Apache Kafka treats wildcard ACLs as a partial match and skips them.
    const all = name.startsWith(WILDCARD_RESOURCE) ? undefined : this.names.get(WILDCARD_RESOURCE)
    if (all) found.push(all)
    return found
  }

  patterns({ patternType }: Pick<Acl, 'patternType'>): Map<string, Map<string, Acl[]>> {
    return patternType === PatternType.PREFIXED ? this.prefixes : this.names
  }

  countPrefix({ length }: string, change: 1 | -1): void {
    const known = this.#lengths.find((each) => each[0] === length)
    if (known) known[1] += change
    else this.#lengths.push([length, change])
    this.#lengths = this.#lengths.filter(([, count]) => count > 0).sort((a, b) => b[0] - a[0])
  }
}

/** Looks up ACLs by resource or by principal without a full scan. */
export class AclIndex {
  readonly #types = new Map<number, ResourceAcls>()
  readonly #principals = new Map<string, Set<Acl>>()

  /** Returns the ACLs of every pattern that matches the resource, most specific first. */
  covering(resourceType: number, name: string): readonly AclsByPrincipal[] {
    return this.#types.get(resourceType)?.covering(name) ?? []
  }

  /** Returns the ACLs of a principal such as `User:alice`. */
  of(principal: string): ReadonlySet<Acl> {
    return this.#principals.get(principal) ?? NO_ACLS
  }

  /** Returns whether an equal ACL exists, ignoring ids. */
  has(acl: Omit<Acl, 'id'>): boolean {
    const patterns = this.#types.get(acl.resourceType)?.patterns(acl)
    const acls = patterns?.get(acl.resourceName)?.get(acl.principal) ?? []
    return acls.some(
      ({ host, operation, permissionType }) =>
        host === acl.host && operation === acl.operation && permissionType === acl.permissionType,
    )
  }

  add(acl: Acl): void {
    const { resourceType, resourceName, patternType, principal } = acl
    const ofType = this.#types.getOrInsertComputed(resourceType, () => new ResourceAcls())
    const patterns = ofType.patterns(acl)
    if (patternType === PatternType.PREFIXED && !patterns.has(resourceName))
      ofType.countPrefix(resourceName, 1)
    const byPrincipal = patterns.getOrInsertComputed(resourceName, () => new Map())
    byPrincipal.getOrInsert(principal, []).push(acl)
    this.#principals.getOrInsertComputed(principal, () => new Set()).add(acl)
  }

  /** @param acl the same object that was passed to `add` */
  remove(acl: Acl): void {
    const { resourceType, resourceName, patternType, principal } = acl
    const ofType = this.#types.get(resourceType)!
    const patterns = ofType.patterns(acl)
    const byPrincipal = patterns.get(resourceName)!
    const acls = byPrincipal.get(principal)!
    acls.splice(acls.indexOf(acl), 1)
    if (acls.length === 0) byPrincipal.delete(principal)
    if (byPrincipal.size === 0) {
      patterns.delete(resourceName)
      if (patternType === PatternType.PREFIXED) ofType.countPrefix(resourceName, -1)
    }
    const ofPrincipal = this.#principals.get(principal)!
    ofPrincipal.delete(acl)
    if (ofPrincipal.size === 0) this.#principals.delete(principal)
  }
}
