import { CLIENT_THROTTLING, FIRST, FLEXIBLE, THROTTLE_TIME } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → group coordinator',
  purpose: 'Describes classic groups: their state, members and assignments.',
  versions: {
    0: FIRST,
    1: THROTTLE_TIME,
    2: CLIENT_THROTTLING,
    3: 'The client can request its authorized operations (KIP-430).',
    4: 'The response includes the instance ids of static members (KIP-345).',
    5: FLEXIBLE,
    6: 'An unknown group returns GROUP_ID_NOT_FOUND instead of the state `Dead` (KIP-1043).',
  },
  errors: [
    'GROUP_ID_NOT_FOUND',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'GROUP_AUTHORIZATION_FAILED',
  ],
  request: {
    groups: 'The ids of the groups to describe.',
  },
  response: {
    groupState:
      'The group state. `Stable`: all members have their assignments. `PreparingRebalance` and `CompletingRebalance`: a rebalance is in progress. `Empty`: no members. `Dead`: the group does not exist.',
    protocolData: 'The selected protocol (assignor), such as `range`. Empty if none is selected.',
    memberMetadata:
      'The protocol metadata of the member; for consumers, a ConsumerProtocolSubscription. Empty unless the group is stable.',
    memberAssignment:
      'The assignment from the group leader; for consumers, a ConsumerProtocolAssignment. Empty unless the group is stable.',
  },
}
