import { reading, streamsBody } from '../../support/requests/streams-requests.js'
import type { Question } from './question.js'

/** Of a stranger, who says nothing of its tasks. */
const strangerBody = (more: object) =>
  streamsBody('mine-streams', 'stranger', {
    ...{ memberEpoch: 5, rebalanceTimeoutMs: -1, processId: null, clientTags: null },
    ...{ activeTasks: null, standbyTasks: null, warmupTasks: null },
    ...more,
  })

/** Streams groups (KIP-1071). */
export const streamsQuestions: readonly Question[] = [
  {
    ...{ label: 'a stranger without a topology', api: 'StreamsGroupHeartbeat', version: 0 },
    body: strangerBody({}),
  },
  {
    // A member that joins says more than this, so that nobody does.
    ...{ label: 'a topology of one topic', api: 'StreamsGroupHeartbeat', version: 0 },
    needs: ['group_read', 'topic_describe'],
    body: strangerBody({ topology: reading('mine') }),
  },
  {
    ...{ label: 'a topology with others’ topics', api: 'StreamsGroupHeartbeat', version: 0 },
    needs: ['group_read', 'topic_describe'],
    body: strangerBody({ topology: reading('mine', 'other') }),
  },
  {
    ...{ label: 'without a plug-in', api: 'StreamsGroupTopologyDescriptionUpdate', version: 0 },
    body: {
      ...{ groupId: 'mine-streams', memberId: 'stranger', topologyEpoch: 0 },
      topologyDescription: { subtopologies: [], globalStores: [] },
    },
  },
  {
    ...{ label: 'streams groups', api: 'StreamsGroupDescribe', version: 0, unordered: true },
    needs: ['group_describe', 'topic_describe'],
    body: {
      groupIds: ['mine-streams', 'other-streams', 'mine-absent'],
      includeAuthorizedOperations: true,
    },
  },
]
