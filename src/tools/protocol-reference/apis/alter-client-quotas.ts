import { FLEXIBLE } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → controller, or any broker',
  purpose: 'Sets or removes client quotas, which limit produce, fetch and request rates.',
  versions: {
    0: 'Initial version (KIP-546).',
    1: FLEXIBLE,
  },
  errors: ['CLUSTER_AUTHORIZATION_FAILED', 'NOT_CONTROLLER'],
  request: {
    entries: 'One entry for each quota entity to change.',
    ops: 'The quota changes to apply.',
    'ops.key':
      'The quota name. `producer_byte_rate` and `consumer_byte_rate` are in bytes per second; `request_percentage` is a share of broker thread time.',
    'ops.value': 'The new quota value. Ignored if `remove` is true.',
    remove: 'If true, removes the quota. If false, sets it.',
  },
  response: {
    entries: 'One result for each entry in the request.',
  },
}
