import { useRef } from 'preact/hooks'
import { partitionName } from '../../../../protocol/topic-partition.ts'
import {
  type DiagramGroup,
  type DiagramPartition,
  type DiagramRecord,
  type DiagramReplica,
  isDown,
  isSamePartition,
  leaderOf,
  TAIL_OFFSETS,
} from '../../diagram/model.ts'
import { replicationFactor } from '../../replication.ts'
import { Tag } from '../components/display.tsx'
import { ReplicationTag } from '../components/replication-tag.tsx'
import {
  CELL_WIDTH,
  Cells,
  Gaps,
  LagBar,
  Mark,
  type OffsetWindow,
  type Replication,
} from './cells.tsx'
import type { PartProps } from './details.tsx'
import { Name } from './name.tsx'
import { useWidth } from './use-width.ts'

/** Width in px of a row without its cells and its end offset. */
const MARGIN_WIDTH = 166
const DIGIT_WIDTH = 8
const MIN_DIGITS = 5
const MIN_CELLS = 1

/** Draws the replicas of each partition, aligned by offset. */
export function Logs({ state, onSelect }: PartProps) {
  const element = useRef<HTMLDivElement>(null)
  const digits = state.partitions.map((each) => `${windowOf(each, 0).end}`.length)
  const endWidth = Math.max(MIN_DIGITS, ...digits) * DIGIT_WIDTH + 2
  const groupIds = state.groups.map(({ groupId }) => groupId)
  const fitting = Math.floor((useWidth(element) - MARGIN_WIDTH - endWidth) / CELL_WIDTH)
  const cells = Math.max(MIN_CELLS, Math.min(fitting, TAIL_OFFSETS))
  const down = state.nodes
    .filter((node) => node.role === 'broker' && isDown(node))
    .map(({ nodeId }) => nodeId)
  return (
    <div class="dg-logs" ref={element} style={{ '--end': `${endWidth}px` }}>
      {state.partitions.map((partition) => {
        const window = windowOf(partition, cells)
        return (
          <section
            key={partitionName(partition)}
            class="dg-partition panel"
            aria-label={partitionName(partition)}
          >
            <Heading partition={partition} down={down} />
            {partition.replicas.map((replica) => (
              <ReplicaRows
                key={replica.nodeId}
                partition={partition}
                replica={replica}
                isDown={down.includes(replica.nodeId)}
                window={window}
                onSelect={onSelect}
              />
            ))}
            {state.groups.map((group) => (
              <GroupRow
                key={group.groupId}
                partition={partition}
                group={group}
                peers={groupIds}
                window={window}
              />
            ))}
          </section>
        )
      })}
      {state.partitions.length === 0 && (
        <p class="panel explained">
          Partitions appear here, with the log of each replica, when a topic is created.
        </p>
      )}
    </div>
  )
}

function windowOf({ replicas }: DiagramPartition, cells: number): OffsetWindow {
  const ends = replicas.map(({ offsets }) => offsets?.logEndOffset ?? offsets?.highWatermark ?? 0)
  const start = Math.max(0, Math.max(...ends) - cells)
  return { start, end: start + cells }
}

function Heading({ partition, down }: { partition: DiagramPartition; down: readonly number[] }) {
  const { leaderEpoch, isr, minIsr, addingReplicas } = partition
  const offsets = leaderOf(partition)?.offsets
  const downInIsr = isr.filter((id) => down.includes(id)).length
  return (
    <header>
      <h2>{partitionName(partition)}</h2>
      <small>leader epoch {leaderEpoch}</small>
      <small>
        ISR {isr.length} of {replicationFactor(partition)}
        {addingReplicas.length > 0 && ` + ${addingReplicas.length} adding`}
        {downInIsr > 0 && ` (${downInIsr} down)`}, min {minIsr ?? 'unknown'}
      </small>
      <small>
        <i class="dg-hw" /> high watermark <b>{offsets?.highWatermark ?? 'unknown'}</b>
      </small>
      {offsets && offsets.lastStableOffset < offsets.highWatermark && (
        <small>
          <i class="dg-lso" /> last stable offset <b>{offsets.lastStableOffset}</b>
        </small>
      )}
      {offsets && offsets.logStartOffset > 0 && (
        <small>log start offset {offsets.logStartOffset}</small>
      )}
      <ReplicationTag {...partition} inSync={isr} />
    </header>
  )
}

interface RowProps {
  readonly partition: DiagramPartition
  readonly window: OffsetWindow
}

interface ReplicaProps {
  readonly partition: DiagramPartition
  readonly replica: DiagramReplica
  readonly isDown: boolean
}

