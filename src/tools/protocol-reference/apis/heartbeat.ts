import { CLIENT_THROTTLING, FIRST, FLEXIBLE, STATIC_MEMBERS, THROTTLE_TIME } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'member → group coordinator',
  purpose:
    'Keeps the session of a classic group member alive. The response notifies the member when it must rejoin for a rebalance.',
  versions: {
    0: FIRST,
    1: THROTTLE_TIME,
    2: CLIENT_THROTTLING,
    3: STATIC_MEMBERS,
    4: FLEXIBLE,
  },
  errors: [
    'REBALANCE_IN_PROGRESS',
    'UNKNOWN_MEMBER_ID',
    'ILLEGAL_GENERATION',
    'FENCED_INSTANCE_ID',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'GROUP_AUTHORIZATION_FAILED',
    'INVALID_GROUP_ID',
  ],
  request: {},
  response: {
    errorCode:
      '0 if the member is still in the group. REBALANCE_IN_PROGRESS (27) notifies the member that it must rejoin.',
  },
}
