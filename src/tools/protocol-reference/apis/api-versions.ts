import { CLIENT_THROTTLING, FIRST, FLEXIBLE, THROTTLE_TIME } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'any client → any node',
  purpose:
    'Returns the APIs and versions that a node supports. It is the first request on almost every connection. The client then uses the highest version that both sides support.',
  versions: {
    0: FIRST,
    1: THROTTLE_TIME,
    2: CLIENT_THROTTLING,
    3: `${FLEXIBLE} Adds the client software name and version (KIP-511), and cluster features in the response (KIP-584).`,
    4: 'Supported features can have a minimum version of 0. Such features are omitted in version 3, whose clients cannot parse them.',
    5: 'Adds the cluster and node that the client expects, which detects a misrouted connection (KIP-1242).',
  },
  errors: ['UNSUPPORTED_VERSION', 'INVALID_REQUEST', 'REBOOTSTRAP_REQUIRED'],
  request: {
    clientSoftwareName:
      'The client software name, such as `apache-kafka-java`. Only letters, digits, dots and dashes are allowed.',
    clientSoftwareVersion: 'The client software version.',
    clusterId: 'The expected cluster id, or null if the client does not know it yet.',
    nodeId: 'The expected node id. It is -1 if and only if `clusterId` is null.',
  },
  response: {
    errorCode:
      'UNSUPPORTED_VERSION (35) if the broker does not support the request version. The response then uses version 0, which every client can parse, and lists the supported versions.',
    apiKeys: 'One entry for each supported API.',
    apiKey: 'The API key, which identifies the API in the request header.',
    'apiKeys.minVersion': 'The lowest supported version.',
    'apiKeys.maxVersion': 'The highest supported version.',
    supportedFeatures: 'The features that this node supports, with their version ranges.',
    'supportedFeatures.name': 'The feature name, such as `metadata.version`.',
    'supportedFeatures.minVersion': 'The lowest feature version that the node supports.',
    'supportedFeatures.maxVersion': 'The highest feature version that the node supports.',
    finalizedFeaturesEpoch:
      'The epoch of the finalized features, which lets a client detect a stale response. -1 if unknown.',
    finalizedFeatures: 'The feature versions in effect across the cluster.',
    'finalizedFeatures.name': 'The feature name, such as `metadata.version`.',
    maxVersionLevel: 'The finalized version of the feature.',
    minVersionLevel:
      'The lowest finalized version. In current clusters, it equals `maxVersionLevel`.',
    zkMigrationReady:
      'Whether the controller is ready for a ZooKeeper migration. Always false since Kafka 4.0.',
  },
}
