// The view options of a topic's records.

import { useState } from 'preact/hooks'
import { Checkbox, TextField } from '../components/form.tsx'
import type { ConsoleLocation } from '../location.ts'
import { DeserializerSelects } from './deserializer-selects.tsx'
import { ColumnForm } from './record-columns.tsx'
import type { LinkedView } from './view-link.ts'
import { ViewOptions } from './view-options.tsx'

export function useViewOptions({ query }: ConsoleLocation, linked: LinkedView) {
  const [last, setLast] = useState(query.last ?? '')
  const [withControl, setControl] = useState(query.markers === 'true')
  const [isLatest, setLatest] = useState(query.latest === 'true')
  const [deserializers, setDeserializers] = useState(linked.deserializers)
  const [columns, setColumns] = useState(linked.columns)
  const setters = { setLast, setControl, setLatest, setDeserializers, setColumns }
  return { last, withControl, isLatest, deserializers, columns, ...setters }
}

export function TopicViewOptions(options: ReturnType<typeof useViewOptions>) {
  const { last, withControl, isLatest, deserializers, columns } = options
  const used = [last, withControl, isLatest, deserializers.key, deserializers.value, columns.length]
  return (
    <ViewOptions isInUse={used.some(Boolean)}>
      <LastField value={last} onValue={options.setLast} />
      <DeserializerSelects selected={deserializers} onChange={options.setDeserializers} />
      <Checkbox label="Transaction markers" checked={withControl} onChecked={options.setControl} />
      <Checkbox label="Latest value of each key" checked={isLatest} onChecked={options.setLatest} />
      <ColumnForm columns={columns} onChange={options.setColumns} />
    </ViewOptions>
  )
}

const LastField = (props: { value: string; onValue: (value: string) => void }) => (
  <div class="last">
    <TextField label="Show only the last N records" hideLabel placeholder="Last N" {...props} />
  </div>
)
