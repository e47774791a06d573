import { useState } from 'preact/hooks'
import type { TimeRange } from '../../../cluster-client/consumer/time-range.ts'
import type { Deserializers } from '../../topics/standard-deserializers.ts'
import type { TopicDetail } from '../../topics/topic-views.ts'
import { useDialog } from '../components/dialog.tsx'
import { EmptyState, QueryStatus } from '../components/display.tsx'
import { Select } from '../components/form.tsx'
import { GlossaryText } from '../components/glossary-text.tsx'
import { Split } from '../components/split.tsx'
import type { ConsoleLocation } from '../location.ts'
import { FilterForm } from './filter-form.tsx'
import { LatestStatus, useLatestValues } from './latest-values.tsx'
import { hasMatches } from './matches.tsx'
import { MessageDetail } from './message-detail.tsx'
import { MessageTable, type MessageTableProps } from './message-table.tsx'
import type { MessageWindow } from './message-window.ts'
import { NEWEST, PositionBar } from './position-bar.tsx'
import { type Draft, Produce } from './produce.tsx'
import { SearchStatus } from './search-status.tsx'
import { TimeRangeStatus } from './time-range.tsx'
import { TopicViewOptions, useViewOptions } from './topic-view-options.tsx'
import { Transfer } from './transfer.tsx'
import { isSearch, type Start, useFloor, useMessages } from './use-messages.ts'
import { type LinkedView, linkedView, type RecordPosition, useViewLink } from './view-link.ts'
import { Warnings } from './warnings.tsx'

const ALL = 'all'
const ALL_TIMES: TimeRange = {}

interface MessagesProps {
  readonly topic: string
  readonly detail: TopicDetail
  readonly place: ConsoleLocation
  readonly kafka: string
}

export function Messages({ topic, detail, place, kafka }: MessagesProps) {
  const linked = linkedView(place)
  const [partition, setPartition] = useState(place.query.partition ?? ALL)
  const [conditions, setConditions] = useState(linked.conditions)
  const options = useViewOptions(place, linked)
  const { last, withControl, deserializers, columns, isLatest } = options
  const position = usePosition(linked)
  const { start, times, goTo } = position
  const isLive = position.isLive && !isLatest
  const index = partition === ALL ? undefined : Number(partition)
  const floor = useFloor(topic, index, last)
  const source = { topic, partition: index, floor: floor.value, times }
  const latest = useLatestValues(isLatest, source)
  const view = { conditions, withControl, deserializers, columns }
  const selection = { ...source, ...view, only: latest.only }
  useViewLink(selection, position, last)
  const messages = useMessages(selection, start, isLive, position.skipToNewest)
  const { error = floor.error ?? latest.error } = messages
  const isSelected = last.trim() === '' || floor.value !== undefined
  const run = isSelected ? messages.run : undefined
  const hasStatus = isLatest ? latest.value !== undefined : isSearch(selection)
  const gaps = latest.value?.warnings ?? []
  const transfer = { gaps, canRead: isSelected && (!isLatest || hasStatus) }
  const isEmpty = run?.count === 0 && run.isComplete && !isSearch(selection)
  const produce = useProduceDialog(detail, run, (at) => {
    if (at.partition !== index) setPartition(ALL)
    goTo(NEWEST, at)
  })
  return (
    <>
      <div class="tools">
        <PartitionSelect partition={partition} detail={detail} onChange={setPartition} />
        <PositionBar {...position} isLive={isLive} canFollow={!isLatest} />
        <span class="gap" />
        <Transfer {...transfer} selection={selection} onImported={() => goTo(NEWEST)} />
        <button type="button" class="main" onClick={() => produce({})}>
          Produce
        </button>
      </div>
      <FilterForm conditions={conditions} onChange={setConditions}>
        <TopicViewOptions {...options} />
      </FilterForm>
      <TimeRangeStatus times={times} onClear={position.clearTimes} />
      <QueryStatus value={run} error={error} />
      {isLatest && <LatestStatus {...latest} />}
      {run && hasStatus && (
        <SearchStatus {...messages} run={run} hasGaps={latest.value?.hasGaps ?? false} />
      )}
      {run && !isSearch(selection) && <Warnings warnings={run.warnings} />}
      {isEmpty && <NoRecords times={times} />}
      {run && !isEmpty && (
        <MessageSplit
          detail={detail}
          kafka={kafka}
          run={run}
          position={position}
          deserializers={deserializers}
          isSinglePartition={partition !== ALL || detail.partitions.length === 1}
          hasFilter={conditions.some(hasMatches)}
          columns={columns}
          begin={messages.first}
          number={messages.number}
          onEdit={produce}
        />
      )}
    </>
  )
}

