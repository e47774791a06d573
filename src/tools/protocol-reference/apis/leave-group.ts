import { CLIENT_THROTTLING, FIRST, FLEXIBLE, THROTTLE_TIME } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'member or admin client → group coordinator',
  purpose:
    'Removes members from a classic group immediately, without waiting for the session timeout. Consumers send it when they close.',
  versions: {
    0: FIRST,
    1: THROTTLE_TIME,
    2: CLIENT_THROTTLING,
    3: 'Supports several members per request, and identifies static members by instance id. Admin clients use it to remove members (KIP-345).',
    4: FLEXIBLE,
    5: 'Adds the reason for leaving, which the broker logs (KIP-800).',
  },
  errors: [
    'UNKNOWN_MEMBER_ID',
    'FENCED_INSTANCE_ID',
    'NOT_COORDINATOR',
    'COORDINATOR_NOT_AVAILABLE',
    'GROUP_AUTHORIZATION_FAILED',
    'INVALID_GROUP_ID',
  ],
  request: {
    members: 'The members to remove.',
    'members.memberId':
      'The member id. Empty to identify a static member by its instance id alone.',
    reason: 'The reason for leaving, which the broker logs.',
  },
  response: {},
}
