import { useState } from 'preact/hooks'
import { parseInteger } from '../../../../util/input-values.ts'
import { PURGE_NEEDS_DELETE_POLICY } from '../../../protocol-reference/error-remedies.ts'
import { isUnderReplicated } from '../../replication.ts'
import type { TopicDetail } from '../../topics/topic-views.ts'
import { post, request } from '../api.ts'
import { ConfirmButton } from '../components/confirm-button.tsx'
import { Dialog, useDialog } from '../components/dialog.tsx'
import { Tag } from '../components/display.tsx'
import { Form, TextField } from '../components/form.tsx'
import { formatBytes, formatCount } from '../components/format.ts'
import { ReplicationTag } from '../components/replication-tag.tsx'
import { type Column, Table } from '../components/table.tsx'
import { linkTo, navigate } from '../location.ts'

interface PartitionsProps {
  readonly detail: TopicDetail
  readonly reload: () => void
}
const SCHEMAS_TOPIC = '_schemas'
const SCHEMAS_LOSS =
  ' This topic stores the schema registry: every schema is lost, and records that use one can no longer be decoded.'

type Partition = TopicDetail['partitions'][number]

const columnsOf = (topic: string): readonly Column<Partition>[] => [
  {
    title: 'Partition',
    sortBy: (row) => row.partition,
    width: '10ch',
    cell: ({ partition }) => (
      <a href={linkTo(['topics', topic, 'messages'], { partition })}>{partition}</a>
    ),
  },
  {
    title: 'Start offset',
    sortBy: (row) => (row.isAvailable ? row.start : null),
    width: 'minmax(11ch, 1fr)',
    align: 'right',
    cell: (p) => (p.isAvailable ? p.start : '–'),
  },
  {
    title: 'End offset',
    sortBy: (row) => (row.isAvailable ? row.end : null),
    width: 'minmax(14ch, 1fr)',
    align: 'right',
    cell: (p) => (p.isAvailable ? p.end : <Tag tone="bad">unavailable</Tag>),
  },
  {
    title: 'Size',
    sortBy: (row) => row.bytes,
    width: 'minmax(11ch, 1fr)',
    align: 'right',
    cell: (p) => (p.isAvailable ? formatBytes(p.bytes) : '–'),
  },
  {
    title: 'Leader',
    sortBy: (row) => row.leader,
    width: 'minmax(8ch, 1fr)',
    align: 'right',
    cell: ({ leader }) => (leader < 0 ? <Tag tone="bad">none</Tag> : leader),
  },
  { title: 'Replicas', width: 'minmax(10ch, 1fr)', from: 600, cell: (p) => p.replicas.join(', ') },
  {
    title: 'ISR',
    width: 'minmax(10ch, 1fr)',
    from: 700,
    cell: (p) =>
      p.inSync.length < p.replicas.length || !p.isAvailable ? (
        <Tag tone={isUnderReplicated(p) || !p.isAvailable ? 'warn' : 'plain'}>
          {p.inSync.join(', ') || 'none'}
        </Tag>
      ) : (
        'all'
      ),
  },
  { title: 'Problem', width: '19ch', from: 900, cell: (each) => <ReplicationTag {...each} /> },
  {
    title: 'Transactions',
    width: 'minmax(0, 2fr)',
    from: 800,
    cell: ({ stable, end }) =>
      stable < end && <Tag tone="warn">open transaction at offset {stable}</Tag>,
  },
]

export function Partitions({ detail, reload }: PartitionsProps) {
  const { name, topicId, partitions, messages, isInternal } = detail
  const options = { query: { topicId } }
  const open = useDialog()
  const add = () =>
    open((close) => <AddPartitions detail={detail} reload={reload} onClose={close} />)
  const path = `api/topics/${encodeURIComponent(name)}`
  return (
    <>
      <Table
        label="Partitions"
        columns={columnsOf(name)}
        count={partitions.length}
        rowAt={(index) => partitions[index]}
        keyOf={({ partition }) => partition}
      />
      <div class="tools">
        <button type="button" onClick={add}>
          Add partitions
        </button>
        <ConfirmButton
          action="Delete all records"
          target={topicId}
          obstacle={purgeObstacle(detail)}
          disabled={messages === 0}
          onConfirm={async () => {
            await post(`${path}/purge`, {}, options)
            reload()
          }}
        >
          All records in {name} will be deleted. The topic remains, and its offsets are not reset.
          {name === SCHEMAS_TOPIC && SCHEMAS_LOSS}
        </ConfirmButton>
        <ConfirmButton
          action="Delete topic"
          target={topicId}
          disabled={isInternal}
          onConfirm={async () => {
            await request('DELETE', path, undefined, options)
            navigate(linkTo(['topics']))
          }}
        >
          {name} and all its records will be deleted.{name === SCHEMAS_TOPIC && SCHEMAS_LOSS}
        </ConfirmButton>
      </div>
    </>
  )
}

function purgeObstacle({ name, configs, unavailable }: TopicDetail): string | undefined {
  const policy = configs.find((each) => each.name === 'cleanup.policy')?.value
  if (policy && !policy.includes('delete'))
    return `${name} is compacted, and ${PURGE_NEEDS_DELETE_POLICY}. Change it on the Configuration tab, or delete the topic.`
  if (unavailable === 0) return undefined
  return `${formatCount(unavailable, 'partition')} of ${name} cannot be reached. Start the stopped brokers first.`
}

interface AddProps extends PartitionsProps {
  readonly onClose: () => void
}

function AddPartitions({ detail, reload, onClose }: AddProps) {
  const { name, topicId, partitions } = detail
  const min = partitions.length + 1
  const [count, setCount] = useState(String(min))
  const add = async () => {
    const body = {
      count: parseInteger('Total number of partitions', count, { min, max: 2 ** 31 - 1 }),
    }
    await post(`api/topics/${encodeURIComponent(name)}/partitions`, body, { query: { topicId } })
    reload()
    onClose()
  }
  return (
    <Dialog title="Add partitions" onClose={onClose}>
      <Form action="Add partitions" onSubmit={add}>
        <TextField
          label="Total number of partitions"
          required
          value={count}
          onValue={setCount}
          help="Partitions cannot be removed. Adding partitions can change which partition a key maps to."
        />
      </Form>
    </Dialog>
  )
}
