import { useState } from 'preact/hooks'
import type { TopicDetail } from '../../topics/topic-views.ts'
import { get, useQuery } from '../api.ts'
import { useDialog } from '../components/dialog.tsx'
import { EmptyState, ErrorAlert, Pending } from '../components/display.tsx'
import { Split } from '../components/split.tsx'
import { MessageDetail } from '../topics/message-detail.tsx'
import { type Draft, Produce } from '../topics/produce.tsx'
import { pathOf } from '../topics/use-messages.ts'
import { Warnings } from '../topics/warnings.tsx'
import { GROUPS_TITLE, groupProperties, ResultTable } from './result-table.tsx'
import { recordLink } from './search-links.ts'
import { recordId } from './search-results.ts'
import { SearchSummary } from './search-summary.tsx'
import { useRecordGroups } from './use-record-groups.ts'
import { useSearch } from './use-search.ts'
import type { SearchForm } from './use-search-form.ts'

/** Searches the listed topics, and shows the results beside the selected record. */
export function RecordSearch({ form, kafka }: { form: SearchForm; kafka: string }) {
  const { selected, setSelected, conditions, deserializers } = form
  const search = useSearch(form)
  const { results, error, restart } = search
  const rows = results?.rows ?? []
  const [[from, to], setVisible] = useState([0, 0])
  const groups = useRecordGroups([...rows.slice(from, to), ...(selected ? [selected] : [])])
  const open = useDialog()
  const edit = (draft: Draft) =>
    open((close) => (
      <EditDialog topic={selected!.topic} draft={draft} onClose={close} onProduced={restart} />
    ))
  const omitted = results?.selection.omitted ?? []
  if (results?.selection.topics.length === 0 && omitted.length === 0) {
    return <EmptyState title={form.topics ? `No topics match "${form.topics}"` : 'No topics yet'} />
  }
  return (
    <>
      {error && <ErrorAlert error={error} />}
      <SearchSummary search={search} conditions={conditions} />
      {groups.error && <ErrorAlert error={groups.error} />}
      <Warnings warnings={groups.warnings} />
      <Split label="Results and details" first={55} alone={!selected}>
        <ResultTable
          rows={rows}
          conditions={conditions}
          columns={form.columns}
          groups={groups}
          selected={selected}
          onSelect={setSelected}
          onVisibleRange={(from, to) => setVisible([from, to])}
        />
        {selected && (
          <MessageDetail
            key={recordId(selected)}
            topic={selected.topic}
            partition={selected.partition}
            offset={selected.offset}
            kafka={kafka}
            deserializers={deserializers}
            properties={[
              ['Topic', <a href={recordLink(selected)}>{selected.topic}</a>],
              ...groupProperties({ record: selected, groups }),
            ]}
            onEdit={edit}
            onClose={() => setSelected(undefined)}
          />
        )}
      </Split>
      <Footnote omitted={omitted} />
    </>
  )
}

const Footnote = ({ omitted }: { omitted: readonly string[] }) => (
  <small>
    “{GROUPS_TITLE}” names the groups that read the topic and have not committed past the record.
    {omitted.length > 0 && ` To search an internal topic, enter its name: ${omitted.join(', ')}.`}
  </small>
)

interface EditDialogProps {
  readonly topic: string
  readonly draft: Draft
  readonly onClose: () => void
  readonly onProduced: () => void
}

function EditDialog(props: EditDialogProps) {
  const path = pathOf(props.topic)
  const { value, error } = useQuery((signal) => get<TopicDetail>(path, { signal }), [path])
  if (value === undefined) return <Pending error={error} />
  return <Produce {...props} partitions={value.partitions.length} latest={undefined} />
}
