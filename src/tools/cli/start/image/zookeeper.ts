import { entriesOf, isAlone, listenerName } from '../../../../node/node-properties.ts'
import type { Environment } from '../../parsing/environment.ts'
import { jaasConfig } from './bitnami-sasl.ts'
import {
  CONTROLLER,
  CONTROLLER_NAMES,
  controllerNames,
  interBrokerListener,
  listenerProtocols,
  PROTOCOL_MAP,
  type Settings,
  setDefault,
} from './listeners.ts'

const VOTERS = 'controller.quorum.voters'
const ROLES = 'process.roles'
const SUPER_USERS = 'super.users'
/** The principal of the nodes on a controller listener that `SAMSA_CONTROLLER_PASSWORD` secures. */
const OFFSETS_REPLICAS = 'offsets.topic.replication.factor'
const CONTROLLER_USER = 'samsa-controller'

const NODE_ID =
  'set KAFKA_BROKER_ID to a different number on each (in a StatefulSet, BROKER_ID_COMMAND="hostname | sed s/.*-//")'
const VOTER_LIST =
  'set KAFKA_CONTROLLER_QUORUM_VOTERS on each to the IDs and host names of all, with an unused port, for ' +
  'example 1@kafka1:9099,2@kafka2:9099,3@kafka3:9099'
const PASSWORD =
  'set SAMSA_CONTROLLER_PASSWORD to the same secret on each, because the authorizer denies anonymous controllers'
const SCRAM_USERS =
  "set SAMSA_SCRAM_USERS='SCRAM-SHA-256=[name=USER,password=PASSWORD];...' on each to the users that " +
  '`kafka-configs --zookeeper` creates in another container, and remove that command'
const START_TOGETHER =
  'do not let one wait until another is ready (in a StatefulSet, set podManagementPolicy: Parallel and ' +
  "the service's publishNotReadyAddresses: true)"
const EMPTY_VOLUMES = 'start with empty volumes (docker compose down --volumes)'

export interface QuorumContext {
  readonly environment: Environment
  /** Whether a new cluster is created with SCRAM users. */
  readonly hasScramUsers: boolean
  /** Returns the node ID in the data directory, if it is formatted. */
  readonly storedId: () => string | undefined
  readonly warn: (message: string) => void
}

/**
 * Converts a broker of ZooKeeper mode to a KRaft node, or reports the changes that it needs to join a cluster.
 *
 * @throws Error with a user-facing message if the node could never join its quorum
 */
export function replaceZooKeeper(settings: Settings, context: QuorumContext): void {
  const { environment, hasScramUsers, warn } = context
  const usesZooKeeper = Boolean(settings.get('zookeeper.connect'))
  for (const name of [...settings.keys()]) if (name.startsWith('zookeeper.')) settings.delete(name)
  const password = environment.SAMSA_CONTROLLER_PASSWORD || undefined
  const lacksUsers =
    usesZooKeeper && !settings.has(ROLES) && enablesScram(settings) && !hasScramUsers
  const hasVoters = Boolean(settings.get(VOTERS))
  let isSecured = false
  if (hasVoters && !settings.has(ROLES) && (usesZooKeeper || !isAlone(settings))) {
    isSecured = joinQuorum(settings, password, context)
  } else if (!hasVoters && usesZooKeeper && isAlone(settings)) {
    const needsPassword = password === undefined && deniesAnonymousNodes(settings)
    const problem =
      'ZooKeeper is not used, so this broker is a cluster of its own and does NOT join other brokers that have the same zookeeper.connect'
    const remedy = `To form one cluster of the brokers: ${steps(NODE_ID, VOTER_LIST, needsPassword && PASSWORD, lacksUsers && SCRAM_USERS, START_TOGETHER, EMPTY_VOLUMES)}`
    const replicas = Number(settings.get(OFFSETS_REPLICAS))
    if (replicas > 1) {
      throw new Error(
        `${problem}, but ${OFFSETS_REPLICAS}=${replicas} needs ${replicas} brokers. With one broker, set it to 1. ${remedy}`,
      )
    }
    warn(`${problem}. With one broker, ignore this. ${remedy}`)
  }
  if (lacksUsers) {
    warn(
      'SCRAM users in ZooKeeper are not read. Unless you create the users with --bootstrap-server, change ' +
        `the brokers: ${steps(SCRAM_USERS, EMPTY_VOLUMES)}`,
    )
  }
  if (password !== undefined && !isSecured) {
    warn(
      'SAMSA_CONTROLLER_PASSWORD has no effect: it applies only if controller.quorum.voters is set without ' +
        `${ROLES}, and ${PROTOCOL_MAP} does not list the controller listener`,
    )
  }
}

