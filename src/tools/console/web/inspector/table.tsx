import type { ComponentChildren } from 'preact'
import { useEffect } from 'preact/hooks'
import type { ExchangeSummary } from '../../../capture/views.ts'
import { InlineMarkdown } from '../components/display.tsx'
import { formatNumber, formatTime } from '../components/format.ts'
import { type Column, Table } from '../components/table.tsx'
import type { Exchanges } from './exchanges.ts'

const columns: readonly Column<ExchangeSummary>[] = [
  { title: 'Time', width: '21ch', from: 900, cell: ({ atMs }) => formatTime(atMs) },
  {
    title: 'Request',
    width: 'minmax(14ch, 1fr)',
    cell: ({ api, version }) => (
      <>
        {api ?? 'unknown'} {version !== null && <small>v{version}</small>}
      </>
    ),
  },
  { title: 'Broker', width: '8ch', from: 600, cell: ({ connection }) => connection.broker ?? '–' },
  {
    title: 'Summary',
    width: 'minmax(0, 4fr)',
    cell: ({ story }) => <InlineMarkdown text={story.text} />,
  },
  {
    title: 'Latency',
    width: '10ch',
    align: 'right',
    from: 600,
    cell: ({ durationMs, outcome }) =>
      durationMs === null ? LATENCY_PLACEHOLDERS[outcome] : formatLatency(durationMs),
  },
  {
    title: 'Bytes',
    width: '14ch',
    align: 'right',
    from: 1000,
    cell: ({ requestBytes, responseBytes }) => `${requestBytes} → ${responseBytes ?? '–'}`,
  },
]

const LATENCY_PLACEHOLDERS: Readonly<Record<ExchangeSummary['outcome'], ComponentChildren>> = {
  waiting: <span class="waits">pending</span>,
  answered: '',
  silent: '–',
  closed: 'closed',
  unknown: 'unknown',
}

/** Formats a latency, such as `0.42 ms`, `12 ms` or `1.50 s`. */
export function formatLatency(ms: number): string {
  if (ms >= 1000) return `${(ms / 1000).toFixed(2)} s`
  return `${ms.toFixed(ms < 10 ? 2 : 0)} ms`
}

interface ExchangeTableProps {
  readonly exchanges: Exchanges
  /** Number of the selected exchange. */
  readonly selected: number | undefined
  readonly onSelect: (number: number) => void
  /** Whether the table scrolls to new rows. */
  readonly isFollowing: boolean
  readonly onFollow: (follow: boolean) => void
}

/** Lists exchanges, newest last. */
export function ExchangeTable(props: ExchangeTableProps) {
  const { exchanges, selected, onSelect, isFollowing, onFollow } = props
  const { rows, shift, hasSkipped, onlyCounted, hasOlder, loadOlder } = exchanges
  const index = selected === undefined ? -1 : rows.findIndex(({ number }) => number === selected)
  const isOlder = selected !== undefined && selected < rows[0]!.number
  useEffect(() => {
    if (isOlder && hasOlder) loadOlder()
  }, [isOlder, rows])
  return (
    <>
      <Table
        label="Requests"
        columns={columns}
        count={rows.length}
        rowAt={(at) => rows[at]}
        keyOf={({ number }) => number}
        rowClass={({ story }) => story.tone}
        selected={index}
        onSelect={(at) => onSelect(rows[at]!.number)}
        follow={isFollowing}
        onFollow={onFollow}
        onVisibleRange={(from) => {
          if (from === 0 && hasOlder) loadOlder()
        }}
        shift={shift}
      />
      {(hasSkipped || onlyCounted > 0) && (
        <small>
          {onlyCounted > 0 &&
            `${formatNumber(onlyCounted)} requests were not captured because of high traffic; each connection is sampled. `}
          {hasSkipped &&
            'Some requests arrived too fast to display. A filter searches all captured requests.'}
        </small>
      )}
    </>
  )
}
