import type { ClusterFault } from '../../cluster/faults.ts'
import type { BrokerView } from '../../cluster/overview.ts'
import type { QuorumReplica, QuorumView } from '../../cluster/quorum.ts'
import type { ClusterState } from '../../cluster/routes.ts'
import { Tag } from '../components/display.tsx'
import { formatDuration, formatNumber } from '../components/format.ts'
import { GlossaryText } from '../components/glossary-text.tsx'
import { type Column, FitToRows, Table } from '../components/table.tsx'
import { NodeState } from '../faults/cluster-faults.tsx'

const brokerColumns = (
  faults: readonly ClusterFault[],
  isStale: boolean,
): readonly Column<BrokerView>[] => [
  {
    title: 'Broker',
    sortBy: (row) => row.nodeId,
    width: '8ch',
    align: 'right',
    cell: ({ nodeId }) => nodeId,
  },
  {
    title: 'Advertised address',
    sortBy: (row) => row.address,
    width: 'minmax(16ch, 2fr)',
    cell: ({ address }) => address,
  },
  {
    title: 'State',
    sortBy: (row) => Number(row.isFenced),
    width: '24ch',
    cell: ({ nodeId, isFenced }) => (
      <>
        <NodeState
          faults={faults.filter(({ kind }) => !isFenced || kind !== 'fenced')}
          nodeId={nodeId}
          otherwise={!isFenced && !isStale && 'running'}
        />{' '}
        {isFenced ? (
          <Tag tone="bad">
            <GlossaryText text="fenced" />
          </Tag>
        ) : (
          isStale && <Tag>unconfirmed</Tag>
        )}
      </>
    ),
  },
  {
    title: 'Leaders',
    sortBy: (row) => row.leads,
    width: '10ch',
    align: 'right',
    cell: ({ leads }) => formatNumber(leads),
  },
  {
    title: 'Replicas',
    sortBy: (row) => row.replicas,
    width: '10ch',
    align: 'right',
    cell: ({ replicas }) => formatNumber(replicas),
  },
  {
    title: 'Rack',
    sortBy: (row) => row.rack,
    width: 'minmax(8ch, 1fr)',
    from: 560,
    cell: ({ rack }) => rack ?? '–',
  },
]

/** Directory ID of a statically configured voter. */
const NO_DIRECTORY = 'AAAAAAAAAAAAAAAAAAAAAA'

const replicaColumns = (nowMs: number): readonly Column<QuorumReplica>[] => [
  {
    title: 'Node',
    sortBy: (row) => row.nodeId,
    width: '8ch',
    align: 'right',
    cell: ({ nodeId }) => nodeId,
  },
  {
    title: 'Role',
    sortBy: (row) => row.role,
    width: '12ch',
    cell: ({ role }) => <Tag tone={role === 'leader' ? 'accent' : 'plain'}>{role}</Tag>,
  },
  {
    title: 'Endpoint',
    width: 'minmax(16ch, 2fr)',
    from: 560,
    cell: ({ address }) => address ?? '–',
  },
  {
    title: 'Log end offset',
    sortBy: (row) => row.logEndOffset,
    width: '16ch',
    align: 'right',
    cell: (each) => (each.logEndOffset < 0 ? '–' : each.logEndOffset),
  },
  {
    title: 'Lag',
    sortBy: (row) => row.lag,
    width: '9ch',
    align: 'right',
    cell: ({ lag, logEndOffset }) => (logEndOffset < 0 ? '–' : formatNumber(lag)),
  },
  {
    title: 'Last caught up',
    width: 'minmax(17ch, 1fr)',
    cell: ({ caughtUpMs }) =>
      caughtUpMs < 0 ? '–' : `${formatDuration(Math.max(0, nowMs - caughtUpMs))} ago`,
  },
  {
    title: 'Directory ID',
    width: '25ch',
    from: 900,
    cell: ({ directoryId }) => (directoryId === NO_DIRECTORY ? '–' : directoryId),
  },
]

/** The leader is always caught up, so its timestamp is the current time on the clock that set the others. */
const leaderTimeMs = ({ replicas }: QuorumView): number =>
  Math.max(...replicas.map(({ caughtUpMs }) => caughtUpMs))

/** Shows the brokers and the controller quorum. */
export const NodesView = ({
  cluster: { brokers, quorum, quorumProblem },
  faults,
}: {
  cluster: ClusterState
  faults: readonly ClusterFault[]
}) => (
  <>
    <FitToRows rows={brokers.length}>
      <Table
        label="Brokers"
        columns={brokerColumns(faults, quorumProblem !== undefined)}
        count={brokers.length}
        rowAt={(index) => brokers[index]}
        keyOf={({ nodeId }) => nodeId}
      />
    </FitToRows>
    {quorum && (
      <>
        <h2>Quorum</h2>
        <p class="explained">
          <GlossaryText
            text={`The KRaft controller quorum manages the cluster metadata. The voters elect a leader (epoch ${quorum.epoch}). A record is committed once a majority of the voters has replicated it; the high watermark is ${quorum.highWatermark}. Observers replicate the log but do not vote.`}
          />
        </p>
        <FitToRows rows={quorum.replicas.length}>
          <Table
            label="Quorum"
            columns={replicaColumns(leaderTimeMs(quorum))}
            count={quorum.replicas.length}
            rowAt={(index) => quorum.replicas[index]}
            keyOf={({ nodeId, directoryId }) => `${nodeId}-${directoryId}`}
          />
        </FitToRows>
      </>
    )}
  </>
)
