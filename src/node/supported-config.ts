import { RACK_AWARE_SELECTOR } from '../broker/replication/nearest-replica.ts'
import { assignorOf } from '../coordinator/group/consumer/assignors.ts'
import { matchesName } from '../coordinator/group/modern/assignor.ts'
import { simpleAssignor } from '../coordinator/group/share/simple-assignor.ts'
import type { BrokerConfig } from '../metadata/config/broker-config.ts'
import { ConfigException } from '../metadata/config/config-exception.ts'
import { STREAMS_ASSIGNOR } from '../metadata/config/group-configs.ts'
import { authorizerSettings } from '../security/acl/authorizer-settings.ts'

const STICKY_CLASS = 'org.apache.kafka.coordinator.group.streams.assignor.StickyTaskAssignor'
const SECURITY = 'org.apache.kafka.common.security'
/** For each class setting, the Kafka classes whose behaviour samsa implements. */
export const KNOWN_CLASSES: Readonly<Record<string, readonly string[]>> = {
  'principal.builder.class': [`${SECURITY}.authenticator.DefaultKafkaPrincipalBuilder`],
  'ssl.engine.factory.class': [
    `${SECURITY}.ssl.DefaultSslEngineFactory`,
    `${SECURITY}.ssl.CommonNameLoggingSslEngineFactory`,
  ],
}

/**
 * Rejects settings that are valid in Kafka but unsupported in samsa.
 *
 * @throws ConfigException
 */
export function requireSupported(config: BrokerConfig): void {
  const unknown = config.get('group.consumer.assignors').find((name) => !assignorOf(name))
  if (unknown !== undefined) {
    throw new ConfigException(
      `group.consumer.assignors names ${unknown}; only uniform and range are supported`,
    )
  }
  // Kafka accepts exactly one share assignor.
  const [first, ...others] = config.get('group.share.assignors')
  if (others.length > 0 || !matchesName(simpleAssignor, first!)) {
    throw new ConfigException(
      `group.share.assignors is ${[first, ...others]}; only simple is supported`,
    )
  }
  const taskAssignors = config.get('group.streams.assignors')
  if (taskAssignors.length > 1 || ![STREAMS_ASSIGNOR, STICKY_CLASS].includes(taskAssignors[0]!)) {
    throw new ConfigException(
      `group.streams.assignors is ${taskAssignors}; only sticky is supported`,
    )
  }
  const selector = config.get('replica.selector.class')
  if (selector !== null && selector !== RACK_AWARE_SELECTOR) {
    throw new ConfigException(
      `replica.selector.class names ${selector}; only ${RACK_AWARE_SELECTOR} is supported`,
    )
  }
  for (const name of ['principal.builder.class', 'ssl.engine.factory.class'] as const) {
    const value = config.get(name)
    const known = KNOWN_CLASSES[name]!
    if (value === null || known.includes(value)) continue
    throw new ConfigException(`${name} names ${value}, but samsa cannot load Java classes`)
  }
  authorizerSettings(config)
}
