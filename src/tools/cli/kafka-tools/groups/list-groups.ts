import type { ListGroupsRequest } from '../../../../protocol/schema/list-groups.ts'
import type { ListedGroup } from '../../../admin/groups.ts'
import { gapText, incompleteText, requireResponses } from '../../../admin/inspect/coordinators.ts'
import { groupListing } from '../../../admin/inspect/groups.ts'
import type { ClusterClient } from '../../../cluster-client/cluster-client.ts'
import type { ToolCall } from '../tool.ts'

/** Fails if a broker does, as Kafka's admin client. That omits the groups without a coordinator silently. */
export function listAllGroups(
  { warn }: ToolCall,
  brokers: ClusterClient,
  filters?: Partial<ListGroupsRequest>,
): Promise<readonly ListedGroup[]> {
  return brokers.withRetries(async () => {
    await brokers.topics([])
    const listing = await groupListing(brokers, filters)
    const groups = requireResponses(listing)
    const reasons = listing.gaps.map(gapText)
    if (reasons.length > 0) warn(`the ${incompleteText('groups', reasons)}`)
    return groups
  })
}
