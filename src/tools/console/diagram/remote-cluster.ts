import type { RequestClient } from '../../../client/node-client.ts'
import { systemClock } from '../../../env/time/clock.ts'
import type { PartitionImage } from '../../../metadata/topic.ts'
import { partitionName } from '../../../protocol/topic-partition.ts'
import { listGroups } from '../../admin/groups.ts'
import { ifSupported } from '../../admin/if-supported.ts'
import { committedOffsets, describeGroup } from '../../admin/inspect/groups.ts'
import { lagsAt, offsetsAfter, type Position } from '../../admin/inspect/lag.ts'
import { partitionIndexes, partitionOffsets } from '../../admin/inspect/offsets.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import { fetchMetadata } from '../../cluster-client/metadata.ts'
import { quorumView } from '../cluster/quorum.ts'
import type { ConsoleContext } from '../context.ts'
import { ReassignmentProbe } from '../reassignment-probe.ts'
import { type ReplicaChanges, replicaChanges } from '../replication.ts'
import type { DiagramGroup, DiagramNode, DiagramPartition, LogOffsets } from './model.ts'
import { RecentMap } from './recent-map.ts'

const REFRESH_MS = 1000
/** Age in ms at which a result counts as unknown. */
const MAX_AGE_MS = 5000
const MAX_QUERIES = 200
const MAX_GROUPS_PER_BROKER = 20

export interface TopicLayout {
  readonly name: string
  readonly id: string
  readonly partitions: ReadonlyMap<
    number,
    Pick<PartitionImage, 'leader' | 'leaderEpoch' | 'replicas' | 'isr'> & ReplicaChanges
  >
}

export interface ClusterLayout {
  readonly topicsByName: ReadonlyMap<string, TopicLayout>
  readonly topicsById: ReadonlyMap<string, TopicLayout>
}

interface Query {
  startedMs: number
  isPending: boolean
  result?: { readonly atMs: number; readonly value: unknown } | undefined
  problem?: string | undefined
}

/**
 * Describes the nodes in other processes through the protocol. Methods return the last result and refresh it
 * in the background, so that an unresponsive node cannot delay the diagram.
 */
export class RemoteCluster {
  readonly #queries = new RecentMap<string, Query>(MAX_QUERIES)
  readonly #reassignments = new ReassignmentProbe(systemClock)
  readonly #notes = new Set<string>()
  private readonly context: ConsoleContext

  constructor(context: ConsoleContext) {
    this.context = context
  }

