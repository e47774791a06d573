import { useState } from 'preact/hooks'
import type { BrokerView, Setting } from '../../cluster/overview.ts'
import { get, useQuery } from '../api.ts'
import { ConfigValue } from '../components/config-value.tsx'
import { QueryStatus, Tag } from '../components/display.tsx'
import { SearchField, Select } from '../components/form.tsx'
import { type Column, Table } from '../components/table.tsx'

/** Labels for Kafka's config sources. */
const SOURCES: Readonly<Record<string, string>> = {
  DYNAMIC_BROKER_CONFIG: 'dynamic, per broker',
  DYNAMIC_DEFAULT_BROKER_CONFIG: 'dynamic, cluster-wide',
  STATIC_BROKER_CONFIG: 'static',
  DEFAULT_CONFIG: 'default',
}

const columns: readonly Column<Setting>[] = [
  {
    title: 'Name',
    sortBy: (row) => row.name,
    width: 'minmax(20ch, 2fr)',
    cell: ({ name }) => <code title={name}>{name}</code>,
  },
  {
    title: 'Value',
    sortBy: (row) => row.value,
    width: 'minmax(12ch, 2fr)',
    cell: ({ name, value, isSecret }) =>
      isSecret ? <Tag>sensitive</Tag> : <ConfigValue name={name} value={value} />,
  },
  {
    title: 'Source',
    sortBy: (row) => row.source,
    width: 'minmax(12ch, 1fr)',
    from: 560,
    cell: ({ source }) => SOURCES[source] ?? source,
  },
  {
    title: 'Default',
    width: 'minmax(10ch, 1fr)',
    from: 700,
    cell: (each) =>
      each.isChanged ? <ConfigValue name={each.name} value={each.default ?? null} /> : '',
  },
]

/** Shows a broker's configuration, non-default values first. */
export function SettingsView({ brokers }: { brokers: readonly BrokerView[] }) {
  const [chosen, setChosen] = useState(`${brokers[0]?.nodeId}`)
  const [filter, setFilter] = useState('')
  const { value, error } = useQuery(
    (signal) =>
      get<{ settings: readonly Setting[] }>(`api/cluster/brokers/${chosen}/settings`, { signal }),
    [chosen],
  )
  // The selected broker can leave the metadata.
  const ids = [...new Set([...brokers.map(({ nodeId }) => `${nodeId}`), chosen])]
  const shown = value?.settings.filter(({ name }) => name.includes(filter.trim())) ?? []
  return (
    <>
      <div class="tools">
        {ids.length > 1 && (
          <Select
            label="Broker"
            hideLabel
            value={chosen}
            onValue={setChosen}
            options={ids.map((id) => [id, `Broker ${id}`] as const)}
          />
        )}
        <SearchField label="Filter by name" value={filter} onValue={setFilter} />
      </div>
      <QueryStatus value={value} error={error} />
      <Table
        label="Broker configuration"
        columns={columns}
        count={shown.length}
        rowAt={(index) => shown[index]}
        keyOf={({ name }) => name}
        rowClass={({ isChanged }) => (isChanged ? 'changed' : undefined)}
      />
    </>
  )
}
