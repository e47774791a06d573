import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → controller, or any broker',
  purpose: 'Lists ongoing partition reassignments.',
  versions: {
    0: 'Initial version (KIP-455).',
  },
  errors: ['NOT_CONTROLLER', 'REQUEST_TIMED_OUT', 'CLUSTER_AUTHORIZATION_FAILED'],
  request: {
    topics: 'The topics to describe. Null for all.',
  },
  response: {
    replicas: 'The broker ids of all current replicas, including those being added or removed.',
    addingReplicas: 'The broker ids of the replicas that a reassignment is adding.',
    removingReplicas: 'The broker ids of the replicas that a reassignment is removing.',
  },
}
