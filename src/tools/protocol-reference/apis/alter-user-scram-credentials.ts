import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → controller, or any broker',
  purpose:
    'Creates, updates or deletes SCRAM credentials. The request contains a salted hash, never the password itself.',
  versions: {
    0: 'Initial version (KIP-554).',
  },
  errors: [
    'RESOURCE_NOT_FOUND',
    'DUPLICATE_RESOURCE',
    'UNACCEPTABLE_CREDENTIAL',
    'UNSUPPORTED_SASL_MECHANISM',
    'NOT_CONTROLLER',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  request: {
    deletions: 'The credentials to delete.',
    'deletions.name': 'The user name.',
    upsertions: 'The credentials to create or update.',
    'upsertions.name': 'The user name.',
    salt: 'The random salt that was hashed with the password.',
    saltedPassword:
      'The password, salted and hashed `iterations` times. It is sufficient to authenticate, so treat it as a secret.',
  },
  response: {
    results: 'One entry for each user.',
    user: 'The user name.',
  },
}
