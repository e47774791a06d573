import { addressText } from '../../../../env/net/address-text.ts'
import { formatDuration, listed, plural } from '../../../../util/format.ts'
import { hasRegistryClient, hasRegistryFailure } from '../checks/registry.ts'
import { type Evidence, PROBLEM_MS } from '../evidence/evidence.ts'
import { knownLag } from '../evidence/group-lag.ts'
import { COMMAND_CLIENT_ID, clientName } from '../evidence/history-view.ts'
import { readAgain } from '../rules/remedies/consumers.ts'
import { targetOptionsOf } from '../rules/remedies/facts.ts'
import { writeRemedy } from '../rules/remedies/remedy.ts'
import { topicsOf } from './client-runs.ts'
import type { ActivityContext, ObservedClient } from './context.ts'
import { type ClientActivity, groupsOf, type Hint } from './model.ts'

const MAX_TOPICS = 6
const CONTAINER = 'A client in a container needs a broker that was started with `--docker-port`.'

interface HintInput extends ActivityContext {
  /** The described clients, except the samsa command. */
  readonly applications: readonly ClientActivity[]
  /** Those without records that no successful run has replaced. */
  readonly idle: readonly ClientActivity[]
  readonly addresses: string
}

const HINTS: readonly ((input: HintInput) => Hint | undefined)[] = [
  stoppedAfterMetadata,
  neverJoined,
  closedDuringJoin,
  noProducer,
  existingTopics,
  topicsWithoutConsumer,
  topicsAfterSubscription,
  resumedAtEnd,
]

/** Names the usual causes that the broker cannot see, for clients that are absent or stop early. */
export function hintsFor(
  activity: readonly ClientActivity[],
  context: ActivityContext,
): readonly Hint[] {
  const { history, metadata } = context.evidence
  if (!history.isRecorded) return []
  const addresses = listed(metadata.brokers.map(addressText))
  const applications = activity.filter(({ client }) => client !== COMMAND_CLIENT_ID)
  const idle = applications.filter(
    (each) => !each.records && !applications.some((later) => replaces(later, each)),
  )
  if (applications.length > 0)
    return HINTS.flatMap((hint) => hint({ ...context, applications, idle, addresses }) ?? [])
  // An application can fail at the schema registry before it connects to a broker.
  if (hasRegistryFailure(context.evidence)) return []
  const request = hasRegistryClient(context.evidence) ? 'a Kafka request' : 'a request'
  const hasCommand = context.clients.some(({ run }) => run.role !== 'other')
  const text = `No client${hasCommand ? ' except the samsa command' : ''} has sent ${request} in the last ${formatDuration(PROBLEM_MS)}. Usual causes: its bootstrap address is not ${addresses}; a producer exits before \`flush()\`; or a consumer is never started or polled. ${CONTAINER}`
  return [{ text, clients: [], groups: [], topics: [] }]
}

/** Whether a run with records appears to be the next start of a client. */
function replaces(later: ClientActivity, earlier: ClientActivity): boolean {
  if (earlier.isConnected || !later.records || later.client !== earlier.client) return false
  const startAgeMs = later.durationMs + (later.isConnected ? 0 : later.ageMs)
  return (
    startAgeMs <= earlier.ageMs &&
    groupsOf(earlier).every((group) => groupsOf(later).includes(group)) &&
    earlier.topics.every((topic) => later.topics.includes(topic))
  )
}

/** Returns undefined without a client. */
function aboutClients(clients: readonly ClientActivity[], text: string): Hint | undefined {
  if (clients.length === 0) return undefined
  return {
    text,
    clients: [...new Set(clients.map(({ client }) => client))],
    groups: [...new Set(clients.flatMap(groupsOf))],
    topics: [...new Set(clients.flatMap(({ topics }) => topics))],
  }
}

/** Returns undefined without a client. */
function aboutRuns(
  clients: readonly ObservedClient[],
  { history }: Evidence,
  text: string,
): Hint | undefined {
  if (clients.length === 0) return undefined
  return {
    text,
    clients: [...new Set(clients.map(({ run }) => clientName(run.first)))],
    groups: [...new Set(clients.flatMap(({ run }) => run.groupId ?? run.possibleGroups))],
    topics: [...new Set(clients.flatMap(({ run }) => [...topicsOf(run, history)]))],
  }
}

function stoppedAfterMetadata({ idle, addresses, evidence }: HintInput): Hint | undefined {
  // A refused connection has its own problem, and so does one to a controller.
  const refused = evidence.history.failures
    .filter(({ error, api }) => error === undefined || api?.startsWith('Sasl'))
    .map(({ connection }) => connection)
    .concat(evidence.history.connections.filter((each) => each.controllerPort !== undefined))
    .map(clientName)
  return aboutClients(
    idle.filter(
      ({ role, possibleGroups, client }) =>
        role === 'other' && possibleGroups.length === 0 && !refused.includes(client),
    ),
    `Usual causes if a client stops after metadata: a producer exits before \`flush()\` or without awaiting its send; the client was created before a \`fork()\`, and is used in the child process; the client itself rejects a missing topic or partition, a large record, or a recreated topic (franz-go); a consumer is never run, or closes after a short poll; or it cannot reach the advertised address ${addresses}. ${CONTAINER}`,
  )
}

