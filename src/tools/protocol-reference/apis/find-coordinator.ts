import {
  CLIENT_THROTTLING,
  FIRST,
  FLEXIBLE,
  THROTTLE_TIME,
  TRANSACTION_ABORTABLE,
} from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'group member or transactional producer → any broker',
  purpose:
    'Finds the coordinator of a group, a transactional id or a share partition. Later requests for that key go to the coordinator.',
  versions: {
    0: `${FIRST} Supports only group coordinators.`,
    1: `Adds transaction coordinators (KIP-98). ${THROTTLE_TIME}`,
    2: CLIENT_THROTTLING,
    3: FLEXIBLE,
    4: 'Supports several keys per request (KIP-699).',
    5: TRANSACTION_ABORTABLE,
    6: 'Adds share coordinators (KIP-932).',
  },
  errors: [
    'COORDINATOR_NOT_AVAILABLE',
    'GROUP_AUTHORIZATION_FAILED',
    'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
    'INVALID_GROUP_ID',
    'TRANSACTION_ABORTABLE',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  request: {
    key: 'The group id or transactional id to look up, depending on `keyType`.',
    keyType:
      'The type of the keys. 0: group id. 1: transactional id. 2: share partition, as `group:topic id:partition`.',
    coordinatorKeys: 'The keys to look up, of the type given by `keyType`.',
  },
  response: {
    nodeId: 'The node id of the coordinator, or -1 on error.',
    coordinators: 'One result for each key in the request.',
    'coordinators.key': 'The key from the request.',
    'coordinators.nodeId': 'The node id of the coordinator for this key, or -1 on error.',
  },
}
