import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → controller, or any broker',
  purpose:
    'Removes the registration of a decommissioned controller, so that it no longer limits feature upgrades. Requires `metadata.version` 4.4-IV2.',
  versions: {
    0: 'Initial version.',
  },
  errors: [
    'CONTROLLER_ID_NOT_REGISTERED',
    'INVALID_REQUEST',
    'UNSUPPORTED_VERSION',
    'NOT_CONTROLLER',
    'REQUEST_TIMED_OUT',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  request: {
    controllerId: 'The id of the controller. The active controller cannot be unregistered.',
  },
  response: {},
}
