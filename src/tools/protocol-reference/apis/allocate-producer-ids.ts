import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'broker → controller',
  purpose:
    'Allocates a block of 1,000 producer ids for a broker to assign in InitProducerId. This keeps producer ids unique across the cluster.',
  versions: {
    0: 'Initial version (KIP-730).',
  },
  errors: [
    'STALE_BROKER_EPOCH',
    'BROKER_ID_NOT_REGISTERED',
    'NOT_CONTROLLER',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  request: {},
  response: {
    producerIdStart: 'The first producer id in the block.',
    producerIdLen: 'The number of producer ids in the block.',
  },
}