function neverJoined({ idle, addresses, evidence }: HintInput): Hint | undefined {
  const lacksProtocol = evidence.history.connections.some(
    (each) => each.lookups.groups.size > 0 && each.isOfferedConsumerProtocol === false,
  )
  const protocol = lacksProtocol ? 'it uses `group.protocol=consumer`, which needs Kafka 4; ' : ''
  return aboutClients(
    idle.filter(({ role, possibleGroups }) => role === 'other' && possibleGroups.length > 0),
    `Usual causes if a consumer neither joins nor fetches: ${protocol}it does not subscribe or keep polling; its topic, pattern or assigned partition matches nothing; or it cannot reach the advertised address ${addresses} (for a container, see \`--docker-port\`).`,
  )
}

function closedDuringJoin({ clients, idle, evidence }: HintInput): Hint | undefined {
  const hasGivenUp = ({ run }: ObservedClient): boolean =>
    !run.isConnected &&
    run.join?.protocolType === 'consumer' &&
    run.members.every(({ assignments }) => assignments === 0) &&
    idle.some(({ group }) => group === run.groupId) &&
    !evidence.history.failures.some(({ connection }) => run.connections.has(connection))
  return aboutRuns(
    clients.filter(hasGivenUp),
    evidence,
    'A join waits for the other members, or in an empty group for `group.initial.rebalance.delay.ms`. Polls return no records until it completes.',
  )
}

function noProducer({ clients, applications, evidence }: HintInput): Hint | undefined {
  if (clients.some(({ run }) => run.role === 'producer')) return undefined
  if (applications.some(({ role }) => role === 'other')) return undefined
  const hasEmptyTopics = ({ reads }: ObservedClient): boolean =>
    reads.length > 0 && reads.every(({ now }) => now?.highWatermark === 0)
  return aboutRuns(
    clients.filter(hasEmptyTopics),
    evidence,
    'No client has sent a Produce request recently. A producer that exits before `flush()`, or that has another bootstrap address, may not appear here.',
  )
}

/** Lists the topics among which a client has searched without naming one. */
function existingTopics({ idle, evidence }: HintInput): Hint | undefined {
  const hasSearched = ({ role, topics, records }: ClientActivity): boolean =>
    role !== 'admin' && records === 0 && topics.length === 0
  const names = [...evidence.topics.keys()].sort()
  const text =
    names.length === 0 ? 'No topic exists.' : `Existing topics: ${listed(names, MAX_TOPICS)}.`
  return aboutClients(idle.filter(hasSearched), text)
}

function topicsWithoutConsumer({
  unreadTopics,
  applications,
  clients,
  addresses,
}: HintInput): Hint | undefined {
  if (unreadTopics.length === 0) return undefined
  // A consumer that only seeks and commits looks like an admin client.
  const hasRequestedOffsets = ({ run }: ObservedClient): boolean =>
    run.first.clientId !== COMMAND_CLIENT_ID &&
    [...run.connections].some(({ lookups }) =>
      [...lookups.listed.values()].some(({ topic }) => unreadTopics.includes(topic)),
    )
  const mayHaveConsumer =
    applications.some(({ role }) => role === 'consumer' || role === 'other') ||
    clients.some(hasRequestedOffsets)
  const advice = mayHaveConsumer
    ? ''
    : ` No consumer has connected recently. If one is running, check that its bootstrap address is ${addresses}.`
  const text = `Topics with records that no recent application has fetched: ${listed(unreadTopics, MAX_TOPICS)}.${advice}`
  return { text, clients: [], groups: [], topics: unreadTopics }
}

/** A client with a pattern lists all topics, and joins with the names that match. */
function topicsAfterSubscription({ clients, unreadTopics, evidence }: HintInput): Hint | undefined {
  const members = clients.filter(
    ({ run }) =>
      run.isConnected &&
      run.members.length > 0 &&
      [...run.connections].some(({ lookups }) => lookups.hasListedAllTopics),
  )
  const joinedMs = Math.max(...members.map(({ run }) => run.members[0]!.joinedMs))
  const topics = unreadTopics.filter((topic) =>
    evidence.history.isCreatedAfter({ topic, partition: 0 }, joinedMs),
  )
  if (topics.length === 0) return undefined
  const groups = [...new Set(members.map(({ run }) => `group ${run.groupId}`))]
  const isKafkajs = members.every(({ library }) => library === 'kafkajs' || library === 'NestJS')
  const when = isKafkajs
    ? 'when the consumer subscribes again'
    : 'at a metadata refresh or a restart'
  const text = `${listed(topics, MAX_TOPICS)} ${plural(topics.length, 'was', 'were')} created after ${listed(groups)} had subscribed. A pattern matches a new topic only ${when}.`
  const hint = aboutRuns(members, evidence, text)
  return hint && { ...hint, topics }
}

/** Explains the newest group whose consumers have received nothing, because they resumed at the end. */
function resumedAtEnd({ clients, groups, evidence }: HintInput): Hint | undefined {
  for (const [groupId, same] of Map.groupBy(clients, ({ run }) => run.groupId)) {
    const group = groups.get(groupId!)
    if (group === undefined || knownLag(group.partitions) > 0) continue
    const current = same.filter(({ run }, i) => i === 0 || run.isConnected)
    const reads = current
      .flatMap((each) => each.reads)
      .filter(({ now }) => now !== undefined && now.highWatermark > now.logStartOffset)
    const isAtEnd = reads.every(
      ({ startKind, startOffset, received, now }) =>
        startKind === 'committed' && received === 0 && startOffset === now!.highWatermark,
    )
    if (reads.length === 0 || !isAtEnd) continue
    const topics = [...new Set(reads.map(({ topic }) => topic))]
    const facts = { groupId, topics, library: same[0]!.library }
    return aboutRuns(current, evidence, writeRemedy(readAgain, facts, targetOptionsOf(evidence)))
  }
  return undefined
}
