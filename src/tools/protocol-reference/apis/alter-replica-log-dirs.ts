import { CLIENT_THROTTLING, FLEXIBLE, OLDEST_SUPPORTED } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → broker that hosts the replicas',
  purpose:
    'Moves replicas to another log directory on the same broker, for example to a disk with more free space.',
  versions: {
    1: `${OLDEST_SUPPORTED} ${CLIENT_THROTTLING}`,
    2: FLEXIBLE,
  },
  errors: [
    'LOG_DIR_NOT_FOUND',
    'REPLICA_NOT_AVAILABLE',
    'KAFKA_STORAGE_ERROR',
    'INVALID_TOPIC_EXCEPTION',
    'CLUSTER_AUTHORIZATION_FAILED',
    'UNKNOWN_TOPIC_OR_PARTITION',
  ],
  request: {
    dirs: 'The destination log directories.',
    path: 'The path of the log directory, as configured on the broker.',
  },
  response: {},
}
