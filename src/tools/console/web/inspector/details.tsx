import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import type { ExchangeDetail } from '../../../capture/views.ts'
import type { Finding } from '../../../diagnostics/diagnosis/rules/finding.ts'
import { get, useQuery } from '../api.ts'
import { InlineMarkdown, Pending } from '../components/display.tsx'
import { Findings } from '../components/findings.tsx'
import { formatTime } from '../components/format.ts'
import { Tabs } from '../components/tabs.tsx'
import { linkTo } from '../location.ts'
import { FrameView } from './frame.tsx'
import { portOf } from './known-values.ts'
import { formatLatency } from './table.tsx'

/** Poll interval while the response is pending. */
const POLL_MS = 500

interface ExchangeDetailsProps {
  /** ID of an opened capture file. */
  readonly file: string | undefined
  readonly number: number
  readonly onFilter: (filter: string) => void
}

/** Loads and shows one request with its response. */
export function ExchangeDetails({ file, number, onFilter }: ExchangeDetailsProps) {
  const [isWaiting, setWaiting] = useState(false)
  const { value, error } = useQuery(
    async (signal) => {
      const detail = await get<ExchangeDetail>(`api/exchanges/${number}`, {
        query: { file },
        signal,
      })
      setWaiting(detail.outcome === 'waiting')
      return detail
    },
    [number, file],
    isWaiting ? POLL_MS : undefined,
  )
  if (value === undefined) return <Pending error={error} />
  const isEmpty = file === undefined && value.api === 'Fetch' && EMPTY.has(value.story.tone)
  return (
    <ExchangeView exchange={value} file={file} onFilter={onFilter}>
      {isEmpty && <WhyEmpty number={number} />}
    </ExchangeView>
  )
}

/** Summary tones of a Fetch that returned neither records nor an error. */
const EMPTY: ReadonlySet<string> = new Set(['quiet', 'waiting', 'warn'])

/** Explains an empty Fetch using state outside the response, such as committed offsets. */
function WhyEmpty({ number }: { number: number }) {
  const { value } = useQuery(
    (signal) =>
      get<{ findings: readonly Finding[] }>(`api/exchanges/${number}/why-empty`, { signal }),
    [number],
  )
  return <Findings findings={value?.findings ?? []} />
}

interface ExchangeViewProps {
  readonly exchange: ExchangeDetail
  readonly file?: string | undefined
  readonly onFilter?: (filter: string) => void
  /** Extra content shown below the summary. */
  readonly children?: ComponentChildren
}

/** Shows a request and its response as a summary and as decoded bytes. */
export function ExchangeView({ exchange, file, onFilter, children }: ExchangeViewProps) {
  const { request, response, story, api, version } = exchange
  const [tab, setTab] = useState<'request' | 'response'>(response === null ? 'request' : 'response')
  const frame = tab === 'response' && response !== null ? response : request
  return (
    <section class="exchange" aria-label="Details">
      <div class={`story ${story.tone}`}>
        <p>
          <InlineMarkdown text={story.text} />
        </p>
        {story.causes.map((cause) => (
          <p key={cause} class="cause">
            <InlineMarkdown text={cause} />
          </p>
        ))}
      </div>
      {children}
      <Origin exchange={exchange} file={file} onFilter={onFilter} />
      <Tabs
        label="Message"
        selected={tab}
        onSelect={setTab}
        tabs={[
          ['request', `Request · ${request.length} bytes`],
          ['response', response === null ? 'No response' : `Response · ${response.length} bytes`],
        ]}
      >
        {tab === 'response' && response === null ? (
          <p class="hint">{NO_RESPONSE_REASONS[exchange.outcome]}</p>
        ) : (
          <FrameView key={tab} frame={frame} kind={tab} api={api} version={version} />
        )}
      </Tabs>
    </section>
  )
}

const NO_RESPONSE_REASONS: Readonly<Record<ExchangeDetail['outcome'], string>> = {
  waiting: 'The broker has not responded yet.',
  answered: '',
  silent:
    'The broker sent no response. This is normal for Produce with acks=0; any other request was ignored.',
  closed: 'The connection was closed before the broker responded.',
  unknown: 'The capture stopped while this request was pending.',
}

function Origin({ exchange, file, onFilter }: ExchangeViewProps) {
  const { api, version, connection, atMs, durationMs, correlationId } = exchange
  const port = portOf(connection.client)
  return (
    <p class="origin">
      {api !== null && (
        <a href={linkTo(['reference', api], { version: version ?? undefined })}>
          {api} v{version}
        </a>
      )}
      <span>
        from {connection.client}
        {connection.broker !== null && ` to node ${connection.broker}`}
      </span>
      <span>
        {formatTime(atMs)}
        {durationMs !== null && `, took ${formatLatency(durationMs)}`}
      </span>
      {correlationId !== null && <span>correlation ID {correlationId}</span>}
      {exchange.body !== undefined && exchange.number > 0 && (
        <a href={linkTo(['inspector', exchange.number, 'edit'], { file })}>Edit and send</a>
      )}
      {onFilter && (
        <button type="button" class="link" onClick={() => onFilter(`connection:${port}`)}>
          Filter by this connection
        </button>
      )}
    </p>
  )
}
