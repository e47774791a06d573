import type { AclBinding, AclRule } from './acl-rule.ts'

/** Selects the clients whose ACLs are listed. */
export interface NeededAclsQuery {
  /** Selects one user. Clients without a login are `ANONYMOUS`. */
  readonly user?: string | undefined
  /** Selects the clients without a login whose client id starts with this text. */
  readonly client?: string | undefined
  /** Grants the ACLs of all selected clients to this user. */
  readonly as?: string | undefined
}

/** The operations that a principal needs on one name or prefix. */
export interface NeededResource {
  /** For example, `User:alice`. */
  readonly principal: string
  readonly operations: readonly AclBinding['operation'][]
  readonly resourceType: AclBinding['resourceType']
  readonly resourceName: string
  readonly patternType: AclBinding['patternType']
  /** For a prefix, one of the names that the run used, or the pattern of a subscription. */
  readonly example: string | null
  /** The ids of the clients without a login that used it. */
  readonly clientIds: readonly string[]
  /** Whether only samsa's schema registry requires it. */
  readonly isForRegistry: boolean
}

/** The fewest ACLs that allow what clients have done since the broker started. */
export interface NeededAcls {
  /** A value for the option `acls`. */
  readonly acls: readonly (AclRule | AclBinding)[]
  /** The same ACLs, with their origins. */
  readonly resources: readonly NeededResource[]
  /** Sentences about what the list does not cover. */
  readonly notes: readonly string[]
  /** False if clients have used more resources than the broker records. */
  readonly isComplete: boolean
}
