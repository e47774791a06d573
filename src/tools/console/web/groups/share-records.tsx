import type { GroupDetail } from '../../../diagnostics/diagnosis/evidence/group-detail.ts'
import type { ShareRecordRow } from '../../groups/share-records.ts'
import { get, useQuery } from '../api.ts'
import { EmptyState, Pending, Tag, type Tone } from '../components/display.tsx'
import { type Column, Table } from '../components/table.tsx'
import { linkTo } from '../location.ts'

const POLL_MS = 1000
const TONES: Readonly<Record<ShareRecordRow['state'], Tone>> = {
  acquired: 'accent',
  archived: 'bad',
  available: 'plain',
  acknowledged: 'good',
}

/** Shows the delivery state of each record in a share group. */
export const ShareRecords = ({ group }: { group: GroupDetail }) => (
  <>
    {group.sharing?.hasEvicted && (
      <div class="problem" role="alert">
        The delivery history is full, so some acknowledged and archived records are missing.
      </div>
    )}
    <RecordTable group={group} />
  </>
)

function RecordTable({ group: { groupId, members } }: { group: GroupDetail }) {
  const { value, error } = useQuery(
    (signal) =>
      get<{ records: readonly ShareRecordRow[] }>(
        `api/groups/${encodeURIComponent(groupId)}/records`,
        {
          signal,
        },
      ),
    [groupId],
    POLL_MS,
  )
  if (value === undefined) return <Pending error={error} />
  const { records } = value
  if (records.length === 0) {
    return (
      <EmptyState title="No records yet">
        <p>New records in the topics of this group appear here.</p>
      </EmptyState>
    )
  }
  const columns: readonly Column<ShareRecordRow>[] = [
    {
      title: 'Record',
      sortBy: (row) => `${row.topic}-${row.partition} ${row.offset}`,
      width: 'minmax(14ch, 2fr)',
      cell: ({ topic, partition, offset }) => (
        <a href={linkTo(['topics', topic, 'messages'], { partition, offset })}>
          {`${topic}-${partition} ${offset}`}
        </a>
      ),
    },
    {
      title: 'State',
      sortBy: (row) => row.state,
      width: '15ch',
      cell: ({ state }) => <Tag tone={TONES[state]}>{state}</Tag>,
    },
    {
      title: 'Delivery count',
      sortBy: (row) => row.deliveryCount,
      width: '16ch',
      align: 'right',
      cell: (each) => each.deliveryCount,
    },
    {
      title: 'Acquired by',
      width: 'minmax(10ch, 1fr)',
      cell: ({ memberId }) => members.find((each) => each.memberId === memberId)?.clientId,
    },
    { title: 'Value', width: 'minmax(10ch, 3fr)', from: 700, cell: ({ value }) => value },
  ]
  return (
    <Table
      label="Share group records"
      columns={columns}
      count={records.length}
      rowAt={(index) => records[index]}
      keyOf={({ topic, partition, offset }) => `${partition}/${offset}/${topic}`}
    />
  )
}
