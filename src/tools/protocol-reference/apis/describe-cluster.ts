import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → any broker or controller',
  purpose:
    'Returns the cluster id, the controller id, and the endpoints of the brokers or controllers.',
  versions: {
    0: 'Initial version (KIP-700).',
    1: 'Can be sent to a controller to list the controller endpoints (KIP-919).',
    2: 'Can include fenced brokers (KIP-1073).',
  },
  errors: ['CLUSTER_AUTHORIZATION_FAILED', 'MISMATCHED_ENDPOINT_TYPE', 'UNSUPPORTED_ENDPOINT_TYPE'],
  request: {
    endpointType: 'The type of node to list. 1: brokers, 2: controllers.',
    includeFencedBrokers:
      'Whether to include fenced brokers, which are registered but not serving clients.',
  },
  response: {
    clusterId: 'The cluster id, which is set when the storage is first formatted.',
    endpointType: 'The type of the listed nodes. 1: brokers, 2: controllers.',
    controllerId:
      'The controller id. A broker returns the id of an arbitrary broker, because every broker forwards requests to the controller. -1 if there is none.',
    brokers: 'One entry for each broker or controller.',
    'brokers.brokerId': 'The node id.',
    isFenced:
      'Whether the broker is fenced because it is starting, is shutting down, or has missed its heartbeats.',
  },
}
