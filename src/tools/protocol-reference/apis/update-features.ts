import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → controller, or any broker',
  purpose:
    'Changes the finalized feature versions of the cluster. This is the last step of an upgrade, after which the nodes use the new features.',
  versions: {
    0: 'Initial version (KIP-584).',
    1: 'Adds the upgrade type and `validateOnly` (KIP-778).',
    2: 'Removes per-feature results: all updates succeed or fail together.',
  },
  errors: [
    'INVALID_UPDATE_VERSION',
    'NOT_CONTROLLER',
    'REQUEST_TIMED_OUT',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  request: {
    featureUpdates: 'The features to change.',
    maxVersionLevel: 'The new finalized version. 0 disables the feature.',
    allowDowngrade: 'Whether the new version may be lower than the current one.',
    upgradeType:
      '1: upgrade only. 2: safe downgrade, which loses no metadata. 3: unsafe downgrade, which can lose metadata.',
  },
  response: {
    results: 'One entry for each feature.',
  },
}
