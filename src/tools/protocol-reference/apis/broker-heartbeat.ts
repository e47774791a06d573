import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'broker → controller',
  purpose:
    'Keeps the session of a broker with the controller alive. The response indicates whether the broker is fenced. A broker also uses it to request a controlled shutdown, which first moves its leaderships to other brokers.',
  versions: {
    0: 'Initial version (KIP-631).',
    1: 'Adds offline log directories (KIP-858).',
    2: 'Adds cordoned log directories, which receive no new partitions (KIP-1066).',
  },
  errors: [
    'STALE_BROKER_EPOCH',
    'BROKER_ID_NOT_REGISTERED',
    'NOT_CONTROLLER',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  request: {
    currentMetadataOffset:
      'The highest metadata log offset that the broker has reached. The broker is unfenced only after it has caught up.',
    wantFence: 'Whether the broker wants to be fenced.',
    wantShutDown: 'Whether the broker requests a controlled shutdown.',
    offlineLogDirs: 'The ids of the failed log directories.',
    cordonedLogDirs:
      'The ids of the cordoned log directories, which receive no new partitions. Null if not reported.',
  },
  response: {
    isCaughtUp: 'Whether the broker has caught up with the metadata log.',
    isFenced: 'Whether the broker is fenced: registered, but not serving clients.',
    shouldShutDown: 'Whether the broker can shut down, because it no longer leads any partitions.',
  },
}
