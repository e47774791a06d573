import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'admin client → any broker or controller',
  purpose:
    'Lists the users that have SCRAM credentials, and their mechanisms. It never returns a password.',
  versions: {
    0: 'Initial version (KIP-554).',
  },
  errors: ['RESOURCE_NOT_FOUND', 'DUPLICATE_RESOURCE', 'CLUSTER_AUTHORIZATION_FAILED'],
  request: {
    users: 'The users to describe. Null or empty for all.',
    'users.name': 'The user name.',
  },
  response: {
    results: 'One entry for each user.',
    user: 'The user name.',
    credentialInfos: 'One entry for each mechanism that the user has a credential for.',
  },
}
