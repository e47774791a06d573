// Selects the login that a client's properties describe.

import type { ClientLogin } from '../../../client/authentication.ts'
import type { Random } from '../../../env/random.ts'
import type { Clock } from '../../../env/time/clock.ts'
import { securityConfigs } from '../../../metadata/config/broker/security.ts'
import { Config } from '../../../metadata/config/config.ts'
import { ConfigException } from '../../../metadata/config/config-exception.ts'
import { clientLogin } from '../../../security/sasl/client-login.ts'
import { isDefaultClass } from '../../../security/sasl/default-classes.ts'
import {
  type JaasOptions,
  type LoginModule,
  parseJaasConfig,
} from '../../../security/sasl/jaas-config.ts'
import { cachedToken } from '../../../security/sasl/oauth/token-cache.ts'
import type { TokenSettings } from '../../../security/sasl/oauth/token-retriever.ts'
import {
  kafkaTokenSettings,
  strimziTokenSettings,
  TOKEN_URL,
  URL_ENCODE,
} from '../../../security/sasl/oauth/token-settings.ts'
import type { Variables } from './iam-login.ts'

type Properties = ReadonlyMap<string, string>

const MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER', 'AWS_MSK_IAM']
const LOGIN_HANDLER = 'sasl.login.callback.handler.class'
const FIRST_BACKOFF = 'sasl.login.retry.backoff.ms'
const TOTAL_BACKOFF = 'sasl.login.retry.backoff.max.ms'
const OAUTH = 'org.apache.kafka.common.security.oauthbearer'
const STRIMZI_HANDLER = 'io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler'
const OIDC_HANDLERS = [
  `${OAUTH}.OAuthBearerLoginCallbackHandler`,
  `${OAUTH}.secured.OAuthBearerLoginCallbackHandler`,
  STRIMZI_HANDLER,
]
const IAM_OAUTH_HANDLER = 'software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler'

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
  URL_ENCODE,
  FIRST_BACKOFF,
  TOTAL_BACKOFF,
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
  const module = clientJaas(properties)
  const options = { mechanism, clock, random }
  const handler = mechanism === 'OAUTHBEARER' ? (properties.get(LOGIN_HANDLER)?.trim() ?? '') : ''
  if (mechanism === 'AWS_MSK_IAM' || handler === IAM_OAUTH_HANDLER) {
    const { iamLogin } = await import('./iam-login.ts')
    return iamLogin({ ...options, jaas: module.options, variables })
  }
  const isIssued =
    OIDC_HANDLERS.includes(handler) || (mechanism === 'OAUTHBEARER' && properties.has(TOKEN_URL))
  if (!isIssued) return clientLogin({ ...options, modules: [module] })
  const token = await issuedToken(tokenSettingsOf(properties), properties, clock)
  // The retries can take longer than the setup of a connection may.
  await token()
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
  if (!MECHANISMS.includes(mechanism)) {
    const name = properties.has('sasl.mechanisms') ? 'sasl.mechanisms' : 'sasl.mechanism'
    throw new ConfigException(`Unsupported ${name} ${mechanism}: ${choices}`)
  }
  for (const [name, supported] of Object.entries(SUPPORTED_VALUES)) {
    const value = properties.get(name)?.trim()
    if (!value || supported.includes(value) || isDefaultClass(name, mechanism, value)) continue
    throw new ConfigException(
      `The client property ${name} with the value ${value} is not supported by samsa`,
    )
  }
  return mechanism
}

/** @throws ConfigException that quotes no part of the value */
export function clientJaas(properties: Properties): LoginModule {
  const jaas = properties.get('sasl.jaas.config')
  if (jaas === undefined)
    throw new ConfigException('sasl.jaas.config is required for SASL authentication')
  try {
    return parseJaasConfig(jaas)
  } catch {
    // Kafka's message can quote the rest of a password that has a quote or a space.
    throw new ConfigException(
      'Invalid sasl.jaas.config: expected CLASS required name="value" ...; with a semicolon at the end. Write a quote in a value as \\\\"',
    )
  }
}

export function tokenSettingsOf(properties: Properties): TokenSettings {
  const { options } = clientJaas(properties)
  return properties.get(LOGIN_HANDLER)?.trim() === STRIMZI_HANDLER
    ? strimziTokenSettings(options)
    : kafkaTokenSettings(properties, options)
}

/** Returns a source of tokens. As in the Java client, the delay of its retries doubles until their total is used up. */
export async function issuedToken(
  settings: TokenSettings,
  properties: Properties,
  clock: Clock,
): Promise<() => Promise<string>> {
  const { tokenRetriever } = await import('../../../security/sasl/oauth/token-retriever.ts')
  const given = [...properties].filter(([name]) => name === FIRST_BACKOFF || name === TOTAL_BACKOFF)
  const config = new Config(securityConfigs, new Map(given))
  const firstMs = Math.max(1, Number(config.get(FIRST_BACKOFF)))
  const backoffMs = (retries: number): number | undefined => {
    const delayMs = firstMs * 2 ** retries
    const leftMs = Number(config.get(TOTAL_BACKOFF)) - (delayMs - firstMs)
    return leftMs > 0 ? Math.min(delayMs, leftMs) : undefined
  }
  return cachedToken(tokenRetriever(settings, clock, backoffMs), clock)
}

/** Returns the SASL extensions, with which Confluent Cloud selects a cluster and an identity pool. */
function extensionsOf(options: JaasOptions): ReadonlyMap<string, string> {
  const prefix = /^(extension_|oauth\.sasl\.extension\.)/
  const own = [...options].filter(([name]) => prefix.test(name))
  return new Map(own.map(([name, value]) => [name.replace(prefix, ''), value]))
}
