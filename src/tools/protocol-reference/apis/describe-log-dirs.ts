import { CLIENT_THROTTLING, FLEXIBLE } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → each broker',
  purpose: 'Describes the log directories of a broker, with replica sizes and free space.',
  versions: {
    0: 'Initial version (KIP-113).',
    1: CLIENT_THROTTLING,
    2: FLEXIBLE,
    3: 'Adds a top-level error code.',
    4: 'Adds the total and usable size of each volume (KIP-827).',
    5: 'Reports cordoned directories, which receive no new partitions (KIP-1066).',
  },
  errors: ['KAFKA_STORAGE_ERROR', 'CLUSTER_AUTHORIZATION_FAILED'],
  request: {
    topics: 'The topics to describe. Null for all.',
  },
  response: {
    results: 'One entry for each log directory.',
    logDir: 'The path of the log directory.',
    partitionSize: 'The size of the replica in this directory, in bytes.',
    offsetLag:
      'The lag of the replica in offsets. For a future replica, this is the amount left to copy.',
    isFutureKey:
      'Whether this is a future replica: one that is being moved into this directory while the current replica remains in use.',
    totalBytes: 'The total size of the volume in bytes, or -1 if unknown.',
    usableBytes: 'The usable space on the volume in bytes, or -1 if unknown.',
    isCordoned:
      'Whether an administrator has cordoned the directory, so that it receives no new partitions.',
  },
}