/** Returns a function that opens the Produce dialog. */
function useProduceDialog(
  { name, partitions }: TopicDetail,
  run: MessageWindow | undefined,
  onProduced: (at: RecordPosition) => void,
): (draft: Draft) => void {
  const open = useDialog()
  return (draft) => {
    const latest = run?.rowAt(run.count - 1)
    const props = { topic: name, draft, partitions: partitions.length, latest, onProduced }
    open((close) => <Produce {...props} onClose={close} />)
  }
}

interface MessageSplitProps
  extends Pick<
    MessageTableProps,
    'detail' | 'run' | 'isSinglePartition' | 'hasFilter' | 'columns' | 'begin'
  > {
  readonly position: ReturnType<typeof usePosition>
  readonly kafka: string
  readonly deserializers: Deserializers
  /** Changes whenever the message window is replaced. */
  readonly number: number
  readonly onEdit: (draft: Draft) => void
}

/** The message table beside the selected message. */
const MessageSplit = ({
  kafka,
  number,
  deserializers,
  position,
  onEdit,
  ...table
}: MessageSplitProps) => {
  const { selected, setSelected, isLive, follow } = position
  return (
    <Split label="Records and details" first={55} alone={!selected}>
      <MessageTable
        key={number}
        {...table}
        selected={selected}
        onSelect={setSelected}
        isLive={isLive}
        onLeave={() => follow(false)}
      />
      {selected && (
        <MessageDetail
          key={`${selected.partition}/${selected.offset}`}
          topic={table.detail.name}
          partition={selected.partition}
          offset={selected.offset}
          kafka={kafka}
          deserializers={deserializers}
          onEdit={onEdit}
          onClose={() => setSelected(undefined)}
        />
      )}
    </Split>
  )
}

/** Tracks the position in the topic and the selected time range. */
function usePosition(linked: LinkedView) {
  const { at } = linked
  const [start, setStart] = useState<Start>(at === undefined ? NEWEST : { at, direction: 'after' })
  const [times, setTimes] = useState(linked.times)
  const [isLive, setLive] = useState(at === undefined)
  const [selected, setSelected] = useState(linked.selected)
  const select = (to: Start, range: TimeRange, chosen?: RecordPosition) => {
    setStart({ ...to })
    setTimes(range)
    setSelected(chosen)
    setLive(to.direction === 'before')
  }
  // A start time alone is a position, so another position replaces it.
  const goTo = (to: Start, chosen?: RecordPosition) =>
    select(to, times.untilMs === undefined ? ALL_TIMES : times, chosen)
  const follow = (isWanted: boolean) => (isWanted ? goTo(NEWEST) : setLive(false))
  const clearTimes = () => select(start, ALL_TIMES)
  const skipToNewest = () => setStart({ ...NEWEST })
  return {
    skipToNewest,
    start,
    times,
    isLive,
    follow,
    selected,
    setSelected,
    goTo,
    select,
    clearTimes,
  }
}

interface PartitionSelectProps {
  readonly partition: string
  readonly detail: TopicDetail
  readonly onChange: (partition: string) => void
}

const PartitionSelect = ({ partition, detail, onChange }: PartitionSelectProps) =>
  detail.partitions.length > 1 && (
    <Select
      label="Partition"
      hideLabel
      value={partition}
      onValue={onChange}
      options={[
        [ALL, 'All partitions'],
        ...detail.partitions.map((each) => {
          return [String(each.partition), `Partition ${each.partition}`] as const
        }),
      ]}
    />
  )

const NoRecords = ({ times }: { times: TimeRange }) => (
  <EmptyState title={times.fromMs === undefined ? 'No records' : 'No records since that time'}>
    <p>
      <GlossaryText text="Produce a record here or from a client. New records appear automatically." />
    </p>
  </EmptyState>
)
