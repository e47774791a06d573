import { CLIENT_THROTTLING, FIRST, FLEXIBLE, THROTTLE_TIME } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → each broker',
  purpose:
    'Lists the groups of every type that a broker coordinates. To list all groups, a client queries every broker.',
  versions: {
    0: FIRST,
    1: THROTTLE_TIME,
    2: CLIENT_THROTTLING,
    3: FLEXIBLE,
    4: 'Adds the group state, and a filter by state (KIP-518).',
    5: 'Adds the group type, and a filter by type (KIP-848).',
  },
  errors: ['COORDINATOR_NOT_AVAILABLE', 'COORDINATOR_LOAD_IN_PROGRESS'],
  request: {
    statesFilter: 'The group states to filter by, such as `Stable`. Empty for all.',
    typesFilter:
      'The group types to filter by: `classic`, `consumer`, `share` or `streams`. Empty for all.',
  },
  response: {
    groupType: 'The type of the group: `classic`, `consumer`, `share` or `streams`.',
    protocolType:
      'The protocol type of the group, such as `consumer`, `connect`, `share` or `streams`. Empty for a group that only stores offsets.',
  },
}
