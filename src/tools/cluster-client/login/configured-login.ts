// Selects the login that a client's properties describe.

import type { ClientLogin } from '../../../client/authentication.ts'
import type { Random } from '../../../env/random.ts'
import type { Clock } from '../../../env/time/clock.ts'
import { securityConfigs } from '../../../metadata/config/broker/security.ts'
import { Config } from '../../../metadata/config/config.ts'
import { ConfigException } from '../../../metadata/config/config-exception.ts'
import { clientLogin } from '../../../security/sasl/client-login.ts'
import { isDefaultClass } from '../../../security/sasl/default-classes.ts'
import { type JaasOptions, parseJaasConfig } from '../../../security/sasl/jaas-config.ts'
import type { Variables } from './iam-login.ts'

type Properties = ReadonlyMap<string, string>

const MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER', 'AWS_MSK_IAM']
const LOGIN_HANDLER = 'sasl.login.callback.handler.class'
const TOKEN_URL = 'sasl.oauthbearer.token.endpoint.url'
const OAUTH = 'org.apache.kafka.common.security.oauthbearer'
const OIDC_HANDLERS = ['', 'secured.'].map(
  (old) => `${OAUTH}.${old}OAuthBearerLoginCallbackHandler`,
)
const IAM_OAUTH_HANDLER = 'software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler'
/** The connections that a command opens within this time share a token. */
const TOKEN_REUSE_MS = 10_000

/** The properties that can select another login, and the values that samsa implements besides Kafka's defaults. */
const SUPPORTED_VALUES: Readonly<Record<string, readonly string[]>> = {
  'sasl.login.class': [],
  [LOGIN_HANDLER]: [...OIDC_HANDLERS, IAM_OAUTH_HANDLER],
  'sasl.client.callback.handler.class': [
    IAM_OAUTH_HANDLER,
    'software.amazon.msk.auth.iam.IAMClientCallbackHandler',
  ],
  'sasl.oauthbearer.jwt.retriever.class': ['Default', 'ClientCredentials', 'File'].map(
    (kind) => `${OAUTH}.${kind}JwtRetriever`,
  ),
  'sasl.oauthbearer.grant.type': ['client_credentials'],
  'sasl.oauthbearer.assertion.file': [],
  'sasl.oauthbearer.assertion.private.key.file': [],
  'sasl.oauthbearer.metadata.authentication.type': ['none'],
}

/** The properties that {@link configuredLogin} reads. */
export const LOGIN_PROPERTIES: readonly string[] = [
  'sasl.mechanism',
  'sasl.jaas.config',
  TOKEN_URL,
  'sasl.oauthbearer.client.credentials.client.id',
  'sasl.oauthbearer.client.credentials.client.secret',
  'sasl.oauthbearer.scope',
  ...Object.keys(SUPPORTED_VALUES),
]

/** The dependencies of SASL authentication. */
export interface ClientEnvironment {
  /** The pacing clock. */
  readonly clock: Clock
  readonly random: Random
  /** The environment variables (default: those of the process). */
  readonly variables?: Variables
}

/** @throws ConfigException that names the property of a login that samsa cannot do */
export async function configuredLogin(
  properties: Properties,
  { clock, random, variables = process.env }: ClientEnvironment,
): Promise<ClientLogin> {
  const mechanism = supportedMechanism(properties)
  const jaas = properties.get('sasl.jaas.config')
  if (jaas === undefined)
    throw new ConfigException('sasl.jaas.config is required for SASL authentication')
  const module = parseJaasConfig(jaas)
  const options = { mechanism, clock, random }
  const handler = mechanism === 'OAUTHBEARER' ? (properties.get(LOGIN_HANDLER)?.trim() ?? '') : ''
  if (mechanism === 'AWS_MSK_IAM' || handler === IAM_OAUTH_HANDLER) {
    const { iamLogin } = await import('./iam-login.ts')
    return iamLogin({ ...options, jaas: module.options, variables })
  }
  const isIssued =
    OIDC_HANDLERS.includes(handler) || (mechanism === 'OAUTHBEARER' && properties.has(TOKEN_URL))
  if (!isIssued) return clientLogin({ ...options, modules: [module] })
  const token = await issuedToken(properties, module.options, clock)
  return clientLogin({
    ...options,
    modules: [module],
    token,
    extensions: extensionsOf(module.options),
  })
}

function supportedMechanism(properties: Properties): string {
  const mechanism = properties.get('sasl.mechanism')?.trim()
  const choices = `must be one of ${MECHANISMS.join(', ')}`
  if (mechanism === undefined)
    throw new ConfigException(
      `sasl.mechanism is missing, and its default GSSAPI is not supported: it ${choices}`,
    )
  if (!MECHANISMS.includes(mechanism))
    throw new ConfigException(`Unsupported sasl.mechanism ${mechanism}: ${choices}`)
  for (const [name, supported] of Object.entries(SUPPORTED_VALUES)) {
    const value = properties.get(name)?.trim()
    if (!value || supported.includes(value) || isDefaultClass(name, mechanism, value)) continue
    throw new ConfigException(
      `The client property ${name} with the value ${value} is not supported by samsa`,
    )
  }
  return mechanism
}

async function issuedToken(
  properties: Properties,
  options: JaasOptions,
  clock: Clock,
): Promise<() => Promise<string>> {
  const { tokenRetriever } = await import('../../../security/sasl/oauth/token-retriever.ts')
  const retrieve = tokenRetriever(new Config(securityConfigs, properties), options)
  let latest: { readonly token: Promise<string>; readonly atMs: number } | undefined
  return () => {
    if (latest === undefined || clock.monotonicMs() - latest.atMs > TOKEN_REUSE_MS)
      latest = { token: retrieve().catch(explainFailure), atMs: clock.monotonicMs() }
    return latest.token
  }
}

/** `fetch` reports only "fetch failed". */
function explainFailure(error: Error): never {
  if (!(error.cause instanceof Error)) throw error
  throw new Error(`Cannot reach the server at ${TOKEN_URL}: ${error.cause.message}`, {
    cause: error,
  })
}

/** Returns the SASL extensions, with which Confluent Cloud selects a cluster and an identity pool. */
function extensionsOf(options: JaasOptions): ReadonlyMap<string, string> {
  const prefix = 'extension_'
  const own = [...options].filter(([name]) => name.startsWith(prefix))
  return new Map(own.map(([name, value]) => [name.slice(prefix.length), value]))
}
