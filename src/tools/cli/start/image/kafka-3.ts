import { type BrokerConfigName, brokerConfigs } from '../../../../metadata/config/broker-configs.ts'
import { oldRelease, RELEASE_SETTING } from '../../../../metadata/config/release-configs.ts'
import { MIN_SEGMENT_BYTES } from '../../../../metadata/config/stored-configs.ts'
import { withoutListenerPrefix } from '../../../../metadata/config/synonyms.ts'
import { entriesOf, listenerName } from '../../../../node/node-properties.ts'
import {
  STANDARD_AUTHORIZER,
  ZOOKEEPER_AUTHORIZERS,
} from '../../../../security/acl/authorizer-settings.ts'
import type { Settings } from './listeners.ts'

const VOTERS = 'controller.quorum.voters'
const ROLES = 'process.roles'
const GENERATED_ID = '-1'
/** The settings that preceded `listeners` and `advertised.listeners`. */
export const LEGACY_ADDRESS: readonly string[] = ['advertised.host.name', 'advertised.port', 'port']

/** Converts settings that were valid before Apache Kafka 4. */
export function upgradeSettings(settings: Settings, warn: (message: string) => void): void {
  // Without an ID, a single node uses the one in its data directory.
  if ([GENERATED_ID, ''].includes(settings.get('broker.id')?.trim() ?? ''))
    settings.delete('broker.id')
  for (const [name, value] of settings) {
    // Before Kafka 4.2, a list can have empty entries (KIP-1161).
    const { type } = brokerConfigs[(withoutListenerPrefix(name) ?? name) as BrokerConfigName] ?? {}
    if (type === 'LIST') settings.set(name, entriesOf(value).join(','))
    if (!name.endsWith('.callback.handler.class')) continue
    settings.set(name, value.replace('.oauthbearer.secured.', '.oauthbearer.'))
  }
  if (ZOOKEEPER_AUTHORIZERS.includes(settings.get('authorizer.class.name')?.trim() ?? '')) {
    settings.set('authorizer.class.name', STANDARD_AUTHORIZER)
  }
  const segmentBytes = Number(settings.get('log.segment.bytes'))
  const isSmall = segmentBytes > 0 && segmentBytes < MIN_SEGMENT_BYTES
  if (isSmall && !oldRelease(settings.get(RELEASE_SETTING))) {
    settings.set('log.segment.bytes', String(MIN_SEGMENT_BYTES))
    warn(`Raised log.segment.bytes=${segmentBytes} to its minimum of ${MIN_SEGMENT_BYTES}`)
  }
  if (settings.has('advertised.listeners')) {
    const unused = LEGACY_ADDRESS.filter((name) => settings.delete(name))
    if (unused.length > 0)
      warn(`Ignoring ${unused.join(', ')}, because the listeners take precedence`)
  }
  requireInterBrokerListener(settings)
  const voters = settings.get(VOTERS)
  if (voters) settings.set(VOTERS, voters.replaceAll('@:', '@localhost:'))
}

/** Names the variable to change, because Kafka's own message mentions only `inter.broker.listener.name`. */
function requireInterBrokerListener(settings: Settings): void {
  const protocol = settings.get('security.inter.broker.protocol')
  const advertised = entriesOf(settings.get('advertised.listeners')).map(listenerName)
  const isBroker = settings.get(ROLES)?.includes('broker') ?? true
  if (!isBroker || !protocol || advertised.length === 0) return
  if (advertised.includes(listenerName(protocol))) return
  throw new Error(
    `security.inter.broker.protocol=${protocol} is not the name of an advertised listener: replace it ` +
      `with inter.broker.listener.name (KAFKA_INTER_BROKER_LISTENER_NAME), set to one of ${advertised.join(', ')}`,
  )
}
