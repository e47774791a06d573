import {
  AclOperation,
  type Authorizer,
  ResourceType,
  type Subject,
} from '../security/authorizer.ts'

const {
  READ,
  WRITE,
  CREATE,
  DELETE,
  ALTER,
  DESCRIBE,
  CLUSTER_ACTION,
  DESCRIBE_CONFIGS,
  ALTER_CONFIGS,
  IDEMPOTENT_WRITE,
  CREATE_TOKENS,
  DESCRIBE_TOKENS,
  TWO_PHASE_COMMIT,
} = AclOperation

/** Operations supported by each resource type (Kafka's `AclEntry.supportedOperations`). */
export const SUPPORTED_OPERATIONS: Readonly<Record<ResourceType, readonly AclOperation[]>> = {
  [ResourceType.TOPIC]: [
    READ,
    WRITE,
    CREATE,
    DESCRIBE,
    DELETE,
    ALTER,
    DESCRIBE_CONFIGS,
    ALTER_CONFIGS,
  ],
  [ResourceType.GROUP]: [READ, DESCRIBE, DELETE, DESCRIBE_CONFIGS, ALTER_CONFIGS],
  [ResourceType.CLUSTER]: [
    CREATE,
    CLUSTER_ACTION,
    DESCRIBE_CONFIGS,
    ALTER_CONFIGS,
    IDEMPOTENT_WRITE,
    ALTER,
    DESCRIBE,
  ],
  [ResourceType.TRANSACTIONAL_ID]: [DESCRIBE, WRITE, TWO_PHASE_COMMIT],
  [ResourceType.DELEGATION_TOKEN]: [DESCRIBE],
  [ResourceType.USER]: [CREATE_TOKENS, DESCRIBE_TOKENS],
}

/** Value of an `…AuthorizedOperations` response field that the client did not request. */
export const AUTHORIZED_OPERATIONS_OMITTED = -(2 ** 31)

/**
 * Returns the operations that the subject may perform on a resource, as a bit field indexed by
 * operation code.
 */
export function authorizedOperations(
  authorizer: Authorizer,
  subject: Subject,
  type: ResourceType,
  name: string,
): number {
  const allowed = SUPPORTED_OPERATIONS[type].filter((operation) =>
    authorizer.isAllowed(subject, operation, type, name, 'optional'),
  )
  return allowed.reduce((bits, operation) => bits | (1 << operation), 0)
}
