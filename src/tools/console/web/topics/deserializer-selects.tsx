import {
  DESERIALIZERS,
  type Deserializer,
  type Deserializers,
} from '../../topics/standard-deserializers.ts'
import { Select } from '../components/form.tsx'

const PARTS = [
  ['key', 'Key'],
  ['value', 'Value'],
] as const

interface DeserializerSelectsProps {
  readonly selected: Deserializers
  readonly onChange: (selected: Deserializers) => void
}

export const DeserializerSelects = ({ selected, onChange }: DeserializerSelectsProps) => (
  <>
    {PARTS.map(([part, title]) => (
      <Select<Deserializer | ''>
        key={part}
        label={`${title} deserializer`}
        hideLabel
        value={selected[part] ?? ''}
        onValue={(name) => onChange({ ...selected, [part]: name || undefined })}
        options={[
          ['', `${title}: automatic`],
          ...DESERIALIZERS.map((name) => [name, `${title}: ${name}`] as const),
        ]}
      />
    ))}
  </>
)
