import { useState } from 'preact/hooks'
import { partitionName } from '../../../../protocol/topic-partition.ts'
import type { ExchangeDetail } from '../../../capture/views.ts'
import type {
  DiagramNode,
  DiagramPartition,
  DiagramRecord,
  DiagramRequest,
  DiagramState,
} from '../../diagram/model.ts'
import type { ExplainedBatch } from '../../log-files/batches.ts'
import { get, useQuery } from '../api.ts'
import { Dialog } from '../components/dialog.tsx'
import { ErrorAlert, Pending } from '../components/display.tsx'
import { ExchangeView } from '../inspector/details.tsx'
import { FrameView } from '../inspector/frame.tsx'

/** Poll interval in ms while a response is pending. */
const POLL_MS = 500

interface SelectedRecord {
  readonly record: DiagramRecord
  readonly description: string
  readonly partition: DiagramPartition
  readonly nodeId: number
}

type SelectedBytes = SelectedRecord | { readonly request: DiagramRequest }
export type Selected = SelectedBytes | { readonly node: DiagramNode }

/** The props of each part of the diagram. */
export interface PartProps {
  readonly state: DiagramState
  readonly onSelect: (selected: Selected) => void
}

/** Shows a request or a record's batch as fields and bytes. */
export function BytesDialog({
  selected,
  onClose,
}: {
  selected: SelectedBytes
  onClose: () => void
}) {
  const isRequest = 'request' in selected
  const title = isRequest
    ? `${selected.request.api} request`
    : `Record batch of ${partitionName(selected.partition)} on broker ${selected.nodeId}`
  return (
    <Dialog wide title={title} onClose={onClose}>
      <div class="dg-bytes">
        {isRequest ? (
          <RequestBytes number={selected.request.number} />
        ) : (
          <RecordBytes {...selected} />
        )}
      </div>
    </Dialog>
  )
}

function RequestBytes({ number }: { number: number }) {
  const [isWaiting, setWaiting] = useState(false)
  const load = async (signal: AbortSignal) => {
    const detail = await get<ExchangeDetail>(`api/diagram/requests/${number}`, { signal })
    setWaiting(detail.outcome === 'waiting')
    return detail
  }
  const { value, error } = useQuery(load, [number], isWaiting ? POLL_MS : undefined)
  if (value === undefined) return <Pending error={error} />
  return <ExchangeView exchange={value} />
}

function RecordBytes({
  record,
  description,
  partition: { topic, partition },
  nodeId,
}: SelectedRecord) {
  const path = `api/diagram/records/${nodeId}/${topic}/${partition}/${record.leaderEpoch}/${record.offset}`
  const { value, error } = useQuery((signal) => get<ExplainedBatch>(path, { signal }), [path])
  return (
    <>
      <div>
        {description}. <code>{record.preview}</code>
      </div>
      {error && <ErrorAlert error={error} />}
      {value && (
        <FrameView
          frame={{ ...value, explanation: value }}
          kind="request"
          name="batch"
          api={null}
          version={null}
        />
      )}
    </>
  )
}
