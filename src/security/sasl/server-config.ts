import type { ClientLogin } from '../../client/authentication.ts'
import { readNamedFile } from '../../env/disk/host-files.ts'
import type { Logger } from '../../env/logger.ts'
import type { Random } from '../../env/random.ts'
import type { Clocks } from '../../env/time/clock.ts'
import type { BrokerConfig } from '../../metadata/config/broker-config.ts'
import { ConfigException } from '../../metadata/config/config-exception.ts'
import { listenerConfig } from '../../metadata/config/listener-config.ts'
import { textOrLatin1 } from '../../util/text.ts'
import { clientLogin } from './client-login.ts'
import type { CredentialSource } from './credentials.ts'
import { isDefaultClass } from './default-classes.ts'
import type { MechanismServer, Step } from './exchange.ts'
import { IAM_MECHANISMS, IAM_USERS, type IamUsers, parseIamUsers } from './iam/users.ts'
import {
  jaasOption,
  LOGIN_MODULES,
  type LoginModule,
  parseJaasConfig,
  parseJaasFile,
} from './jaas-config.ts'
import { oauthServer } from './oauth/server.ts'
import { signedValidator } from './oauth/signed-validator.ts'
import { cachedToken } from './oauth/token-cache.ts'
import { tokenRetriever } from './oauth/token-retriever.ts'
import { kafkaTokenSettings } from './oauth/token-settings.ts'
import { unsecuredValidator } from './oauth/unsecured-validator.ts'
import { plainServer } from './plain.ts'
import { type EnabledMechanism, SaslServer } from './sasl-server.ts'
import { isScram } from './scram/mechanism.ts'
import { scramServer } from './scram/server.ts'

const SECTION = 'KafkaServer'
const JAAS_CONFIG = 'sasl.jaas.config'
const CALLBACKS = 'sasl.server.callback.handler.class'
const LOGIN_CALLBACKS = 'sasl.login.callback.handler.class'
/** The handler that retrieves tokens from an identity provider. */
const LOGIN_HANDLER = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler'
/** The handler that requires signed tokens. Without it, tokens are unsecured. */
const VALIDATOR_HANDLER =
  'org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler'

export interface SaslEnvironment {
  readonly clocks: Clocks
  readonly random: Random
  readonly logger: Logger
  readonly credentials: CredentialSource
}

/**
 * Creates a listener's SASL server from the node configuration.
 * @throws ConfigException for invalid or unsupported settings
 */
export function saslServer(
  config: BrokerConfig,
  listener: string,
  environment: SaslEnvironment,
): SaslServer {
  const settings = listenerConfig(config, listener)
  const names = settings.get('sasl.enabled.mechanisms')
  return new SaslServer({
    mechanisms: new Map(
      names.map((name) => [name, enabledMechanism(config, listener, name, environment)]),
    ),
    maxReceiveBytes: settings.get('sasl.server.max.receive.size'),
    failureDelayMs: config.get('connection.failed.authentication.delay.ms'),
    clock: environment.clocks.pacing,
    logger: environment.logger,
  })
}

function enabledMechanism(
  config: BrokerConfig,
  listener: string,
  name: string,
  environment: SaslEnvironment,
): EnabledMechanism {
  requireKnown(config, listener, name)
  const settings = listenerConfig(config, listener, name)
  const maxReauthMs = settings.get('connections.max.reauth.ms')
  if (usesIam(config, listener, name)) {
    return { server: iamServer(name, iamUsers(config), environment), maxReauthMs }
  }
  const modules = serverModules(config, listener, name)
  const isSigned = hasHandler(config, listener, name, CALLBACKS)
  const now = () => environment.clocks.pacing.now()
  return {
    server: isSigned
      ? oauthServer(signedValidator(settings, environment.clocks.pacing, environment.logger), now)
      : mechanismServer(config, name, modules, environment),
    maxReauthMs,
  }
}

