import type { Rejections } from '../network/rejections.ts'
import { ErrorCode } from '../protocol/errors.ts'

/** Wire codes of Kafka's `AclOperation`. */
export const AclOperation = {
  READ: 3,
  WRITE: 4,
  CREATE: 5,
  DELETE: 6,
  ALTER: 7,
  DESCRIBE: 8,
  CLUSTER_ACTION: 9,
  DESCRIBE_CONFIGS: 10,
  ALTER_CONFIGS: 11,
  IDEMPOTENT_WRITE: 12,
  CREATE_TOKENS: 13,
  DESCRIBE_TOKENS: 14,
  TWO_PHASE_COMMIT: 15,
} as const
export type AclOperation = (typeof AclOperation)[keyof typeof AclOperation]

/** Wire codes of Kafka's `ResourceType`. */
export const ResourceType = {
  TOPIC: 2,
  GROUP: 3,
  CLUSTER: 4,
  TRANSACTIONAL_ID: 5,
  DELEGATION_TOKEN: 6,
  /** The principal whose delegation tokens are created or described. */
  USER: 7,
} as const
export type ResourceType = (typeof ResourceType)[keyof typeof ResourceType]

/** The error that a denial usually causes. */
export const DENIAL_ERRORS: Readonly<Record<ResourceType, ErrorCode>> = {
  [ResourceType.TOPIC]: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  [ResourceType.GROUP]: ErrorCode.GROUP_AUTHORIZATION_FAILED,
  [ResourceType.CLUSTER]: ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  [ResourceType.TRANSACTIONAL_ID]: ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  [ResourceType.DELEGATION_TOKEN]: ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
  [ResourceType.USER]: ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED,
}

/** The name of the only resource of type CLUSTER. */
export const CLUSTER_NAME = 'kafka-cluster'

/** The principal of a node's requests to itself. Clients cannot have it: their principal type is `User`. */
export const THIS_NODE = 'Node:this'

/** The client to authorize. */
export interface Subject extends Rejections {
  /** In Kafka's format, such as `User:ANONYMOUS`. */
  readonly principal: string
  /** IP address. */
  readonly clientAddress: string
  /** Undefined for a request to the schema registry. */
  readonly apiKey?: number
  readonly clientId?: string | null
}

/** An operation on one resource. */
export interface Permission {
  readonly operation: AclOperation
  readonly type: ResourceType
  readonly resourceName: string
}

/**
 * The reason for a check.
 *
 * - `required`: the request fails, or omits what it names, without the permission. A denial is logged.
 * - `covered`: the request needs it, but another permission has already allowed the request.
 * - `optional`: it filters a listing, adds a detail, or is a broader alternative.
 * - `optional-logged`: the same, where Apache Kafka logs a denial.
 */
export type Purpose = 'required' | 'covered' | 'optional' | 'optional-logged'

export interface Authorizer {
  /** False if no authorizer is configured, so that everything is allowed. */
  readonly isEnabled: boolean
  /**
   * @param purpose `required` by default
   * @throws KafkaError if the ACLs are not loaded yet
   */
  isAllowed(
    subject: Subject,
    operation: AclOperation,
    type: ResourceType,
    resourceName: string,
    purpose?: Purpose,
  ): boolean
  /** Returns whether the operation is allowed on at least one resource of the type, existing or not. */
  authorizeByResourceType(subject: Subject, operation: AclOperation, type: ResourceType): boolean
}

/** The authorizer used when `authorizer.class.name` is empty. */
export const allowEverything: Authorizer = {
  isEnabled: false,
  isAllowed: () => true,
  authorizeByResourceType: () => true,
}

/** Checks an operation on a topic, which an operation on the cluster allows for all topics. */
export function isAllowedOnTopicOrCluster(
  authorizer: Authorizer,
  subject: Subject,
  operation: AclOperation,
  topic: string,
  clusterOperation: AclOperation = operation,
): boolean {
  const { CLUSTER, TOPIC } = ResourceType
  const isCovered = authorizer.isAllowed(
    subject,
    clusterOperation,
    CLUSTER,
    CLUSTER_NAME,
    'optional',
  )
  const purpose = isCovered ? 'covered' : 'required'
  return authorizer.isAllowed(subject, operation, TOPIC, topic, purpose) || isCovered
}
