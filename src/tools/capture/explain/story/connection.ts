import { ErrorCode } from '../../../../protocol/errors.ts'
import {
  ApiVersionsRequest,
  ApiVersionsResponse,
} from '../../../../protocol/schema/api-versions.ts'
import {
  SaslAuthenticateRequest,
  SaslAuthenticateResponse,
} from '../../../../protocol/schema/sasl-authenticate.ts'
import {
  SaslHandshakeRequest,
  SaslHandshakeResponse,
} from '../../../../protocol/schema/sasl-handshake.ts'
import { counted, listed } from '../../../../util/format.ts'
import { summarizer } from './sentence.ts'

const apiVersions = summarizer(ApiVersionsRequest, ApiVersionsResponse, ({ request, response }) => {
  const { clientSoftwareName: name, clientSoftwareVersion: version } = request
  const action = `requests the supported API versions${name === '' ? '' : ` as ${name} ${version}`}`
  if (response === undefined) return { action }
  if (response.errorCode === ErrorCode.UNSUPPORTED_VERSION) {
    return {
      action,
      result: 'must retry with an older version',
      tone: 'quiet',
      causes: [
        'The client sent a newer ApiVersions version than the broker supports. The broker responds in version 0, which ' +
          'every client can parse, and lists the versions it supports. The client then retries.',
      ],
    }
  }
  return {
    action,
    result: `${counted(response.apiKeys.length, 'API')} with their version ranges`,
    tone: 'good',
  }
})

const handshake = summarizer(
  SaslHandshakeRequest,
  SaslHandshakeResponse,
  ({ request, response }) => {
    const action = `requests SASL mechanism ${request.mechanism}`
    if (response?.errorCode === ErrorCode.UNSUPPORTED_SASL_MECHANISM) {
      return {
        action,
        result: `the listener supports only ${listed(response.mechanisms)}`,
        tone: 'bad',
      }
    }
    return { action }
  },
)

const authenticate = summarizer(
  SaslAuthenticateRequest,
  SaslAuthenticateResponse,
  ({ response }) => {
    const action = 'authenticates'
    if (response === undefined || response.errorCode === ErrorCode.NONE) return { action }
    return { action, causes: response.errorMessage === null ? [] : [response.errorMessage] }
  },
)

export const connectionSummarizers = [apiVersions, handshake, authenticate]