  /** Returns the problems since the last call. */
  takeNotes(): string[] {
    const notes = [...this.#notes]
    this.#notes.clear()
    return notes
  }

  metadata(): (ClusterLayout & { readonly nodes: readonly DiagramNode[] }) | undefined {
    return this.#latest('the topics', async () => {
      const { brokers, topics } = await fetchMetadata(this.context.brokers())
      const pending = await this.#reassignments.finder(this.context)(topics)
      const layouts = topics.map(
        ({ name, topicId, partitions }): TopicLayout => ({
          name: name!,
          id: topicId,
          partitions: new Map(
            partitions.map((each) => [
              each.partitionIndex,
              {
                leader: each.leaderId,
                leaderEpoch: each.leaderEpoch,
                replicas: each.replicaNodes,
                isr: each.isrNodes,
                ...replicaChanges(pending(name!, each.partitionIndex)),
              },
            ]),
          ),
        }),
      )
      return {
        nodes: brokers.map(
          ({ nodeId }): DiagramNode => ({ nodeId, role: 'broker', state: 'remote' }),
        ),
        topicsByName: new Map(layouts.map((each) => [each.name, each])),
        topicsById: new Map(layouts.map((each) => [each.id, each])),
      }
    })
  }

  nodes(): DiagramNode[] {
    const { quorumClient, brokers } = this.context
    const view = this.#latest('the controller quorum', async () =>
      ifSupported(quorumView({ client: quorumClient ?? brokers().client })),
    )
    const voters = (view?.replicas ?? []).filter(({ role }) => role !== 'observer')
    const controllers = voters.map(
      ({ nodeId, role: name }): DiagramNode => ({
        nodeId,
        role: 'controller',
        state: 'remote',
        quorum: name === 'leader' ? { name, epoch: view!.epoch } : { name },
      }),
    )
    return [...(this.metadata()?.nodes ?? []), ...controllers].sort((a, b) => a.nodeId - b.nodeId)
  }

  /** Returns the offsets that the partitions' leaders report. */
  offsets(
    partitions: readonly DiagramPartition[],
  ): ReadonlyMap<DiagramPartition, LogOffsets | undefined> {
    const entries = [...Map.groupBy(partitions, ({ leader }) => leader)].flatMap(
      ([leader, led]) => {
        const load = async () => {
          const client = this.context.brokers().leader(led[0]!.topic, led[0]!.partition)
          return partitionOffsets(onlyBroker(client, this.context.brokers()), partitionIndexes(led))
        }
        const found = this.#latest(
          `the offsets on broker ${leader}`,
          load,
          led.map(partitionName).join(),
        )
        return led.map((each) => [each, found?.get(each.topic, each.partition)] as const)
      },
    )
    return new Map(entries)
  }

  /** Until the next refresh, the records after a new position count as readable. */
  lags(positions: readonly Position[]): ReadonlyMap<Position, number> {
    if (positions.length === 0) return new Map()
    const keyOf = ({ place, offset }: Position): string =>
      `${partitionName(place)} ${offset} ${place.highWatermark}`
    const found = this.#latest('the lag', async () => {
      const lags = await lagsAt(this.context.brokers(), positions, 'bounded')
      return new Map([...lags].map(([position, lag]) => [keyOf(position), lag]))
    })
    return new Map(positions.map((each) => [each, found?.get(keyOf(each)) ?? offsetsAfter(each)]))
  }

  /**
   * @param active the ids of the groups in recent requests, which are described first
   * @returns the groups without their coordinators
   */
  groups(clients: readonly RequestClient[], active: ReadonlySet<string>): DiagramGroup[] {
    return clients.flatMap((client, index) => {
      const load = async () => {
        const listed = (await listGroups(client)).map(({ groupId }) => groupId).sort()
        const ids = listed.toSorted((a, b) => Number(active.has(b)) - Number(active.has(a)))
        const brokers = onlyBroker(client, this.context.brokers())
        const groups = await Promise.all(
          ids.slice(0, MAX_GROUPS_PER_BROKER).map((id) => remoteGroup(brokers, id)),
        )
        return { groups, isPartial: ids.length > groups.length }
      }
      const found = this.#latest('the groups of a broker', load, `${index}`)
      if (found?.isPartial)
        this.#notes.add(`Only ${MAX_GROUPS_PER_BROKER} groups of each remote broker are examined.`)
      return found?.groups.filter(({ state }) => state !== 'Dead') ?? []
    })
  }

  #latest<T>(subject: string, load: () => Promise<T>, variant = ''): T | undefined {
    const { nowMs } = this.context.recording.capture
    const key = `${subject}/${variant}`
    const query = this.#queries.get(key) ?? { startedMs: -Infinity, isPending: false }
    this.#queries.set(key, query)
    if (!query.isPending && nowMs() - query.startedMs >= REFRESH_MS) {
      query.startedMs = nowMs()
      query.isPending = true
      const finish = (result: Query['result'], problem?: string) =>
        Object.assign(query, { result, problem, isPending: false })
      load().then(
        (value) => finish({ atMs: nowMs(), value }),
        (error: Error) => finish(undefined, error.message),
      )
    }
    const problem = nowMs() - query.startedMs > MAX_AGE_MS ? 'no response' : query.problem
    if (problem !== undefined) this.#notes.add(`Cannot describe ${subject}: ${problem}.`)
    return query.result && nowMs() - query.result.atMs <= MAX_AGE_MS
      ? (query.result.value as T)
      : undefined
  }
}

/** Routes every request to one broker, whose id is unknown. */
const onlyBroker = (client: RequestClient, { clock }: Brokers): Brokers => ({
  client,
  clients: [client],
  nodeIds: [-1],
  clock,
  leader: () => client,
  coordinator: () => client,
  waitForGroupsLoaded: async () => {},
  waitForMetadata: async () => {},
})

async function remoteGroup(brokers: Brokers, groupId: string): Promise<DiagramGroup> {
  const [{ type, state, members }, offsets] = await Promise.all([
    describeGroup(brokers, groupId),
    committedOffsets(brokers, groupId),
  ])
  return {
    groupId,
    type,
    state,
    coordinator: undefined,
    members: members.map(({ memberId, clientId, assignment }) => ({
      memberId,
      clientId,
      assignment: assignment.flatMap(({ topic, partitions }) =>
        partitions.map((partition) => ({ topic, partition })),
      ),
    })),
    progress: offsets.map(({ topic, partition, offset }) => ({
      topic,
      partition,
      committed: offset,
    })),
  }
}