/** Returns whether a mechanism expects MSK IAM logins. An identity provider's tokens take precedence. */
function usesIam(config: BrokerConfig, listener: string, mechanism: string): boolean {
  if (!IAM_MECHANISMS.includes(mechanism)) return false
  if (hasHandler(config, listener, mechanism, CALLBACKS)) return false
  return mechanism === 'AWS_MSK_IAM' || config.own.get(IAM_USERS) !== null
}

/** Warns if a broker has IAM users that cannot log in on any listener. */
export function reportUnusedIamUsers(config: BrokerConfig, logger: Logger): void {
  if (config.own.get(IAM_USERS) === null || !config.hasRole('broker')) return
  for (const { name, securityProtocol } of config.brokerListeners) {
    if (!securityProtocol.startsWith('SASL_')) continue
    const mechanisms = listenerConfig(config, name).get('sasl.enabled.mechanisms')
    if (mechanisms.some((mechanism) => usesIam(config, name, mechanism))) return
  }
  logger.warn(
    { configs: [IAM_USERS] },
    `${IAM_USERS} has no effect: it needs a SASL listener with AWS_MSK_IAM or OAUTHBEARER in sasl.enabled.mechanisms`,
  )
}

function iamUsers(config: BrokerConfig): IamUsers {
  const text = config.own.get(IAM_USERS)
  if (text === null) throw new ConfigException(`AWS_MSK_IAM requires ${IAM_USERS}=KEY_ID:SECRET`)
  const entries = text.split(',').map((entry) => entry.trim())
  try {
    return parseIamUsers(entries, IAM_USERS)
  } catch (error) {
    throw new ConfigException((error as Error).message)
  }
}

/** Loads the verifier at the first login. Each login is a single message. */
function iamServer(
  mechanism: string,
  users: IamUsers,
  { clocks, random }: SaslEnvironment,
): MechanismServer {
  const now = () => clocks.pacing.now()
  const next = async (message: Buffer): Promise<Step> => {
    const { iamExchange } = await import('./iam/exchange.ts')
    return iamExchange(mechanism, { users, now, random }).next(message)
  }
  return { begin: () => ({ next }) }
}

/**
 * Creates the SASL client with which this node authenticates to a listener of other nodes.
 * @throws ConfigException for invalid or unsupported settings
 */
export function nodeLogin(
  config: BrokerConfig,
  listener: string,
  mechanism: string,
  { clocks, random, logger }: SaslEnvironment,
): ClientLogin {
  if (usesIam(config, listener, mechanism)) {
    throw new ConfigException(
      `Nodes cannot use IAM logins (${mechanism}) on listener ${listener}: enable PLAIN, and select it with ` +
        'sasl.mechanism.inter.broker.protocol or sasl.mechanism.controller.protocol',
    )
  }
  const modules = serverModules(config, listener, mechanism)
  const options = { mechanism, modules, random, clock: clocks.pacing }
  if (!hasHandler(config, listener, mechanism, LOGIN_CALLBACKS)) return clientLogin(options)
  const { originals } = listenerConfig(config, listener, mechanism)
  // The retriever needs no retries, because a node reconnects.
  const retrieve = tokenRetriever(kafkaTokenSettings(originals, modules[0]!.options), clocks.pacing)
  const token = cachedToken(retrieve, clocks.pacing, ({ message }) =>
    logger.warn({ reason: message }, 'OAuth token retrieval failed; using the previous token'),
  )
  return clientLogin({ ...options, token })
}

function mechanismServer(
  config: BrokerConfig,
  name: string,
  modules: readonly LoginModule[],
  { clocks, random, credentials }: SaslEnvironment,
): MechanismServer {
  if (isScram(name)) return scramServer(name, credentials, random, config.servesLegacyVersions)
  if (name === 'PLAIN') {
    return plainServer(
      (user) =>
        credentials.password?.(user) ?? jaasOption(modules, LOGIN_MODULES.plain, `user_${user}`),
    )
  }
  const now = () => clocks.pacing.now()
  return oauthServer(unsecuredValidator(modules[0]!.options, now), now)
}

