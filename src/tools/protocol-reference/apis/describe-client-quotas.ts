import { FLEXIBLE } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → any broker',
  purpose: 'Lists client quotas, which limit produce, fetch and request rates.',
  versions: {
    0: 'Initial version (KIP-546).',
    1: FLEXIBLE,
  },
  errors: ['CLUSTER_AUTHORIZATION_FAILED'],
  request: {
    components: 'The filter components, all of which must match. Empty for all quotas.',
    matchType:
      '0: the entity named in `match`. 1: the default entity, which applies where no specific quota exists. 2: any entity.',
    match: 'The user name, client id or IP address. Null unless `matchType` is 0.',
    strict:
      'Whether to exclude entities that have types beyond those in the filter. With only `user`, this excludes quotas for a user and client id pair.',
  },
  response: {
    entries: 'One entry for each matching quota entity. Null on error.',
    'entries.values': 'The quotas of the entity.',
    'values.key':
      'The quota name. `producer_byte_rate` and `consumer_byte_rate` are in bytes per second; `request_percentage` is a share of broker thread time.',
    'values.value': 'The quota value.',
  },
}