function ReplicaRows({
  partition,
  replica,
  isDown,
  window,
  onSelect,
}: RowProps & Pick<PartProps, 'onSelect'> & ReplicaProps) {
  const { nodeId, offsets, records = [], truncation, isLastKnown } = replica
  const onPick = (record: DiagramRecord, description: string) =>
    onSelect({ record, description, partition, nodeId })
  const isAdding = partition.addingReplicas.includes(nodeId)
  const change = isAdding ? 'adding' : partition.removingReplicas.includes(nodeId) && 'removing'
  const remark = remarkOn(replica, window)
  return (
    <>
      <div class={isLastKnown ? 'dg-row dg-last-known' : 'dg-row'} data-broker={nodeId}>
        <span class="dg-name">
          Broker {nodeId} <Role partition={partition} replica={replica} isDown={isDown} />
        </span>
        <Cells
          label={`Log of broker ${nodeId}`}
          records={records}
          window={window}
          replicationOf={(record) => replicationOf(record, replica, partition)}
          onPick={onPick}
        >
          {!remark && offsets && offsets.logStartOffset < window.start && (
            <span
              class="dg-earlier"
              title={`Earlier records from offset ${offsets.logStartOffset}`}
            >
              …
            </span>
          )}
          <Gaps replica={replica} window={window} />
          {remark ? (
            <small>{remark}</small>
          ) : (
            <Mark
              kind={nodeId === partition.leader ? 'hw' : 'follower-hw'}
              offset={offsets?.highWatermark}
              window={window}
            />
          )}
          {!remark && offsets && offsets.lastStableOffset < offsets.highWatermark && (
            <Mark kind="lso" offset={offsets.lastStableOffset} window={window} />
          )}
        </Cells>
        <small class="dg-end" title="Log end offset">
          end <b>{offsets?.logEndOffset ?? '?'}</b>
        </small>
        {change && <b class="dg-below">{`${change} broker ${nodeId}`}</b>}
        {isLastKnown && <small class="dg-below">last known log: the broker is down</small>}
      </div>
      {truncation && (
        <div class="dg-row dg-truncation">
          <span class="dg-name">
            ↳ {truncation.toOffset - truncation.fromOffset} truncated
            {truncation.toOffset <= window.start && ' earlier'}
          </span>
          <Cells
            label={`Truncated by broker ${nodeId}`}
            records={truncation.records}
            window={including(window, truncation.records)}
            replicationOf={() => 'truncated'}
            onPick={onPick}
          />
        </div>
      )}
    </>
  )
}

/** Moves a window to the records if it contains none of them. */
function including({ start, end }: OffsetWindow, records: readonly DiagramRecord[]): OffsetWindow {
  const isVisible = records.some(({ offset }) => offset >= start && offset < end)
  const first = isVisible ? start : (records[0]?.offset ?? start)
  return { start: first, end: first + end - start }
}

/** Explains why a replica's row has no records. */
function remarkOn(
  { offsets, records }: DiagramReplica,
  { start }: OffsetWindow,
): string | undefined {
  if (offsets?.logEndOffset === undefined) return 'records unknown'
  if (offsets.logEndOffset === offsets.logStartOffset) return 'empty'
  if (offsets.logEndOffset <= start) return '← further behind'
  return records === undefined ? 'records unknown' : undefined
}

/** A follower learns the high watermark late, so the leader's copy of the same record also counts. */
function replicationOf(
  { offset, leaderEpoch }: DiagramRecord,
  replica: DiagramReplica,
  partition: DiagramPartition,
): Replication {
  const isReplicated = [replica, leaderOf(partition)].some(
    (each) =>
      offset < (each?.offsets?.highWatermark ?? 0) &&
      each?.records?.some((own) => own.offset === offset && own.leaderEpoch === leaderEpoch),
  )
  return isReplicated ? 'replicated' : 'unreplicated'
}

function Role({ partition: { leader, isr }, replica, isDown }: ReplicaProps) {
  // The metadata keeps a broker's roles until the controller fences it.
  if (isDown && isr.includes(replica.nodeId))
    return <Tag tone="bad">{replica.nodeId === leader ? 'leader' : 'in ISR'}, down</Tag>
  if (replica.nodeId === leader) return <span class="dg-chip dg-leads">★ leader</span>
  if (replica.isStaleLeader) return <Tag tone="bad">stale leader</Tag>
  return isr.includes(replica.nodeId) ? (
    <span class="dg-chip">in ISR</span>
  ) : (
    <Tag tone="warn">out of ISR</Tag>
  )
}

function GroupRow({
  partition,
  group,
  peers,
  window,
}: RowProps & { group: DiagramGroup; peers: readonly string[] }) {
  const progress = group.progress.find((each) => isSamePartition(each, partition))
  if (progress === undefined) return null
  const { committed, position, lag } = progress
  if (committed === undefined && position === undefined) {
    const owner = group.members.find(({ assignment }) =>
      assignment.some((each) => isSamePartition(each, partition)),
    )
    return (
      <div class="dg-owner">
        Group <b>{group.groupId}</b>: assigned to <b>{owner?.clientId || owner?.memberId}</b>,
        nothing committed
      </div>
    )
  }
  const highWatermark = leaderOf(partition)?.offsets?.highWatermark ?? 0
  return (
    <div class="dg-row dg-progress">
      <span class="dg-name" title={group.groupId}>
        Group{' '}
        <b>
          <Name text={group.groupId} peers={peers} />
        </b>
      </span>
      <div class="dg-track">
        <LagBar from={highWatermark - (lag ?? 0)} to={highWatermark} window={window} />
        <Mark kind="position" offset={position} window={window} />
        <Mark kind="committed" offset={committed} window={window} />
      </div>
      <small class="dg-below">
        committed <b>{committed ?? 'none'}</b>, position <b>{position ?? 'unknown'}</b>
        {committed !== undefined && (
          <>
            , lag <b>{lag ?? 'unknown'}</b>
          </>
        )}
      </small>
    </div>
  )
}
