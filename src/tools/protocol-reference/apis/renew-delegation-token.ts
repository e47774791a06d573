import { CLIENT_THROTTLING, FLEXIBLE, OLDEST_SUPPORTED } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'token owner or renewer → controller, or any broker',
  purpose: 'Extends the expiry time of a delegation token, up to its maximum lifetime.',
  versions: {
    1: `${OLDEST_SUPPORTED} ${CLIENT_THROTTLING}`,
    2: FLEXIBLE,
  },
  errors: [
    'DELEGATION_TOKEN_NOT_FOUND',
    'DELEGATION_TOKEN_EXPIRED',
    'DELEGATION_TOKEN_OWNER_MISMATCH',
    'DELEGATION_TOKEN_AUTH_DISABLED',
    'DELEGATION_TOKEN_REQUEST_NOT_ALLOWED',
    'NOT_CONTROLLER',
  ],
  request: {
    renewPeriodMs: 'The renewal period from now, in milliseconds. -1 for the broker default.',
  },
  response: {},
}
