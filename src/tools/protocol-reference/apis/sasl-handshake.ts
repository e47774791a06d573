import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'client → any node',
  purpose:
    'Starts SASL authentication by selecting a mechanism. If the mechanism is enabled, the exchange continues with SaslAuthenticate.',
  versions: {
    0: 'Initial version (KIP-43). The SASL tokens follow as raw frames, without request headers.',
    1: 'The SASL tokens follow in SaslAuthenticate requests (KIP-152).',
  },
  errors: ['UNSUPPORTED_SASL_MECHANISM', 'ILLEGAL_SASL_STATE'],
  request: {
    mechanism:
      'The name of the mechanism: `PLAIN`, `SCRAM-SHA-256`, `SCRAM-SHA-512`, `OAUTHBEARER` or `GSSAPI`.',
  },
  response: {
    errorCode: 'UNSUPPORTED_SASL_MECHANISM (33) if the mechanism is not enabled; otherwise 0.',
    mechanisms: 'The mechanisms enabled on the listener.',
  },
}
