import type { RequestContext } from '../../network/handler.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { AclOperation, type Authorizer, ResourceType } from '../../security/authorizer.ts'
import { authorizedOperations } from '../authorized-operations.ts'

const { GROUP, TOPIC } = ResourceType

interface Described {
  readonly groupId: string
  readonly errorCode: number
}

/** The parts of describing a group that depend on its type. */
export interface DescribedKind<Group extends Described> {
  /** Receives only the groups that the client may describe. */
  describe(groupIds: readonly string[]): Promise<readonly Group[]>
  /** Builds the error result for a group. */
  errorResult(groupId: string, errorCode: ErrorCode, errorMessage: string | null): Group
  /** Returns the topics that appear in the description. */
  topicsOf(group: Group): Iterable<string>
  /** Error message for a group that uses a topic that the client may not describe. */
  readonly forbiddenTopics: string
}

/**
 * Describes the groups that the client is authorized for, with their authorized operations if
 * requested.
 */
export async function describeGroups<Group extends Described>(
  authorizer: Authorizer,
  context: RequestContext,
  request: { readonly groupIds: readonly string[]; readonly includeAuthorizedOperations: boolean },
  kind: DescribedKind<Group>,
): Promise<Group[]> {
  const mayDescribe = (type: ResourceType) => (name: string) =>
    authorizer.isAllowed(context, AclOperation.DESCRIBE, type, name)
  const isAllowed = mayDescribe(GROUP)
  const refused = request.groupIds
    .filter((groupId) => !isAllowed(groupId))
    .map((groupId) => kind.errorResult(groupId, ErrorCode.GROUP_AUTHORIZATION_FAILED, null))
  const described = await kind.describe(request.groupIds.filter(isAllowed))
  const visible = described.map((group) => {
    const { groupId, errorCode } = group
    if (![...kind.topicsOf(group)].every(mayDescribe(TOPIC))) {
      return kind.errorResult(groupId, ErrorCode.TOPIC_AUTHORIZATION_FAILED, kind.forbiddenTopics)
    }
    if (!request.includeAuthorizedOperations || errorCode !== ErrorCode.NONE) return group
    return {
      ...group,
      authorizedOperations: authorizedOperations(authorizer, context, GROUP, groupId),
    }
  })
  return [...refused, ...visible]
}
