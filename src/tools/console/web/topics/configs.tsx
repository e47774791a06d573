import { useState } from 'preact/hooks'
import type { TopicConfig, TopicDetail } from '../../topics/topic-views.ts'
import { post, toApiError } from '../api.ts'
import { ConfigValue } from '../components/config-value.tsx'
import { Dialog, useDialog } from '../components/dialog.tsx'
import { Tag } from '../components/display.tsx'
import { Form, SearchField, TextField } from '../components/form.tsx'
import { type Column, Table } from '../components/table.tsx'

/** Labels for Kafka's config sources. */
const SOURCES: Readonly<Record<string, string>> = {
  DYNAMIC_TOPIC_CONFIG: 'topic override',
  DEFAULT_CONFIG: 'default',
}

const columns: readonly Column<TopicConfig>[] = [
  {
    title: 'Name',
    sortBy: (row) => row.name,
    width: 'minmax(22ch, 2fr)',
    cell: ({ name }) => <code>{name}</code>,
  },
  {
    title: 'Value',
    sortBy: (row) => row.value,
    width: 'minmax(12ch, 2fr)',
    cell: ({ name, value }) => <ConfigValue name={name} value={value} />,
  },
  {
    title: 'Source',
    sortBy: (row) => row.source,
    width: 'minmax(12ch, 1fr)',
    cell: ({ source }) => (
      <Tag tone={isOwn(source) ? 'accent' : 'plain'}>{SOURCES[source] ?? 'broker'}</Tag>
    ),
  },
  {
    title: 'Description',
    width: 'minmax(0, 4fr)',
    from: 760,
    cell: ({ documentation }) => documentation,
  },
]

const isOwn = (source: string): boolean => source === 'DYNAMIC_TOPIC_CONFIG'

const byName = (a: TopicConfig, b: TopicConfig): number => (a.name < b.name ? -1 : 1)

interface ConfigsProps {
  readonly detail: TopicDetail
  readonly reload: () => void
}

export function Configs({ detail, reload }: ConfigsProps) {
  const [search, setSearch] = useState('')
  const [selected, setSelected] = useState<string>()
  const open = useDialog()
  const shown = detail.configs
    .filter(({ name }) => name.includes(search.trim().toLowerCase()))
    .sort((a, b) => Number(isOwn(b.source)) - Number(isOwn(a.source)) || byName(a, b))
  const chosen = shown.find(({ name }) => name === selected)
  const change = (config: TopicConfig) =>
    open((close) => (
      <ChangeConfig detail={detail} config={config} reload={reload} onClose={close} />
    ))
  return (
    <>
      <div class="tools">
        <SearchField
          label="Find configurations"
          placeholder="Find by name"
          value={search}
          onValue={setSearch}
        />
        <button type="button" disabled={!chosen} onClick={() => change(chosen!)}>
          Change {chosen?.name}
        </button>
      </div>
      <Table
        label="Configurations"
        columns={columns}
        count={shown.length}
        rowAt={(index) => shown[index]}
        keyOf={({ name }) => name}
        selected={chosen ? shown.indexOf(chosen) : -1}
        onSelect={(index) => setSelected(shown[index]?.name)}
        onOpen={(index) => change(shown[index]!)}
      />
    </>
  )
}

interface ChangeProps extends ConfigsProps {
  readonly config: TopicConfig
  readonly onClose: () => void
}

function ChangeConfig(props: ChangeProps) {
  const { detail, config } = props
  const [value, setValue] = useState(config.value ?? '')
  const [risky, setRisky] = useState<{ to: string | null; warning: string }>()
  const change =
    (to: string | null, acceptDataLoss = false) =>
    async (signal: AbortSignal) => {
      const query = { topicId: detail.topicId, acceptDataLoss }
      try {
        await post(
          `api/topics/${encodeURIComponent(detail.name)}/configs`,
          { [config.name]: to },
          { query },
        )
        props.reload()
        props.onClose()
      } catch (error) {
        const { code, message } = toApiError(error)
        if (code !== 'DATA_LOSS') throw error
        signal.throwIfAborted()
        setRisky({ to, warning: message })
      }
    }
  if (risky) {
    return (
      <Dialog key="confirmation" title="Allow records to be deleted?" onClose={props.onClose}>
        <Form action="Change anyway" dangerous onSubmit={change(risky.to, true)}>
          <div>
            <code>{config.name}</code> changes from <ConfigValue {...config} /> to{' '}
            {risky.to === null ? (
              'its default'
            ) : (
              <ConfigValue name={config.name} value={risky.to} />
            )}
            . {risky.warning}
          </div>
        </Form>
      </Dialog>
    )
  }
  return (
    <Dialog title={config.name} onClose={props.onClose}>
      {config.documentation && <p>{config.documentation}</p>}
      <Form action="Set" onSubmit={change(value.trim())}>
        <TextField label="Value" value={value} onValue={setValue} />
      </Form>
      {isOwn(config.source) && <Form action="Reset to default" onSubmit={change(null)} />}
    </Dialog>
  )
}
