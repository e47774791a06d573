import { CLIENT_THROTTLING, FLEXIBLE } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → controller, or any broker; for a broker configuration, that broker',
  purpose:
    'Replaces the entire configuration of a topic, broker or group. Configs missing from the request revert to their defaults, so prefer IncrementalAlterConfigs.',
  versions: {
    0: 'Initial version (KIP-133).',
    1: CLIENT_THROTTLING,
    2: FLEXIBLE,
  },
  errors: [
    'INVALID_CONFIG',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'POLICY_VIOLATION',
    'NOT_CONTROLLER',
    'TOPIC_AUTHORIZATION_FAILED',
    'CLUSTER_AUTHORIZATION_FAILED',
    'GROUP_AUTHORIZATION_FAILED',
    'INVALID_TOPIC_EXCEPTION',
  ],
  request: {
    resources: 'The resources to configure: topics, brokers or groups.',
    configs: 'The complete set of config overrides.',
  },
  response: {
    responses: 'One result for each resource.',
  },
}
