import { FLEXIBLE } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → controller, or any broker; for a broker configuration, that broker',
  purpose:
    'Changes individual configs of topics, brokers, groups and other resources. All other configs remain unchanged.',
  versions: {
    0: 'Initial version (KIP-339).',
    1: FLEXIBLE,
  },
  errors: [
    'INVALID_CONFIG',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'POLICY_VIOLATION',
    'NOT_CONTROLLER',
    'TOPIC_AUTHORIZATION_FAILED',
    'CLUSTER_AUTHORIZATION_FAILED',
    'GROUP_AUTHORIZATION_FAILED',
  ],
  request: {
    resources: 'The resources to update: topics, brokers or groups.',
    configs: 'The configs to change.',
    configOperation:
      '0: set the value. 1: delete the override. 2: append to a list. 3: subtract from a list.',
    'configs.value': 'The value to set, append or subtract. Null when deleting.',
  },
  response: {
    responses: 'One result for each resource.',
  },
}
