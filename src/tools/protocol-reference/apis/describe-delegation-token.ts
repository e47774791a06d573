import { CLIENT_THROTTLING, FLEXIBLE, OLDEST_SUPPORTED } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'authenticated client → any broker or controller',
  purpose: 'Lists the delegation tokens that the client owns or is authorized to describe.',
  versions: {
    1: `${OLDEST_SUPPORTED} ${CLIENT_THROTTLING}`,
    2: FLEXIBLE,
    3: 'The response includes the requester of each token (KIP-373).',
  },
  errors: ['DELEGATION_TOKEN_AUTH_DISABLED', 'DELEGATION_TOKEN_REQUEST_NOT_ALLOWED'],
  request: {
    owners: 'The owners to filter by. Null for all.',
  },
  response: {
    tokens: 'One entry for each token.',
    'tokens.principalName':
      'The principal name of the token owner. A client that uses the token authenticates as this user.',
    issueTimestamp: 'The time the token was issued, in milliseconds since the Unix epoch.',
    expiryTimestamp:
      'The time the token expires unless it is renewed, in milliseconds since the Unix epoch.',
    maxTimestamp:
      'The time beyond which the token cannot be renewed, in milliseconds since the Unix epoch.',
    'tokens.principalType': 'The principal type of the token owner, `User`.',
  },
}