/** Returns a setting's name with the listener and mechanism prefix that it requires. */
const nameFor = (listener: string, mechanism: string, setting: string): string =>
  `listener.name.${listener.toLowerCase()}.${mechanism.toLowerCase()}.${setting}`

/**
 * Returns whether a handler setting selects signed tokens from an identity provider.
 * @throws ConfigException if it names neither that handler nor Kafka's default
 */
function hasHandler(
  { originals }: BrokerConfig,
  listener: string,
  mechanism: string,
  kind: typeof CALLBACKS | typeof LOGIN_CALLBACKS,
): boolean {
  const setting = nameFor(listener, mechanism, kind)
  const handler = originals.get(setting)?.trim()
  if (handler === undefined || isDefaultClass(kind, mechanism, handler)) return false
  const known = kind === CALLBACKS ? VALIDATOR_HANDLER : LOGIN_HANDLER
  if (handler === known && mechanism === 'OAUTHBEARER') return true
  throw new ConfigException(`Unsupported ${setting} ${handler}: samsa cannot load Java classes`)
}

function requireKnown(config: BrokerConfig, listener: string, name: string): void {
  if (isScram(name) || name === 'PLAIN' || name === 'OAUTHBEARER' || name === 'AWS_MSK_IAM') return
  const isDefault = !listenerConfig(config, listener).originals.has('sasl.enabled.mechanisms')
  const where = isDefault
    ? `sasl.enabled.mechanisms is not set for listener ${listener} and defaults to ${name}`
    : `sasl.enabled.mechanisms of listener ${listener} includes ${name}`
  throw new ConfigException(
    `${where}; only PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER and AWS_MSK_IAM are supported`,
  )
}

/**
 * Loads a listener's login modules (Kafka's `JaasContext.loadServerContext`). `sasl.jaas.config` applies only
 * with a listener and mechanism prefix.
 */
export function serverModules(
  { originals, jaasFile }: BrokerConfig,
  listener: string,
  mechanism: string,
): readonly LoginModule[] {
  const scope = listener.toLowerCase()
  const setting = nameFor(listener, mechanism, JAAS_CONFIG)
  const text = originals.get(setting)
  const modules =
    text === undefined
      ? jaasFile === null
        ? undefined
        : modulesIn(jaasFile, scope)
      : [named(setting, () => parseJaasConfig(text))]
  if (modules === undefined) {
    const file = jaasFile === null ? '' : ` ${jaasFile}`
    throw new ConfigException(
      `Could not find a '${SECTION}' or '${scope}.${SECTION}' entry in the JAAS configuration${file}: ` +
        `${setting} is not set (servers ignore ${JAAS_CONFIG} without this prefix)`,
    )
  }
  if (mechanism === 'OAUTHBEARER' && modules.length !== 1) {
    throw new ConfigException(
      `Must supply exactly 1 non-null JAAS mechanism configuration (size was ${modules.length}): ` +
        `OAUTHBEARER cannot share a section with other login modules, so set ${setting}`,
    )
  }
  const unknown = modules.find(({ name }) => !Object.values<string>(LOGIN_MODULES).includes(name))
  if (unknown === undefined) return modules
  const reason = unknown.name.endsWith('.Krb5LoginModule')
    ? 'does not support Kerberos'
    : 'cannot load Java classes'
  throw new ConfigException(
    `No LoginModule found for ${unknown.name} (${text === undefined ? jaasFile : setting}): samsa ${reason}, so remove this entry`,
  )
}

/** Returns the listener's own section, or else the shared one. */
function modulesIn(path: string, scope: string): readonly LoginModule[] | undefined {
  return named(path, () => {
    const file = parseJaasFile(textOrLatin1(readNamedFile(path)))
    return file.get(`${scope}.${SECTION}`) ?? file.get(SECTION)
  })
}

/** Adds the setting's name to any error. */
function named<T>(setting: string, parse: () => T): T {
  try {
    return parse()
  } catch (error) {
    throw new ConfigException(`${(error as Error).message} (${setting})`)
  }
}
