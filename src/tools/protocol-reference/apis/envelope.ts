import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'broker → controller',
  purpose:
    "Forwards a client request and the client's principal to the controller. This lets clients send admin requests to any broker.",
  versions: {
    0: 'Initial version (KIP-590).',
  },
  errors: ['CLUSTER_AUTHORIZATION_FAILED', 'PRINCIPAL_DESERIALIZATION_FAILURE', 'NOT_CONTROLLER'],
  request: {
    requestData: 'The original request, including its header.',
    requestPrincipal:
      'The client principal, as a DefaultPrincipalData. The controller uses it for authorization.',
    clientHostAddress: 'The IP address of the client, as 4 or 16 bytes.',
  },
  response: {
    responseData: 'The response for the client, including its header. Null on error.',
    errorCode:
      'The error code of the envelope itself. Errors of the forwarded request are in `responseData`.',
  },
}
