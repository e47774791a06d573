import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → controller, or any broker',
  purpose: 'Removes the registration of a decommissioned broker.',
  versions: {
    0: 'Initial version (KIP-631).',
  },
  errors: [
    'BROKER_ID_NOT_REGISTERED',
    'NOT_CONTROLLER',
    'REQUEST_TIMED_OUT',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  request: {},
  response: {},
}
