import { OFFSETS_TOPIC } from '../../../coordinator/group/offsets-topic.ts'
import { partitionForKey } from '../../../coordinator/partition-for-key.ts'
import { METADATA_TOPIC, METADATA_TOPIC_ID } from '../../../protocol/metadata-topic.ts'
import { lagsAt, type Position } from '../../admin/inspect/lag.ts'
import { FetchSessions } from '../../capture/explain/story/fetch-sessions.ts'
import type { Background } from '../../capture/explain/story/sentence.ts'
import type { ConsoleContext } from '../context.ts'
import { describeLocalGroup, readsAny } from './local-groups.ts'
import type { DiagramGroup, DiagramPartition, DiagramState } from './model.ts'
import { withProgress } from './progress.ts'
import { type ClusterLayout, RemoteCluster } from './remote-cluster.ts'
import { type Choice, PartitionSelector } from './selection.ts'
import { Traffic } from './traffic.ts'
import { Watcher } from './watcher.ts'

const MAX_CLIENTS = 6
const MAX_GROUPS = 4
const MAX_DESCRIBED_GROUPS = 50

/** Builds the frames of the diagram. It exists only while a diagram is open. */
export class DiagramFrames {
  readonly watcher: Watcher
  readonly #traffic: Traffic
  readonly #remote: RemoteCluster
  readonly #selector: PartitionSelector
  readonly #sessions = new FetchSessions()
  private readonly context: ConsoleContext

