import type { ComponentChildren } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import type { BatchDetail, BatchPage, BatchView } from '../../log-files/batches.ts'
import { type ApiError, get, toApiError, useQuery } from '../api.ts'
import { Pending, Tag } from '../components/display.tsx'
import { formatBytes, formatTimestamp } from '../components/format.ts'
import { Split } from '../components/split.tsx'
import { type Column, Table } from '../components/table.tsx'
import { FrameView } from '../inspector/frame.tsx'

const columns: readonly Column<BatchView>[] = [
  { title: 'Position', width: '11ch', align: 'right', cell: ({ position }) => position },
  {
    title: 'Offsets',
    width: '16ch',
    cell: ({ baseOffset, lastOffset }) =>
      baseOffset === lastOffset ? baseOffset : `${baseOffset} to ${lastOffset}`,
  },
  { title: 'Records', width: '8ch', align: 'right', cell: ({ records }) => records },
  { title: 'Size', width: '10ch', align: 'right', cell: ({ bytes }) => formatBytes(bytes) },
  {
    title: 'Attributes',
    width: 'minmax(16ch, 1fr)',
    cell: (batch) => (
      <>
        {batch.isControl && <Tag>control</Tag>}{' '}
        {batch.isTransactional && <Tag tone="accent">transactional</Tag>}{' '}
        {batch.compression !== 'none' && <Tag>{batch.compression}</Tag>}{' '}
        {batch.producerId >= 0 && <small>producer {batch.producerId}</small>}
      </>
    ),
  },
  {
    title: 'Max timestamp',
    width: '29ch',
    from: 860,
    cell: (batch) => formatTimestamp(batch.maxTimestampMs),
  },
]

interface SegmentProps {
  readonly path: string
  /** Changes when the positions of the batches do. */
  readonly revision: number
  /** Offset to select initially. */
  readonly offset: number | undefined
  /** Current segment size in bytes. */
  readonly size: number
  readonly isActive: boolean
  /** The segment table, shown beside the batch table. */
  readonly children: ComponentChildren
}

/** More batches are loaded when the viewport is within this many rows of the end. */
const MARGIN = 100

/** Shows the batches of a segment and the bytes of the selected batch. */
export function Segment(props: SegmentProps) {
  const { revision, offset, size, isActive, children } = props
  const path = `${props.path}?revision=${revision}`
  const { batches, broken, isLoaded, error, more } = useBatches(path, offset, size)
  const [chosen, setChosen] = useState<{ path: string; position: number }>()
  const wanted =
    chosen?.path === path
      ? chosen.position
      : batches.find((each) => each.lastOffset >= (offset ?? 0))?.position
  const position = wanted ?? batches[0]?.position ?? broken?.position
  const choose = (position: number) => setChosen({ path, position })
  return (
    <Split rows label="Batches and bytes" first={32}>
      <Split label="Segments and their batches" first={42}>
        {children}
        <div class="batches">
          {(error || !isLoaded) && <Pending error={error} />}
          <Table
            label="Record batches"
            columns={columns}
            count={batches.length}
            rowAt={(index) => batches[index]}
            keyOf={(batch) => batch.position}
            selected={batches.findIndex((each) => each.position === position)}
            onSelect={(index) => choose(batches[index]!.position)}
            onVisibleRange={(_, to) => to + MARGIN > batches.length && more()}
          />
          {broken && (
            <p class="problem" role="alert">
              Invalid batch at position {broken.position}: {broken.reason}.
              <button type="button" onClick={() => choose(broken.position)}>
                Show the bytes
              </button>
            </p>
          )}
        </div>
      </Split>
      {position === undefined ? (
        <p>{isActive && isLoaded && size === 0 ? 'This segment is empty.' : ''}</p>
      ) : (
        <Batch path={`${props.path}/${position}?revision=${revision}`} />
      )}
    </Split>
  )
}

interface Loaded extends BatchPage {
  readonly path: string
}

/** Loads the batches of a segment page by page, including batches appended later. */
function useBatches(path: string, offset: number | undefined, size: number) {
  const [loaded, setLoaded] = useState<Loaded>()
  const [error, setError] = useState<ApiError>()
  const lastQuery = useRef('')
  const load = async (query: { from?: number; offset?: number | undefined }) => {
    const queryKey = JSON.stringify([path, query])
    if (lastQuery.current === queryKey) return
    lastQuery.current = queryKey
    try {
      const next = await get<BatchPage>(path, { query })
      if (lastQuery.current !== queryKey) return
      setError(undefined)
      setLoaded((last) => {
        const before = last?.path === path ? last.batches : []
        return { path, ...next, batches: [...before, ...next.batches] }
      })
    } catch (error) {
      lastQuery.current = ''
      setError(toApiError(error))
    }
  }
  useEffect(() => {
    setError(undefined)
    void load({ offset })
  }, [path])
  const page = loaded?.path === path ? loaded : undefined
  const more = () => {
    if (page?.next !== undefined) void load({ from: page.next })
  }
  useEffect(() => {
    if (page === undefined || page.next !== undefined || page.broken) return
    const last = page.batches.at(-1)
    const from = last === undefined ? 0 : last.position + last.bytes
    if (from < size) void load({ from })
  }, [size])
  return {
    batches: page?.batches ?? [],
    broken: page?.broken,
    isLoaded: page !== undefined,
    error,
    more,
  }
}

function Batch({ path }: { path: string }) {
  const { value: batch, error } = useQuery((signal) => get<BatchDetail>(path, { signal }), [path])
  if (!batch) return <Pending error={error} />
  const { bytes, length, parts, isSound, index } = batch
  const entries = [
    ...index.offsets.map((each) => `offset ${each.offset} at position ${each.position}`),
    ...index.times.map(
      (each) => `max timestamp ${formatTimestamp(each.timestamp)} at offset ${each.offset}`,
    ),
    ...index.transactions.map(
      (each) =>
        `producer ${each.producerId} aborted offsets ${each.firstOffset} to ${each.lastOffset}`,
    ),
  ]
  return (
    <>
      <p class="tools">
        {isSound ? <Tag tone="good">CRC valid</Tag> : <Tag tone="bad">corrupt</Tag>}
        <small>
          {entries.length === 0
            ? 'No index entry points to this batch. A read scans forward from the previous entry.'
            : `Index entries: ${entries.join('; ')}.`}
        </small>
      </p>
      <FrameView
        key={path}
        frame={{ bytes, length, explanation: { parts } }}
        kind="request"
        name="batch"
        api={null}
        version={null}
      />
    </>
  )
}
