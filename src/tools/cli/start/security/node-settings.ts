import type { Logger } from '../../../../env/logger.ts'
import { BrokerConfig } from '../../../../metadata/config/broker-config.ts'
import { requiresAuthentication } from '../../../../metadata/config/listener-config.ts'
import {
  entriesOf,
  listenerName,
  type NodeConfiguration,
} from '../../../../node/node-properties.ts'
import { jaasText } from '../../../../protocol/java/jaas-text.ts'
import { LOGIN_MODULES } from '../../../../security/sasl/jaas-config.ts'
import type { BrokerSecurity } from '../../../embedded/nodes/security/broker-security.ts'
import { UsageError } from '../../parsing/usage.ts'
import type { StartArguments } from '../options/arguments.ts'
import type { StartConfiguration } from '../options/configuration.ts'

/** The SASL user that nodes authenticate to each other as. */
const NODE_USER = 'samsa-node'
const PROTOCOLS = 'listener.security.protocol.map'
const SHARED_SETTINGS = [PROTOCOLS, 'inter.broker.listener.name', 'security.inter.broker.protocol']

export interface NodeSettings {
  /** Security settings of this node. Explicit configuration overrides them. */
  readonly own: ReadonlyMap<string, string>
  /** Security settings for joining nodes; undefined if no controller listener uses generated credentials. */
  readonly joining?: ReadonlyMap<string, string>
}

/**
 * Translates `--tls` and `--user` into Kafka settings. Nodes authenticate with SASL/PLAIN if there are
 * users, and with mutual TLS otherwise. SCRAM would need an elected controller first.
 *
 * @param generatedPassword returns a user's generated password, which is stable across restarts
 */
export function nodeSettings(
  { properties, securedControllerListeners }: StartConfiguration,
  security: BrokerSecurity,
  generatedPassword: (user: string) => string,
): NodeSettings {
  const listeners = entriesOf(properties.get('listeners')).map(listenerName)
  const own = new Map(security.settingsOf(listeners))
  if (securedControllerListeners.length === 0) return { own }
  const overrides = new Map([...properties].filter(([name]) => SHARED_SETTINGS.includes(name)))
  const { userNames, passwordOf } = security
  if (passwordOf === undefined) {
    for (const listener of securedControllerListeners) {
      own.set(`listener.name.${listener.toLowerCase()}.ssl.client.auth`, 'required')
    }
  } else {
    const password = passwordOf(NODE_USER) ?? generatedPassword(NODE_USER)
    const login = { username: NODE_USER, password, [`user_${NODE_USER}`]: password }
    // Only this process knows the users, so other brokers need their passwords to serve clients.
    const clients = Object.fromEntries(userNames.map((name) => [`user_${name}`, passwordOf(name)!]))
    own.set('sasl.mechanism.controller.protocol', 'PLAIN')
    for (const listener of listeners) {
      const name = `listener.name.${listener.toLowerCase()}.plain.sasl.jaas.config`
      own.set(name, jaasText(LOGIN_MODULES.plain, login))
      overrides.set(name, jaasText(LOGIN_MODULES.plain, { ...login, ...clients }))
    }
  }
  return { own, joining: new Map([...own, ...overrides]) }
}

/**
 * Warns about controller listeners that explicit configuration leaves open to anonymous clients.
 *
 * @throws UsageError if `--controller-port` would open such a listener
 */
export function checkControllerListeners(
  { controllerPort }: StartArguments,
  { properties, opensControllerListeners }: NodeConfiguration,
  logger: Logger,
): void {
  const config = new BrokerConfig(properties)
  if (config.isOnlyVoter && !opensControllerListeners) return
  for (const listener of config.controllerListeners) {
    if (requiresAuthentication(config, listener)) continue
    const { name, securityProtocol } = listener
    const fix =
      securityProtocol === 'SSL'
        ? `Set listener.name.${name.toLowerCase()}.ssl.client.auth=required`
        : `Remove ${name}:${securityProtocol} from ${PROTOCOLS}`
    const message = `Controller listener ${name} is configured to accept anonymous requests, which bypass --tls and --user. ${fix}`
    if (controllerPort !== undefined) throw new UsageError(`--controller-port: ${message}`)
    logger.warn({ listener: name }, message)
  }
}
