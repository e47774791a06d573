import { useState } from 'preact/hooks'
import type { CleanupForecast } from '../../log-files/cleanup-forecast.ts'
import type { RevisedLogDetail } from '../../log-files/routes.ts'
import { get, useQuery } from '../api.ts'
import { ErrorAlert, Pending, PropertyList, Tag } from '../components/display.tsx'
import { formatBytes, formatTimestamp, formatZone } from '../components/format.ts'
import { type Column, Table } from '../components/table.tsx'
import { Tabs } from '../components/tabs.tsx'
import { linkTo } from '../location.ts'
import { Files } from './files.tsx'
import { Segment } from './segment.tsx'

type SegmentView = RevisedLogDetail['segments'][number]

const POLL_MS = 3000
const TABS = [
  ['segments', 'Segments'],
  ['files', 'Files'],
] as const

const columns: readonly Column<SegmentView>[] = [
  { title: 'Base offset', width: '12ch', align: 'right', cell: ({ baseOffset }) => baseOffset },
  { title: 'Size', width: '10ch', align: 'right', cell: ({ bytes }) => formatBytes(bytes) },
  {
    title: 'Cleanup',
    width: 'minmax(20ch, 1fr)',
    cell: ({ isActive, outlook }) => (
      <>
        {isActive && <Tag tone="accent">active</Tag>}{' '}
        {outlook && outlook.fate !== 'stays' && (
          <Tag tone={outlook.fate === 'deleted' ? 'warn' : 'plain'}>to be {outlook.fate}</Tag>
        )}{' '}
        {outlook && outlookText(outlook)}
      </>
    ),
  },
]

const outlookText = ({ atMs, reason }: CleanupForecast): string =>
  atMs === undefined
    ? reason
    : `${formatTimestamp(atMs).slice(0, 16)}${formatZone(atMs)}, ${reason}`

const OFFSETS = [
  ['logStartOffset', 'Log start offset'],
  ['lastStableOffset', 'Last stable offset'],
  ['highWatermark', 'High watermark'],
  ['logEndOffset', 'Log end offset'],
  ['recoveryPoint', 'Recovery point'],
] as const

interface LogPageProps {
  readonly nodeId: number
  readonly name: string
  /** Offset to select initially. */
  readonly offset: number | undefined
}

export function LogPage({ nodeId, name, offset }: LogPageProps) {
  const path = `api/log-files/${nodeId}/${encodeURIComponent(name)}`
  const { value: log, error } = useQuery(
    (signal) => get<RevisedLogDetail>(path, { signal }),
    [path],
    POLL_MS,
  )
  const [tab, setTab] = useState<(typeof TABS)[number][0]>('segments')
  const [chosen, setChosen] = useState<number>()
  if (!log) return <Pending error={error} />
  const { segments, offsets, epochs } = log
  // Compaction merges a segment into an earlier one, and retention deletes the first ones.
  const wanted = chosen ?? offset ?? Infinity
  const index = Math.max(
    0,
    segments.findLastIndex(({ baseOffset }) => baseOffset <= wanted),
  )
  const segment = segments[index]
  return (
    <>
      <header class="tools">
        <a href={linkTo(['log-files'])}>Log files</a>
        <h1>{name}</h1>
        <small>
          {log.path} on broker {nodeId}
        </small>
      </header>
      {error && <ErrorAlert error={error} />}
      <PropertyList
        of={[
          ...(offsets ? OFFSETS.map(([key, title]) => [title, offsets[key]] as const) : []),
          [
            'Leader epochs',
            epochs.map((each) => `${each.epoch} from offset ${each.startOffset}`).join(', '),
          ],
        ]}
      />
      <Tabs label={`Views of ${name}`} tabs={TABS} selected={tab} onSelect={setTab}>
        {tab === 'files' ? (
          <Files path={path} files={log.files} />
        ) : (
          <Segment
            path={`${path}/segments/${segment?.baseOffset ?? 0}`}
            revision={segment?.revision ?? 0}
            offset={chosen === undefined ? offset : undefined}
            size={segment?.bytes ?? 0}
            isActive={segment?.isActive ?? true}
          >
            <div class="batches">
              <Table
                label="Segments"
                columns={columns}
                count={segments.length}
                rowAt={(at) => segments[at]}
                keyOf={({ baseOffset }) => baseOffset}
                selected={index}
                onSelect={(at) => setChosen(segments[at]!.baseOffset)}
              />
              {segment?.outlook && <small>{outlookText(segment.outlook)}.</small>}
            </div>
          </Segment>
        )}
      </Tabs>
    </>
  )
}
