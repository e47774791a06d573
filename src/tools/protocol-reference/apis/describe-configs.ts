import { CLIENT_THROTTLING, FLEXIBLE } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → any broker; for a broker configuration, that broker',
  purpose:
    'Returns the configuration of topics, brokers, groups and other resources, with the source of each value.',
  versions: {
    0: 'Initial version (KIP-133).',
    1: 'Adds the source and the synonyms of each config (KIP-226).',
    2: CLIENT_THROTTLING,
    3: 'Adds config types and optional documentation (KIP-569).',
    4: FLEXIBLE,
  },
  errors: [
    'UNKNOWN_TOPIC_OR_PARTITION',
    'INVALID_TOPIC_EXCEPTION',
    'INVALID_CONFIG',
    'TOPIC_AUTHORIZATION_FAILED',
    'CLUSTER_AUTHORIZATION_FAILED',
    'GROUP_AUTHORIZATION_FAILED',
  ],
  request: {
    resources: 'The resources to describe.',
    configurationKeys: 'The config names to return. Null for all.',
    includeSynonyms: 'Whether to return the synonyms of each config.',
    includeDocumentation: 'Whether to return the documentation of each config.',
  },
  response: {
    results: 'One result for each resource.',
    configs: 'One entry for each config.',
    'configs.value': 'The config value as a string. Null if it is sensitive or not set.',
    isDefault: 'Whether the config has its default value.',
    'configs.synonyms': 'Every source that defines this config, in order of precedence.',
    'synonyms.name':
      'The config name at this source. For example, the broker synonym of the topic config `retention.ms` is `log.retention.ms`.',
    'synonyms.value': 'The value at this source. Null if it is sensitive.',
    source: 'The source, with the same codes as `configSource`.',
    configType:
      'The data type. 1: boolean, 2: string, 3: int, 4: short, 5: long, 6: double, 7: list, 8: class, 9: password.',
    documentation: 'The documentation of the config. Null if it was not requested.',
  },
}
