// The client side of an Amazon MSK IAM login, with the credentials in AWS's environment variables.

import type { ClientLogin } from '../../../client/authentication.ts'
import type { Clock } from '../../../env/time/clock.ts'
import { ConfigException } from '../../../metadata/config/config-exception.ts'
import { type ClientLoginOptions, clientLogin } from '../../../security/sasl/client-login.ts'
import { PAYLOAD_VERSION, type SignedRequest } from '../../../security/sasl/iam/signed-request.ts'
import { FIXED_PARAMETERS, signatureOf, uriEncode } from '../../../security/sasl/iam/verify.ts'
import type { JaasOptions } from '../../../security/sasl/jaas-config.ts'

export type Variables = Readonly<Record<string, string | undefined>>

const EXPIRES_SECONDS = 900
const USER_AGENT = 'samsa'
const REGION_IN_HOST = /\.([a-z]{2}(?:-[a-z]+)+-\d+)\.amazonaws\.com(?:\.cn)?$/
/** These select another identity than that of the variables. */
const IDENTITY_OPTIONS = ['awsProfileName', 'awsRoleArn']
const EXPORT_ADVICE =
  'To set them from a profile, run: eval "$(aws configure export-credentials --format env)"'

export interface IamLoginOptions
  extends Pick<ClientLoginOptions, 'mechanism' | 'clock' | 'random'> {
  readonly jaas: JaasOptions
  readonly variables: Variables
}

/** Creates a login for AWS_MSK_IAM or OAUTHBEARER. @throws ConfigException without credentials */
export function iamLogin({ jaas, variables, ...options }: IamLoginOptions): ClientLogin {
  const { mechanism, clock } = options
  const option = IDENTITY_OPTIONS.find((name) => jaas.has(name))
  if (option !== undefined) {
    throw new ConfigException(
      `The option ${option} of sasl.jaas.config is not supported by samsa. Remove it, and set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. ${EXPORT_ADVICE}`,
    )
  }
  if (!variables.AWS_ACCESS_KEY_ID || !variables.AWS_SECRET_ACCESS_KEY) {
    throw new ConfigException(
      `An MSK IAM login needs the variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. ${EXPORT_ADVICE}`,
    )
  }
  const begin: ClientLogin['begin'] = (host) => {
    const region = regionOf(host, variables)
    if (mechanism === 'AWS_MSK_IAM') {
      const payload = payloadOf(sign(host, region, variables, clock))
      return { next: (challenge) => (challenge === undefined ? payload : undefined) }
    }
    const token = tokenOf(sign(`kafka.${region}.amazonaws.com`, region, variables, clock))
    return clientLogin({ ...options, modules: [], token: async () => token }).begin(host)
  }
  return { mechanism, begin }
}

function regionOf(host: string, variables: Variables): string {
  const region =
    REGION_IN_HOST.exec(host)?.[1] || variables.AWS_REGION || variables.AWS_DEFAULT_REGION
  if (region) return region
  throw new ConfigException(`An MSK IAM login needs AWS_REGION, because ${host} names no region`)
}

function sign(host: string, region: string, variables: Variables, clock: Clock): SignedRequest {
  const {
    AWS_ACCESS_KEY_ID: keyId,
    AWS_SECRET_ACCESS_KEY: secret,
    AWS_SESSION_TOKEN: session,
  } = variables
  const time = new Date(clock.now()).toISOString().replace(/[-:]|\.\d+/g, '')
  const scope = `${time.split('T')[0]}/${region}/kafka-cluster/aws4_request`
  const query = new Map(
    Object.entries({
      ...FIXED_PARAMETERS,
      'X-Amz-Credential': `${keyId}/${scope}`,
      'X-Amz-Date': time,
      'X-Amz-Expires': `${EXPIRES_SECONDS}`,
      ...(session && { 'X-Amz-Security-Token': session }),
    }),
  )
  const request = { host, path: '/', query }
  query.set('X-Amz-Signature', signatureOf(request, scope, secret!))
  return request
}

function payloadOf({ host, query }: SignedRequest): Buffer {
  const fields = Object.fromEntries([...query].map(([name, value]) => [name.toLowerCase(), value]))
  return Buffer.from(
    JSON.stringify({ version: PAYLOAD_VERSION, host, 'user-agent': USER_AGENT, ...fields }),
  )
}

function tokenOf({ host, query }: SignedRequest): string {
  const pairs = [...query].map(([name, value]) => `${name}=${uriEncode(value)}`)
  return Buffer.from(`https://${host}/?${pairs.join('&')}&User-Agent=${USER_AGENT}`).toString(
    'base64url',
  )
}
