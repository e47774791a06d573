import { FIRST } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → any broker',
  purpose:
    'Lists configurable resources: topics, groups, brokers and client metrics subscriptions.',
  versions: {
    0: `${FIRST} Lists only client metrics subscriptions (KIP-1000).`,
    1: 'Adds the other resource types, and a filter by type (KIP-1142).',
  },
  errors: ['CLUSTER_AUTHORIZATION_FAILED'],
  request: {
    resourceTypes:
      'The resource types to list, with the same codes as in the response. Empty for all.',
  },
  response: {
    configResources: 'One entry for each resource.',
    resourceName:
      'The resource name: a topic name, group id, broker id or client metrics subscription.',
  },
}