  constructor(context: ConsoleContext, onClose: () => void) {
    this.context = context
    this.watcher = new Watcher(context, onClose)
    this.#traffic = new Traffic(context)
    this.#remote = new RemoteCluster(context)
    this.#selector = new PartitionSelector(context.local, (topic, partition) =>
      this.#traffic.activityOf(topic, partition),
    )
  }

  /** @param chosen the topics to draw; empty selects the busiest */
  async next(chosen: Choice, listsRoutine: boolean): Promise<DiagramState> {
    const { local, recording, hasControls } = this.context
    const nowMs = recording.capture.nowMs()
    const layout = this.#layout()
    const background = this.background()
    if (layout !== undefined) this.#traffic.update(background)
    const selection = layout
      ? this.#selector.select(layout.topicsByName, chosen, nowMs)
      : { partitions: new Map<string, number[]>(), notes: ['The topics are not known yet.'] }
    const topics = [...selection.partitions.keys()]
    this.watcher.watch(selection.partitions)
    const nodes = (local ?? this.#remote).nodes()
    const outlines = this.#withRemoteOffsets(this.watcher.partitions(layout, selection.partitions))
    const { described, count } = this.#groups(layout, topics)
    this.watcher.events.observe(nodes, outlines, described)
    const partitions = await Promise.all(outlines.map((each) => this.#withRecords(each)))
    this.watcher.events.observeRecords(partitions)
    this.#traffic.attribute(described, partitions)
    const shown = described.slice(0, MAX_GROUPS)
    const groups = await withProgress(shown, partitions, this.#traffic, (all) => this.#lags(all))
    const active = this.#traffic.clients(topics, background)
    const clients = active
      .slice(0, MAX_CLIENTS)
      .sort((a, b) => b.role.localeCompare(a.role) || a.clientId.localeCompare(b.clientId))
    return {
      nowMs,
      controls: !hasControls ? 'none' : local?.parts ? 'cluster' : 'restart',
      nodes,
      partitions,
      clients,
      groups,
      requests: this.#traffic.requests(
        { nodes, clients, groups },
        topics,
        background,
        listsRoutine,
      ),
      events: this.watcher.events.list(topics, groups),
      notes: [
        ...selection.notes,
        ...(count > groups.length ? [`Showing ${groups.length} of ${count} groups.`] : []),
        ...(active.length > clients.length
          ? [`Showing the ${clients.length} most recent clients.`]
          : []),
        ...(this.#lacksCoordinator(layout)
          ? ['A group coordinator is down, so groups may be missing.']
          : []),
        ...this.#remote.takeNotes(),
      ],
    }
  }

  /** Returns the context in which captured requests are summarized. */
  background(): Background {
    const { recording, fetchSession } = this.context
    const { exchanges } = recording.capture
    const topics = this.#layout()?.topicsById
    return {
      topicName: (id) =>
        id === METADATA_TOPIC_ID ? METADATA_TOPIC : (topics?.get(id)?.name ?? id),
      sessionPartitions: (exchange) => this.#sessions.of(exchange, exchanges, fetchSession),
    }
  }

  #layout(): ClusterLayout | undefined {
    const { local } = this.context
    return local ? local.metadata : this.#remote.metadata()
  }

  #lacksCoordinator(layout: ClusterLayout | undefined): boolean {
    const partitions = [...(layout?.topicsByName.get(OFFSETS_TOPIC)?.partitions.values() ?? [])]
    return partitions.some(
      ({ leader }) => leader < 0 || this.context.local?.broker(leader)?.isRunning === false,
    )
  }

  #withRemoteOffsets(partitions: readonly DiagramPartition[]): DiagramPartition[] {
    const reported = this.#remote.offsets(
      partitions.filter(({ leader }) => leader >= 0 && !this.context.local?.broker(leader)),
    )
    return partitions.map((each) => {
      const offsets = reported.get(each)
      if (offsets === undefined) return each
      const replicas = each.replicas.map((replica) =>
        replica.nodeId === each.leader ? { ...replica, offsets } : replica,
      )
      return { ...each, replicas }
    })
  }

  async #lags(positions: readonly Position[]): Promise<ReadonlyMap<Position, number>> {
    const { local, brokers } = this.context
    const isLocal = ({ place }: Position): boolean => local?.broker(place.leader) !== undefined
    // `brokers` throws during an outage, which only the search tolerates.
    const leader = (topic: string, partition: number) => brokers().leader(topic, partition)
    return new Map([
      ...(await lagsAt({ leader }, positions.filter(isLocal), 'bounded')),
      ...this.#remote.lags(positions.filter((each) => !isLocal(each))),
    ])
  }

  async #withRecords(partition: DiagramPartition): Promise<DiagramPartition> {
    const replicas = partition.replicas.map(async (replica) => {
      const node = this.context.local?.broker(replica.nodeId)
      return {
        ...replica,
        records: node && (await this.watcher.logs.tail(node, partition))?.records,
      }
    })
    return { ...partition, replicas: await Promise.all(replicas) }
  }

  /** Describes the groups that read the topics. Those with members come first. */
  #groups(
    layout: ClusterLayout | undefined,
    topics: readonly string[],
  ): { described: DiagramGroup[]; count: number } {
    if (layout === undefined) return { described: [], count: 0 }
    const { local, brokers } = this.context
    const own = [...(local?.groups() ?? [])]
      .filter((each) => readsAny(each, topics))
      .sort((a, b) => b.group.size - a.group.size)
    const offsets = layout.topicsByName.get(OFFSETS_TOPIC)?.partitions
    const remote = this.#remote
      .groups(
        local ? [...local.remoteBrokers().values()] : brokers().clients,
        this.#traffic.groupIds,
      )
      .filter(({ progress, members }) =>
        [...progress, ...members.flatMap(({ assignment }) => assignment)].some(({ topic }) =>
          topics.includes(topic),
        ),
      )
      .map((group) => ({
        ...group,
        coordinator: offsets?.get(partitionForKey(group.groupId, offsets.size))?.leader,
      }))
    const all = [
      ...remote,
      ...own.slice(0, MAX_DESCRIBED_GROUPS).map((each) => describeLocalGroup(each, topics)),
    ]
    // While a group moves, two brokers can report it.
    const described = [...new Map(all.map((each) => [each.groupId, each])).values()].sort(
      (a, b) =>
        Math.sign(b.members.length) - Math.sign(a.members.length) ||
        a.groupId.localeCompare(b.groupId),
    )
    return { described, count: described.length + Math.max(0, own.length - MAX_DESCRIBED_GROUPS) }
  }
}
