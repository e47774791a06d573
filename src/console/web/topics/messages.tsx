import { useState } from 'preact/hooks'
import type { MessageRow } from '../../../records/message-row.js'
import type { Condition } from '../../../records/record-filter.js'
import type { Deserializers } from '../../topics/standard-deserializers.js'
import type { TopicDetail } from '../../topics/topic-views.js'
import { EmptyState, ErrorAlert } from '../components/display.js'
import { Checkbox, Select, TextField } from '../components/form.js'
import { GlossaryText } from '../components/glossary-text.js'
import { Split } from '../components/split.js'
import type { ConsoleLocation } from '../location.js'
import { DeserializerSelects } from './deserializer-selects.js'
import { FilterForm } from './filter-form.js'
import { MessageDetail } from './message-detail.js'
import { MessageTable, type MessageTableProps } from './message-table.js'
import { NEWEST, PositionBar } from './position-bar.js'
import { type Draft, Produce } from './produce.js'
import { SearchStatus } from './search-status.js'
import { Transfer } from './transfer.js'
import { type Start, useFloor, useMessages } from './use-messages.js'

const ALL = 'all'
type Chosen = Pick<MessageRow, 'partition' | 'offset'>

interface MessagesProps {
  readonly topic: string
  readonly detail: TopicDetail
  readonly place: ConsoleLocation
  readonly kafka: string
}

export function Messages({ topic, detail, place, kafka }: MessagesProps) {
  const [partition, setPartition] = useState(place.query.partition ?? ALL)
  const [conditions, setConditions] = useState<readonly Condition[]>([])
  const [withControl, setControl] = useState(false)
  const { start, isLive, setLive, selected, setSelected, goTo } = usePosition(place.query.offset)
  const [draft, setDraft] = useState<Draft>()
  const [last, setLast] = useState('')
  const [deserializers, setDeserializers] = useState<Deserializers>({})
  const only = partition === ALL ? undefined : Number(partition)
  const floor = useFloor(topic, only, last)
  const selection = {
    topic,
    partition: only,
    conditions,
    withControl,
    deserializers,
    floor: floor.value,
  }
  const messages = useMessages(selection, start, isLive, () => goTo(NEWEST))
  const { run, error = floor.error } = messages
  return (
    <>
      <div class="tools">
        {detail.partitions.length > 1 && (
          <PartitionSelect {...{ partition, detail }} onChange={setPartition} />
        )}
        <PositionBar
          isLive={isLive}
          onLive={(isWanted) => (isWanted ? goTo(NEWEST) : setLive(false))}
          onGo={goTo}
        />
        <LastField value={last} onValue={setLast} />
        <span class="gap" />
        <Transfer selection={selection} onImported={() => goTo(NEWEST)} />
        <button type="button" class="main" onClick={() => setDraft({})}>
          Produce
        </button>
      </div>
      <FilterForm conditions={conditions} onChange={setConditions}>
        <DeserializerSelects selected={deserializers} onChange={setDeserializers} />
        <Checkbox label="Transaction markers" checked={withControl} onChecked={setControl} />
      </FilterForm>
      {error && <ErrorAlert error={error} />}
      {run && conditions.length > 0 && (
        <SearchStatus {...messages} run={run} onSearch={messages.searchOn} onStop={messages.stop} />
      )}
      {run?.count === 0 && conditions.length === 0 ? (
        <EmptyState title="No records">
          <p>
            <GlossaryText text="Produce a record here or from a client. New records appear automatically." />
          </p>
        </EmptyState>
      ) : (
        run && (
          <MessageSplit
            detail={detail}
            kafka={kafka}
            run={run}
            selected={selected}
            isLive={isLive}
            deserializers={deserializers}
            isSinglePartition={partition !== ALL || detail.partitions.length === 1}
            begin={messages.first}
            number={messages.number}
            onSelect={setSelected}
            onLeave={() => setLive(false)}
            onEdit={setDraft}
          />
        )
      )}
      {draft && (
        <Produce
          {...{ topic, draft }}
          partitions={detail.partitions.length}
          latest={run?.rowAt(run.count - 1)}
          onClose={() => setDraft(undefined)}
          onProduced={(at) => {
            setDraft(undefined)
            goTo(NEWEST, at)
          }}
        />
      )}
    </>
  )
}

const LastField = (props: { value: string; onValue: (value: string) => void }) => (
  <div class="last">
    <TextField
      label="Show only the last N records"
      hideLabel
      type="number"
      placeholder="Last N"
      {...props}
    />
  </div>
)

interface MessageSplitProps extends MessageTableProps {
  readonly kafka: string
  readonly deserializers: Deserializers
  /** Changes whenever the message window is replaced. */
  readonly number: number
  readonly onEdit: (draft: Draft) => void
}

/** The message table beside the selected message. */
const MessageSplit = ({ kafka, number, deserializers, onEdit, ...table }: MessageSplitProps) => {
  const { detail, selected, onSelect } = table
  return (
    <Split label="Records and details" first={55} alone={!selected}>
      <MessageTable key={number} {...table} />
      {selected && (
        <MessageDetail
          key={`${selected.partition}/${selected.offset}`}
          topic={detail.name}
          partition={selected.partition}
          offset={selected.offset}
          kafka={kafka}
          deserializers={deserializers}
          onEdit={onEdit}
          onClose={() => onSelect(undefined)}
        />
      )}
    </Split>
  )
}

/** Tracks the position in the topic, starting at an offset or at the newest message. */
function usePosition(offset: string | undefined) {
  const [start, setStart] = useState<Start>(
    offset === undefined ? NEWEST : { at: { offset: Number(offset) }, direction: 'after' },
  )
  const [isLive, setLive] = useState(offset === undefined)
  const [selected, setSelected] = useState<Chosen>()
  const goTo = (to: Start, chosen?: Chosen) => {
    setStart({ ...to })
    setSelected(chosen)
    setLive(to.direction === 'before')
  }
  return { start, isLive, setLive, selected, setSelected, goTo }
}

interface PartitionSelectProps {
  readonly partition: string
  readonly detail: TopicDetail
  readonly onChange: (partition: string) => void
}

const PartitionSelect = ({ partition, detail, onChange }: PartitionSelectProps) => (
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
