import type { brokerConfigs } from './broker-configs.ts'
import { Config } from './config.ts'
import type { Listener } from './listeners.ts'

/** The broker settings with one listener's overrides applied. */
export type ListenerConfig = Config<typeof brokerConfigs>

/**
 * Applies the overrides for a listener (`listener.name.NAME.SETTING`), then those for one of its SASL
 * mechanisms (`listener.name.NAME.MECHANISM.SETTING`).
 * @param config the broker configuration
 * @throws ConfigException for an invalid value
 */
export function listenerConfig(
  config: ListenerConfig,
  listener: string,
  mechanism?: string,
): ListenerConfig {
  const { originals } = config
  const ofListener = `listener.name.${listener.toLowerCase()}.`
  if (![...originals.keys()].some((name) => name.startsWith(ofListener))) return config
  const settings = new Map(originals)
  const override = (prefix: string) => {
    for (const [name, value] of originals) {
      if (name.startsWith(prefix)) settings.set(name.slice(prefix.length), value)
    }
  }
  override(ofListener)
  if (mechanism !== undefined) override(`${ofListener}${mechanism.toLowerCase()}.`)
  return new Config(config.table, settings)
}

/** Returns whether a listener rejects anonymous clients, through SASL or mutual TLS. */
export function requiresAuthentication(
  config: ListenerConfig,
  { name, securityProtocol }: Listener,
): boolean {
  if (securityProtocol.startsWith('SASL_')) return true
  return (
    securityProtocol === 'SSL' && listenerConfig(config, name).get('ssl.client.auth') === 'required'
  )
}
