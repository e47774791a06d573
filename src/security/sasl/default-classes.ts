import { isScram } from './scram/mechanism.ts'

const SECURITY = 'org.apache.kafka.common.security'
const OAUTH = 'oauthbearer.internals'

/** For each class setting, the class that Kafka uses with a mechanism if the setting is absent. */
function defaultClasses(mechanism: string): Readonly<Record<string, string>> {
  if (mechanism === 'OAUTHBEARER') {
    return {
      'sasl.server.callback.handler.class': `${OAUTH}.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler`,
      'sasl.login.callback.handler.class': `${OAUTH}.unsecured.OAuthBearerUnsecuredLoginCallbackHandler`,
      'sasl.client.callback.handler.class': `${OAUTH}.OAuthBearerSaslClientCallbackHandler`,
      'sasl.login.class': `${OAUTH}.OAuthBearerRefreshingLogin`,
    }
  }
  return {
    'sasl.server.callback.handler.class': isScram(mechanism)
      ? 'scram.internals.ScramServerCallbackHandler'
      : 'plain.internals.PlainServerCallbackHandler',
    'sasl.login.callback.handler.class': 'authenticator.AbstractLogin$DefaultLoginCallbackHandler',
    'sasl.client.callback.handler.class': 'authenticator.SaslClientCallbackHandler',
    'sasl.login.class': 'authenticator.DefaultLogin',
  }
}

/** Returns whether a setting, without its listener prefix, names Kafka's default class for the mechanism. */
export function isDefaultClass(setting: string, mechanism: string, value: string): boolean {
  const name = defaultClasses(mechanism.trim().toUpperCase())[setting]
  return name !== undefined && value.trim() === `${SECURITY}.${name}`
}
