// Reads the settings of a token request from the properties of Kafka's, librdkafka's or Strimzi's client.

import { ConfigException } from '../../../metadata/config/config-exception.ts'
import { hasLibrdkafkaNames } from '../../librdkafka-names.ts'
import type { JaasOptions } from '../jaas-config.ts'
import type { Setting, TokenSettings } from './token-retriever.ts'

type Properties = ReadonlyMap<string, string>

export const TOKEN_URL = 'sasl.oauthbearer.token.endpoint.url'
export const URL_ENCODE = 'sasl.oauthbearer.header.urlencode'
/** Strimzi's options that select another identity than the client's. */
const OTHER_STRIMZI_LOGIN =
  /^oauth\.(access\.token$|(access|refresh)\.token\.location|refresh\.token|password\.grant|client\.assertion)/

/** Returns the first of the names that has a value, or else the first name. */
export function settingOf(properties: Properties, ...names: string[]): Setting {
  const name = names.find((each) => properties.get(each)?.trim()) ?? names[0]!
  return { name, value: properties.get(name)?.trim() || undefined }
}

/** @param options the options of the login module */
export function kafkaTokenSettings(properties: Properties, options: JaasOptions): TokenSettings {
  const all = new Map([...options, ...properties])
  const isLibrdkafka = hasLibrdkafkaNames(properties) && !options.has('clientId')
  const credential = (part: string, option: string): Setting => {
    const names = [`sasl.oauthbearer.client.credentials.client.${part}`, option]
    return settingOf(all, ...(isLibrdkafka ? [`sasl.oauthbearer.client.${part}`] : []), ...names)
  }
  return {
    url: settingOf(properties, TOKEN_URL),
    clientId: credential('id', 'clientId'),
    clientSecret: credential('secret', 'clientSecret'),
    form: { scope: settingOf(all, 'sasl.oauthbearer.scope', 'scope').value },
    encodesCredentials: properties.get(URL_ENCODE)?.trim().toLowerCase() === 'true',
    tls: isLibrdkafka ? { properties, prefix: 'https.' } : jaasTls(options, 'ssl.'),
  }
}

/** @throws ConfigException for another grant than client credentials */
export function strimziTokenSettings(options: JaasOptions): TokenSettings {
  const other = options.keys().find((name) => OTHER_STRIMZI_LOGIN.test(name))
  if (other !== undefined) {
    throw new ConfigException(
      `The option ${other} of sasl.jaas.config is not supported by samsa. Replace it with oauth.client.id and oauth.client.secret`,
    )
  }
  return {
    url: settingOf(options, 'oauth.token.endpoint.uri'),
    clientId: settingOf(options, 'oauth.client.id'),
    clientSecret: settingOf(options, 'oauth.client.secret'),
    form: { scope: options.get('oauth.scope'), audience: options.get('oauth.audience') },
    tls: jaasTls(options, 'oauth.ssl.'),
  }
}

const jaasTls = (options: JaasOptions, prefix: string): TokenSettings['tls'] => ({
  properties: options,
  prefix,
  place: 'sasl.jaas.config',
})
