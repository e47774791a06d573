import { FLEXIBLE } from '../phrases.ts'
import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'client → any node',
  purpose:
    'Exchanges SASL tokens between the client and the node, after SaslHandshake v1 has selected the mechanism. Authentication takes one or more round trips, depending on the mechanism.',
  versions: {
    0: 'Initial version (KIP-152).',
    1: 'Adds the session lifetime. The client must reauthenticate before it expires (KIP-368).',
    2: FLEXIBLE,
  },
  errors: ['SASL_AUTHENTICATION_FAILED', 'ILLEGAL_SASL_STATE'],
  request: {
    authBytes:
      'The SASL token from the client, as defined by the mechanism. With `PLAIN` it contains the password, so treat it as a secret.',
  },
  response: {
    authBytes: 'The SASL token from the node, as defined by the mechanism. It can be empty.',
    sessionLifetimeMs:
      'The session lifetime in milliseconds, or 0 if the session lasts as long as the connection.',
  },
}
