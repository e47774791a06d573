import { useState } from 'preact/hooks'
import type { PartitionQuery } from '../../cluster/overview.ts'
import type { ClusterState } from '../../cluster/routes.ts'
import { get, useQuery } from '../api.ts'
import { ErrorAlert, Pending, PropertyList, Tag } from '../components/display.tsx'
import { formatNumber } from '../components/format.ts'
import { Tabs } from '../components/tabs.tsx'
import type { PageProps } from '../location.ts'
import { linkTo, navigate } from '../location.ts'
import { MetadataLogView } from './metadata-log.tsx'
import { NodesView } from './nodes.tsx'
import { PartitionsView } from './partitions.tsx'
import { SettingsView } from './settings.tsx'

const POLL_MS = 1000

export function ClusterPage({ place, about }: PageProps) {
  const [query, setQuery] = useState<PartitionQuery>({})
  const { value: cluster, error } = useQuery(
    async (signal) => ({
      ...(await get<ClusterState>('api/cluster', { query: { ...query }, signal })),
      query,
    }),
    // Only the list of partitions depends on the query.
    [],
    POLL_MS,
    [query],
  )
  if (cluster === undefined) return <Pending error={error} />
  const { quorumProblem, hasMetadataLog } = cluster
  const views = {
    nodes: ['Nodes', () => <NodesView cluster={cluster} faults={about.faults} />],
    partitions: [
      'Partitions',
      () => (
        <PartitionsView
          cluster={isSameFilter(cluster.query, query) ? cluster : undefined}
          query={query}
          onQuery={setQuery}
        />
      ),
    ],
    settings: ['Configuration', () => <SettingsView brokers={cluster.brokers} />],
    decisions: ['Metadata log', () => <MetadataLogView />],
  } as const
  type View = keyof typeof views
  const shown = (Object.keys(views) as View[]).filter(
    (name) => name !== 'decisions' || hasMetadataLog,
  )
  const selected = shown.find((name) => name === place.path[0]) ?? 'nodes'
  return (
    <>
      <Head cluster={cluster} />
      {error && <ErrorAlert error={error} />}
      {quorumProblem && (
        <div class="problem" role="alert">
          {quorumProblem}. This page shows the last known metadata, which may be stale.
        </div>
      )}
      <Tabs
        label="Cluster views"
        tabs={shown.map((name) => [name, views[name][0]] as const)}
        selected={selected}
        onSelect={(next) => navigate(linkTo(['cluster', next]), { replace: true })}
      >
        {views[selected][1]()}
      </Tabs>
    </>
  )
}

function Head({ cluster }: { cluster: ClusterState }) {
  const { underReplicated, withoutLeader } = cluster
  return (
    <header class="cluster-head">
      <h1>Cluster</h1>
      <PropertyList
        of={[
          ['Partitions', formatNumber(cluster.partitionCount)],
          [
            'Offline partitions',
            withoutLeader > 0 ? <Tag tone="bad">{formatNumber(withoutLeader)}</Tag> : 'none',
          ],
          [
            'Under-replicated partitions',
            underReplicated > 0 ? <Tag tone="warn">{formatNumber(underReplicated)}</Tag> : 'none',
          ],
          ['Active controller', activeController(cluster)],
          ['Cluster ID', cluster.clusterId],
        ]}
      />
    </header>
  )
}

const isSameFilter = (a: PartitionQuery, b: PartitionQuery): boolean =>
  a.topic === b.topic && a.underReplicated === b.underReplicated

function activeController({ quorum, quorumProblem, controllerId }: ClusterState) {
  if (quorumProblem !== undefined) return <Tag tone="bad">unknown</Tag>
  const nodeId = quorum?.leaderId ?? controllerId
  return nodeId < 0 ? <Tag tone="bad">none</Tag> : nodeId
}
