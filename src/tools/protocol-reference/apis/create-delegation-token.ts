import { CLIENT_THROTTLING, FLEXIBLE, OLDEST_SUPPORTED } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'authenticated client → controller, or any broker',
  purpose:
    'Creates a delegation token: a short-lived credential that an application can pass to its workers instead of a password.',
  versions: {
    1: `${OLDEST_SUPPORTED} ${CLIENT_THROTTLING}`,
    2: FLEXIBLE,
    3: 'Tokens can be created for other users, and the response includes the requester (KIP-373).',
  },
  errors: [
    'DELEGATION_TOKEN_AUTH_DISABLED',
    'DELEGATION_TOKEN_REQUEST_NOT_ALLOWED',
    'DELEGATION_TOKEN_AUTHORIZATION_FAILED',
    'INVALID_PRINCIPAL_TYPE',
    'INVALID_TIMESTAMP',
    'NOT_CONTROLLER',
  ],
  request: {
    ownerPrincipalType:
      'The principal type of the token owner, `User`. Null for the requesting client.',
    ownerPrincipalName: 'The principal name of the token owner. Null for the requesting client.',
    maxLifetimeMs:
      "The maximum lifetime of the token in milliseconds, including renewals. -1 for the broker's limit.",
  },
  response: {
    principalType: 'The principal type of the token owner, `User`.',
    principalName:
      'The principal name of the token owner. A client that uses the token authenticates as this user.',
    issueTimestampMs: 'The time the token was issued, in milliseconds since the Unix epoch.',
    maxTimestampMs:
      'The time beyond which the token cannot be renewed, in milliseconds since the Unix epoch.',
  },
}
