import { useState } from 'preact/hooks'
import type { Capability } from '../../about.ts'
import { post } from '../api.ts'
import { Form, Select, TextField } from '../components/form.tsx'
import type { Fault } from './kinds.ts'
import { type FaultField, FIELDS, type FieldName, fieldsOf, KINDS, type KindName } from './kinds.ts'

const KIND_NAMES = Object.keys(KINDS) as KindName[]
const kindOptions = KIND_NAMES.map((name) => [name, KINDS[name].title] as const)
const titles = Object.entries<FaultField>(FIELDS)
const initial = Object.fromEntries(
  titles.map(([name, field]) => [name, field.initial ?? field.choices?.[0] ?? '']),
) as Record<FieldName, string>

interface FaultFormProps {
  readonly has: readonly Capability[]
  /** Suggested values by field. */
  readonly known: Partial<Record<FieldName, readonly string[]>>
  readonly onAdded: (fault: Fault) => void
}

/** A form for any kind of fault, with all of its options. */
export function FaultForm({ has, known, onAdded }: FaultFormProps) {
  const [kind, setKind] = useState<KindName>('error')
  const [values, setValues] = useState(initial)
  const set = (name: FieldName) => (value: string) => setValues({ ...values, [name]: value })
  const submit = async () => {
    onAdded(await post<Fault>('/faults', { kind, ...filledValues(fieldsOf(kind), values) }))
  }
  return (
    <Form action="Add fault" onSubmit={submit}>
      <Select
        label="Fault type"
        value={kind}
        onValue={setKind}
        options={kindOptions.filter(([name]) => name !== 'certificate' || has.includes(name))}
        help={KINDS[kind].effect}
      />
      <div class="fault-fields">
        {fieldsOf(kind).map((name) => {
          const { label, help, placeholder, choices, suggestions }: FaultField = FIELDS[name]
          const common = { label, value: values[name], onValue: set(name), ...(help && { help }) }
          if (choices) return <Select key={name} {...common} options={choices} />
          const names = suggestions ?? known[name]
          return (
            <TextField
              key={name}
              {...common}
              {...(placeholder && { placeholder })}
              {...(names && { suggestions: names })}
            />
          )
        })}
      </div>
    </Form>
  )
}

/** Converts the non-empty form values to the control API's format. @throws TypeError */
export function filledValues(
  names: readonly FieldName[],
  values: Readonly<Record<FieldName, string>>,
): Readonly<Record<string, string | number>> {
  return Object.fromEntries(
    names
      .filter((name) => values[name].trim() !== '')
      .map((name) => {
        const { label, parse }: FaultField = FIELDS[name]
        return [name, parse ? parse(label, values[name]) : values[name].trim()]
      }),
  )
}
