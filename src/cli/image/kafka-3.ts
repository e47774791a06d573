import { MIN_SEGMENT_BYTES } from '../../metadata/config/stored-configs.js'
import { entriesOf, isAlone, listenerName } from '../../node/node-properties.js'
import {
  STANDARD_AUTHORIZER,
  ZOOKEEPER_AUTHORIZERS,
} from '../../security/acl/authorizer-settings.js'
import {
  CONTROLLER,
  CONTROLLER_NAMES,
  controllerNames,
  interBrokerListener,
  PROTOCOL_MAP,
  type Settings,
  setDefault,
} from './listeners.js'

const VOTERS = 'controller.quorum.voters'
const ROLES = 'process.roles'
const GENERATED_ID = '-1'
const ALONE =
  'ZooKeeper is not used, so this broker is a cluster of its own and does NOT join other brokers that have the ' +
  'same zookeeper.connect. With one broker, ignore this. To form one cluster, give each broker its own ' +
  'KAFKA_BROKER_ID and an empty volume, and list all of them with an unused port in ' +
  `KAFKA_CONTROLLER_QUORUM_VOTERS (${VOTERS}), for example 1@kafka1:9099,2@kafka2:9099,3@kafka3:9099`

/** Converts settings that were valid before Apache Kafka 4, including those of ZooKeeper mode. */
export function upgradeSettings(settings: Settings, warn: (message: string) => void): void {
  const usesZooKeeper = Boolean(settings.get('zookeeper.connect'))
  for (const name of [...settings.keys()]) if (name.startsWith('zookeeper.')) settings.delete(name)
  // Without an ID, a single node uses the one in its data directory.
  if (settings.get('broker.id')?.trim() === GENERATED_ID) settings.delete('broker.id')
  if (ZOOKEEPER_AUTHORIZERS.includes(settings.get('authorizer.class.name')?.trim() ?? '')) {
    settings.set('authorizer.class.name', STANDARD_AUTHORIZER)
  }
  const segmentBytes = Number(settings.get('log.segment.bytes'))
  if (segmentBytes > 0 && segmentBytes < MIN_SEGMENT_BYTES) {
    settings.set('log.segment.bytes', String(MIN_SEGMENT_BYTES))
    warn(`Raised log.segment.bytes=${segmentBytes} to its minimum of ${MIN_SEGMENT_BYTES}`)
  }
  requireInterBrokerListener(settings)
  const voters = settings.get(VOTERS)
  if (voters) {
    settings.set(VOTERS, voters.replaceAll('@:', '@localhost:'))
    if (!settings.has(ROLES) && (usesZooKeeper || !isAlone(settings))) joinQuorum(settings)
  } else if (usesZooKeeper && isAlone(settings)) warn(ALONE)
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

/** Derives the roles and the controller listener of a broker from the list of voters. */
function joinQuorum(settings: Settings): void {
  const nodeId = (settings.get('node.id') ?? settings.get('broker.id'))?.trim()
  if (nodeId === undefined) return
  const own = entriesOf(settings.get(VOTERS)).find((voter) => voter.startsWith(`${nodeId}@`))
  settings.set(ROLES, own === undefined ? 'broker' : 'broker,controller')
  setDefault(settings, CONTROLLER_NAMES, CONTROLLER)
  const [name = CONTROLLER] = controllerNames(settings)
  const add = (setting: string, entries: readonly string[], entry: string): void => {
    if (!entries.map(listenerName).includes(name)) settings.set(setting, `${[...entries, entry]}`)
  }
  if (!settings.has('security.inter.broker.protocol')) {
    setDefault(settings, 'inter.broker.listener.name', interBrokerListener(settings))
  }
  const protocols = 'PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL'
  add(PROTOCOL_MAP, entriesOf(settings.get(PROTOCOL_MAP) ?? protocols), `${name}:PLAINTEXT`)
  if (own === undefined) return
  const listeners = entriesOf(settings.get('listeners') ?? 'PLAINTEXT://:9092')
  add('listeners', listeners, `${name}://${own.slice(own.lastIndexOf(':'))}`)
}
