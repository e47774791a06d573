import { statelessTopology, streamsBody } from '../../support/requests/streams-requests.ts'
import type { AuthorizationCase } from './case.ts'

/** Builds the heartbeat of an unknown member, without tasks. */
const unknownMemberBody = (more: object) =>
  streamsBody('mine-streams', 'stranger', {
    memberEpoch: 5,
    rebalanceTimeoutMs: -1,
    processId: null,
    clientTags: null,
    activeTasks: null,
    standbyTasks: null,
    warmupTasks: null,
    ...more,
  })

/** Streams groups (KIP-1071). */
export const streamsCases: readonly AuthorizationCase[] = [
  {
    label: 'an unknown member without a topology',
    api: 'StreamsGroupHeartbeat',
    version: 0,
    body: unknownMemberBody({}),
  },
  {
    // This is not a valid join, so the group does not change.
    label: 'a topology of one topic',
    api: 'StreamsGroupHeartbeat',
    version: 0,
    needs: ['group_read', 'topic_describe'],
    body: unknownMemberBody({ topology: statelessTopology('mine') }),
  },
  {
    label: 'a topology with unauthorized topics',
    api: 'StreamsGroupHeartbeat',
    version: 0,
    needs: ['group_read', 'topic_describe'],
    body: unknownMemberBody({ topology: statelessTopology('mine', 'other') }),
  },
  {
    label: 'without a plug-in',
    api: 'StreamsGroupTopologyDescriptionUpdate',
    version: 0,
    body: {
      groupId: 'mine-streams',
      memberId: 'stranger',
      topologyEpoch: 0,
      topologyDescription: { subtopologies: [], globalStores: [] },
    },
  },
  {
    label: 'streams groups',
    api: 'StreamsGroupDescribe',
    version: 0,
    unordered: true,
    needs: ['group_describe', 'topic_describe'],
    body: {
      groupIds: ['mine-streams', 'other-streams', 'mine-absent'],
      includeAuthorizedOperations: true,
    },
  },
]
