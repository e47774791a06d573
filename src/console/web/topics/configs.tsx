import { useState } from 'preact/hooks'
import type { TopicConfig, TopicDetail } from '../../topics/topic-views.js'
import { post } from '../api.js'
import { ConfigValue } from '../components/config-value.js'
import { Dialog } from '../components/dialog.js'
import { Tag } from '../components/display.js'
import { Form, SearchField, TextField } from '../components/form.js'
import { type Column, Table } from '../components/table.js'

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
  const [isChanging, setChanging] = useState(false)
  const shown = detail.configs
    .filter(({ name }) => name.includes(search.toLowerCase()))
    .sort((a, b) => Number(isOwn(b.source)) - Number(isOwn(a.source)) || byName(a, b))
  const chosen = shown.find(({ name }) => name === selected)
  return (
    <>
      <div class="tools">
        <SearchField
          label="Find configurations"
          placeholder="Find by name"
          value={search}
          onValue={setSearch}
        />
        <button type="button" disabled={!chosen} onClick={() => setChanging(true)}>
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
        onOpen={() => setChanging(true)}
      />
      {isChanging && chosen && (
        <ChangeConfig
          topic={detail.name}
          config={chosen}
          onClose={() => {
            setChanging(false)
            reload()
          }}
        />
      )}
    </>
  )
}

interface ChangeProps {
  readonly topic: string
  readonly config: TopicConfig
  readonly onClose: () => void
}

function ChangeConfig({ topic, config, onClose }: ChangeProps) {
  const [value, setValue] = useState(config.value ?? '')
  const change = async (to: string | null) => {
    await post(`api/topics/${encodeURIComponent(topic)}/configs`, { [config.name]: to })
    onClose()
  }
  return (
    <Dialog title={config.name} onClose={onClose}>
      {config.documentation && <p>{config.documentation}</p>}
      <Form action="Set" onSubmit={() => change(value)}>
        <TextField label="Value" value={value} onValue={setValue} />
      </Form>
      {isOwn(config.source) && <Form action="Reset to default" onSubmit={() => change(null)} />}
    </Dialog>
  )
}
