// Reads the login of a schema registry from the properties of Confluent's serializers.

import { basicLogin, type HttpLogin } from '../../../client/http-credentials.ts'
import { systemClock } from '../../../env/time/clock.ts'
import { ConfigException } from '../../../metadata/config/config-exception.ts'
import { once } from '../../../protocol/once.ts'
import type { HttpsSettings } from '../../../security/https-settings.ts'
import type { JaasOptions } from '../../../security/sasl/jaas-config.ts'
import type { Setting, TokenSettings } from '../../../security/sasl/oauth/token-retriever.ts'
import { settingOf } from '../../../security/sasl/oauth/token-settings.ts'
import {
  clientJaas,
  issuedToken,
  tokenSettingsOf,
} from '../../cluster-client/login/configured-login.ts'
import type { ClientProperties } from './command-config.ts'

const PREFIX = 'schema.registry.'
const BASIC_SOURCE = 'basic.auth.credentials.source'
const BEARER_SOURCE = 'bearer.auth.credentials.source'
const INHERITED_TOKEN = 'SASL_OAUTHBEARER_INHERIT'
const SOURCES: Readonly<Record<string, readonly string[]>> = {
  [BASIC_SOURCE]: ['URL', 'USER_INFO', 'SASL_INHERIT'],
  [BEARER_SOURCE]: ['STATIC_TOKEN', 'OAUTHBEARER', INHERITED_TOKEN],
}

/** Each name can have the prefix `schema.registry.`. */
const registrySetting = (properties: ClientProperties, name: string): Setting =>
  settingOf(properties, name, PREFIX + name)

export const registryTls = (properties: ClientProperties): HttpsSettings => ({
  properties,
  prefix: `${PREFIX}ssl.`,
})

/** Describes a login that samsa cannot do, if the properties select one. */
export function unsupportedLogin(properties: ClientProperties): string | undefined {
  for (const [source, supported] of Object.entries(SOURCES)) {
    const { name, value } = registrySetting(properties, source)
    if (value !== undefined && !supported.includes(value.toUpperCase()))
      return `${name} is not supported by samsa unless it is one of ${supported.join(', ')}`
  }
  return undefined
}

/** The login reports invalid settings when it is first used, because a command may not need the registry. */
export function registryLogin(properties: ClientProperties): HttpLogin | undefined {
  const given = (name: string): string | undefined => registrySetting(properties, name).value
  const userInfo = given('basic.auth.user.info')
  const hasOnlyToken = userInfo === undefined && given('bearer.auth.token') !== undefined
  const bearerSource = given(BEARER_SOURCE)?.toUpperCase() ?? (hasOnlyToken && 'STATIC_TOKEN')
  if (bearerSource && SOURCES[BEARER_SOURCE]!.includes(bearerSource))
    return bearerLogin(properties, bearerSource)
  if (given(BASIC_SOURCE)?.toUpperCase() === 'SASL_INHERIT')
    return async () => basicLogin(saslUserInfo(properties))()
  return userInfo === undefined ? undefined : basicLogin(userInfo)
}

function saslUserInfo(properties: ClientProperties): string {
  const { options } = clientJaas(properties)
  if (options.has('username')) return `${options.get('username')}:${options.get('password') ?? ''}`
  throw new ConfigException(`${BASIC_SOURCE}=SASL_INHERIT needs a PLAIN or SCRAM login`)
}

function bearerLogin(properties: ClientProperties, source: string): HttpLogin {
  const setting = (name: string): Setting => registrySetting(properties, `bearer.auth.${name}`)
  const loadToken = once(async (): Promise<() => Promise<string>> => {
    if (source !== 'STATIC_TOKEN')
      return issuedToken(bearerTokenSettings(properties, source), properties, systemClock)
    const { name, value } = setting('token')
    if (value === undefined) throw new ConfigException(`${name} is required for ${source}`)
    return async () => value
  })
  return async () => {
    const token = await loadToken()
    const jaas: JaasOptions =
      source === INHERITED_TOKEN ? clientJaas(properties).options : new Map()
    const cluster = setting('logical.cluster').value
    const pool = setting('identity.pool.id').value ?? jaas.get('extension_identityPoolId')
    return {
      authorization: `Bearer ${await token()}`,
      // Confluent Cloud requires these.
      ...(cluster && { 'target-sr-cluster': cluster }),
      ...(pool && { 'confluent-identity-pool-id': pool }),
    }
  }
}

function bearerTokenSettings(properties: ClientProperties, source: string): TokenSettings {
  const inherited = source === INHERITED_TOKEN ? tokenSettingsOf(properties) : undefined
  const setting = (name: string, fallback?: Setting): Setting => {
    const own = registrySetting(properties, `bearer.auth.${name}`)
    return own.value === undefined ? (fallback ?? own) : own
  }
  const scope = setting('scope').value
  const hasHttpsCa = properties.has('https.ca.location') || properties.has('https.ca.pem')
  return {
    tls: hasHttpsCa ? { properties, prefix: 'https.' } : registryTls(properties),
    ...inherited,
    url: setting('issuer.endpoint.url', inherited?.url),
    clientId: setting('client.id', inherited?.clientId),
    clientSecret: setting('client.secret', inherited?.clientSecret),
    form: { ...inherited?.form, ...(scope && { scope }) },
  }
}
