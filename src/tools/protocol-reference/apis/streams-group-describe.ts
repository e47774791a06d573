import type { ApiTexts } from '../types.ts'
import { TOPOLOGY_DESCRIPTION } from './streams-group-topology-description-update.ts'

export const texts: ApiTexts = {
  between: 'admin client → group coordinator',
  purpose: 'Describes streams groups: their topology, members and task assignments.',
  versions: {
    0: 'Initial version (KIP-1071).',
    1: 'Adds the topology description (KIP-1331) and the assignor name (KIP-1357).',
  },
  errors: [
    'GROUP_ID_NOT_FOUND',
    'INVALID_GROUP_ID',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'GROUP_AUTHORIZATION_FAILED',
    'TOPIC_AUTHORIZATION_FAILED',
  ],
  request: {
    includeTopologyDescription: 'Whether to return the topology description.',
  },
  response: {
    topologyEpoch: 'The topology epoch of the member.',
    'members.assignment': 'The current task assignment of the member.',
    'members.targetAssignment': 'The target task assignment of the member.',
    isClassic: 'Whether the member still uses the classic protocol.',
    topologyDescription: 'The processing graph. Null unless its status is 3.',
    ...TOPOLOGY_DESCRIPTION,
    topologyDescriptionStatus:
      '0: not requested. 1: not stored, as on a broker without a plug-in. 2: error. 3: available.',
    assignorName: 'The task assignor for the next assignment. Null after an error.',
    'stateChangelogTopics.partitions':
      'The partition count, or 0 until the coordinator has derived it from the source topics.',
    'repartitionSourceTopics.partitions':
      'The partition count, or 0 until the coordinator has derived it from the other topics.',
  },
}
