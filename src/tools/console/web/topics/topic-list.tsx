import { useState } from 'preact/hooks'
import { hasInternalName } from '../../../cluster-client/topic-selection.ts'
import type { topicsOverview } from '../../topics/topic-views.ts'
import { get, useQuery } from '../api.ts'
import { EmptyState, QueryStatus, Tag } from '../components/display.tsx'
import { formatBytes, formatCount, formatNumber } from '../components/format.ts'
import { GlossaryText } from '../components/glossary-text.tsx'
import { type Column, Table } from '../components/table.tsx'
import { linkTo, navigate } from '../location.ts'
import { useClientColumns } from './topic-clients.tsx'

type Overview = Awaited<ReturnType<typeof topicsOverview>>
type Topic = Overview['topics'][number]

const POLL_MS = 3000

const columns: readonly Column<Topic>[] = [
  {
    title: 'Topic',
    sortBy: (row) => row.name,
    width: 'minmax(16ch, 3fr)',
    cell: ({ name, unavailable, underReplicated, belowMinIsr }) => (
      <>
        <a href={linkTo(['topics', name])}>{name}</a> {hasInternalName(name) && <Tag>internal</Tag>}{' '}
        {unavailable > 0 && (
          <Tag tone="bad">{formatCount(unavailable, 'partition')} unavailable</Tag>
        )}{' '}
        {belowMinIsr > 0 && <Tag tone="bad">{belowMinIsr} below minimum ISR</Tag>}{' '}
        {underReplicated > 0 && <Tag tone="warn">{underReplicated} under-replicated</Tag>}
      </>
    ),
  },
  {
    title: 'Records',
    sortBy: (row) => (row.unavailable > 0 ? null : row.messages),
    width: 'minmax(11ch, 1fr)',
    align: 'right',
    cell: ({ messages, unavailable }) =>
      unavailable > 0 ? 'unknown' : `${messages > 0 ? '≤ ' : ''}${formatNumber(messages)}`,
  },
  {
    title: 'Size',
    sortBy: (row) => row.bytes,
    width: 'minmax(11ch, 1fr)',
    align: 'right',
    cell: (t) => formatBytes(t.bytes),
  },
  {
    title: 'Partitions',
    sortBy: (row) => row.partitions,
    width: 'minmax(11ch, 1fr)',
    align: 'right',
    cell: (t) => t.partitions,
  },
  {
    title: 'Replicas',
    sortBy: (row) => row.replicas,
    width: 'minmax(11ch, 1fr)',
    align: 'right',
    from: 560,
    cell: (t) => t.replicas,
  },
]

export function TopicList({ search }: { search: string }) {
  const [all, setAll] = useState(false)
  const [selected, setSelected] = useState<string>()
  const { value, error } = useQuery(
    (signal) => get<Overview>('api/topics', { query: { search, all }, signal }),
    [search],
    POLL_MS,
    [all],
  )
  const clients = useClientColumns()
  const topics = value?.topics ?? []
  return (
    <>
      <QueryStatus value={value} error={error} />
      {value?.total === 0 ? (
        <EmptyState title={search === '' ? 'No topics yet' : `No topics match "${search}"`}>
          {search === '' && (
            <p>
              <GlossaryText text="Create a topic here, or with a Kafka client." />
            </p>
          )}
        </EmptyState>
      ) : (
        <Table
          label="Topics"
          columns={[...columns, ...clients.columns]}
          onSorted={setAll}
          count={topics.length}
          rowAt={(index) => topics[index]}
          keyOf={({ name }) => name}
          selected={topics.findIndex(({ name }) => name === selected)}
          onSelect={(index) => setSelected(topics[index]?.name)}
          onOpen={(index) => navigate(linkTo(['topics', topics[index]!.name]))}
        />
      )}
      {topics.length > 0 && (
        <small>
          <GlossaryText text="A topic has at most as many records as its partitions have offsets. Transaction markers also occupy offsets, and compaction leaves gaps." />
        </small>
      )}
      {topics.length > 0 && clients.note}
      {value && value.total > topics.length && (
        <small>
          Showing the first {topics.length} of {formatNumber(value.total)} by name. Searching covers
          all of them, and sorting the first 10,000.
        </small>
      )}
    </>
  )
}