const steps = (...all: readonly (string | false)[]): string =>
  all
    .filter(Boolean)
    .map((step, index) => `(${index + 1}) ${step}`)
    .join('; ')

const enablesScram = (settings: Settings): boolean =>
  [...listenerProtocols(settings).values()].some((protocol) => protocol.startsWith('SASL')) &&
  [...settings].some(
    ([name, value]) => /sasl\.enabled\.mechanisms$/.test(name) && /SCRAM/.test(value),
  )

/** Controllers elect a leader before they can read ACLs, so only super users pass the authorizer. */
const deniesAnonymousNodes = (settings: Settings): boolean =>
  Boolean(settings.get('authorizer.class.name')?.trim()) &&
  !settings.get(SUPER_USERS)?.includes('User:ANONYMOUS')

/**
 * Derives the roles and the controller listener of a broker from the list of voters.
 *
 * @returns whether the password secures the listener
 */
function joinQuorum(
  settings: Settings,
  password: string | undefined,
  { storedId }: QuorumContext,
): boolean {
  const nodeId = (settings.get('node.id') ?? settings.get('broker.id'))?.trim() ?? storedId()
  if (nodeId === undefined) {
    if (isAlone(settings)) return false
    throw new Error(`The brokers in ${VOTERS} need fixed IDs: ${NODE_ID}`)
  }
  setDefault(settings, 'node.id', nodeId)
  const own = entriesOf(settings.get(VOTERS)).find((voter) => voter.startsWith(`${nodeId}@`))
  settings.set(ROLES, own === undefined ? 'broker' : 'broker,controller')
  setDefault(settings, CONTROLLER_NAMES, CONTROLLER)
  const [name = CONTROLLER] = controllerNames(settings)
  const add = (setting: string, defaults: string, entry: string): boolean => {
    const entries = entriesOf(settings.get(setting) ?? defaults)
    const isMissing = !entries.map(listenerName).includes(name)
    if (isMissing) settings.set(setting, `${[...entries, entry]}`)
    return isMissing
  }
  if (!settings.has('security.inter.broker.protocol')) {
    setDefault(settings, 'inter.broker.listener.name', interBrokerListener(settings))
  }
  if (own !== undefined) {
    add('listeners', 'PLAINTEXT://:9092', `${name}://${own.slice(own.lastIndexOf(':'))}`)
  }
  const protocols = 'PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL'
  const protocol = password === undefined ? 'PLAINTEXT' : 'SASL_PLAINTEXT'
  if (!add(PROTOCOL_MAP, protocols, `${name}:${protocol}`)) return false
  if (password !== undefined) requirePassword(settings, name, password)
  else if (!isAlone(settings) && deniesAnonymousNodes(settings)) {
    throw new Error(`The brokers cannot form a cluster: ${PASSWORD}`)
  }
  return password !== undefined
}

/** Configures SASL/PLAIN on the controller listener, with one super user. */
function requirePassword(settings: Settings, listener: string, password: string): void {
  const prefix = `listener.name.${listener.toLowerCase()}`
  const user = [CONTROLLER_USER, password] as const
  settings.set('sasl.mechanism.controller.protocol', 'PLAIN')
  settings.set(`${prefix}.sasl.enabled.mechanisms`, 'PLAIN')
  settings.set(`${prefix}.plain.sasl.jaas.config`, jaasConfig('PLAIN', user, [user]))
  if (!settings.get('authorizer.class.name')?.trim()) return
  const superUsers = [settings.get(SUPER_USERS), `User:${CONTROLLER_USER}`]
  settings.set(SUPER_USERS, superUsers.filter(Boolean).join(';'))
}

/**
 * Splits `SAMSA_SCRAM_USERS` into `--add-scram` values.
 *
 * @throws Error with a user-facing message
 */
export function scramUsersIn({ SAMSA_SCRAM_USERS: text = '' }: Environment): string[] {
  const users = text.split(/(?<=\])[;,\s]+(?=SCRAM-|$)/).flatMap((each) => each.trim() || [])
  if (users.every((user) => /^SCRAM-[\w-]+=\[.*\]$/.test(user))) return users
  throw new Error(
    'SAMSA_SCRAM_USERS: expected entries such as SCRAM-SHA-256=[name=USER,password=PASSWORD], separated by semicolons',
  )
}
