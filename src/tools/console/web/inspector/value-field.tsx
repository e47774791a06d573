import type { FieldView } from '../../reference/views.ts'
import { InlineMarkdown } from '../components/display.tsx'
import { Checkbox, TextField } from '../components/form.tsx'
import {
  emptyElement,
  emptyValue,
  has,
  isObject,
  type Json,
  type JsonObject,
  parseFieldValue,
} from './body.ts'

interface FieldsProps {
  readonly fields: readonly FieldView[]
  readonly version: number
  readonly value: JsonObject
  readonly onValue: (value: JsonObject) => void
}

/** Renders inputs for the fields of one version. */
export const Fields = ({ fields, version, value, onValue }: FieldsProps) => (
  <>
    {fields
      .filter(({ versions }) => has(versions, version))
      .map((field) => (
        <ValueField
          key={field.name}
          field={field}
          version={version}
          value={value[field.name]}
          onValue={(next) => onValue(withMember(value, field.name, next))}
        />
      ))}
  </>
)

function withMember(value: JsonObject, name: string, member: Json | undefined): JsonObject {
  const { [name]: _, ...others } = value
  return member === undefined ? others : { ...value, [name]: member }
}

interface ValueFieldProps {
  readonly field: FieldView
  readonly version: number
  /** Undefined if the field is omitted. */
  readonly value: Json | undefined
  readonly onValue: (value: Json | undefined) => void
}

function ValueField({ field, version, value, onValue }: ValueFieldProps) {
  const { name, type, text, nullable, tag, fields } = field
  const canBeNull = nullable !== undefined && has(nullable, version)
  if (value === undefined || value === null) {
    const begin = () => onValue(filled(field, version))
    return (
      <div class="field unset">
        <span class="name">{name}</span> <small>{value === null ? 'null' : 'omitted'}</small>{' '}
        <button type="button" class="link" onClick={begin}>
          Set {name}
        </button>
        <small>
          <InlineMarkdown text={text} />
        </small>
      </div>
    )
  }
  const unset = (canBeNull || tag !== undefined) && (
    <button
      type="button"
      class="link"
      onClick={() => onValue(tag === undefined ? null : undefined)}
    >
      {tag === undefined ? `Set ${name} to null` : `Omit ${name}`}
    </button>
  )
  if (type === 'bool') {
    return (
      <Checkbox
        label={name}
        help={<InlineMarkdown text={text} />}
        checked={value === true}
        onChecked={onValue}
      />
    )
  }
  if (type === 'struct' && isObject(value)) {
    return (
      <fieldset>
        <legend>{name}</legend>
        <Fields fields={fields ?? []} version={version} value={value} onValue={onValue} />
        {unset}
      </fieldset>
    )
  }
  if (type.startsWith('[]') && Array.isArray(value)) {
    return (
      <ListField field={field} version={version} value={value} onValue={onValue}>
        {unset}
      </ListField>
    )
  }
  return (
    <div>
      <TextField
        label={`${name} · ${type}`}
        help={<InlineMarkdown text={text} />}
        value={typeof value === 'object' ? JSON.stringify(value) : String(value)}
        onValue={(next) =>
          onValue(typeof value === 'object' ? structured(next) : parseFieldValue(type, next))
        }
        lines={type === 'records' ? 3 : 1}
      />
      {unset}
    </div>
  )
}

/** Returns the initial value for a field that was null or omitted. */
function filled(field: FieldView, version: number): Json {
  const value = emptyValue({ ...field, nullable: [0, -1] }, version)
  return value === null ? '' : value
}

/** Parses bytes and records, which are entered as JSON. Incomplete input stays a string. */
function structured(text: string): Json {
  try {
    return JSON.parse(text) as Json
  } catch {
    return text
  }
}

interface ListFieldProps extends ValueFieldProps {
  readonly value: readonly Json[]
  readonly children: preact.ComponentChildren
}

function ListField({ field, version, value, onValue, children }: ListFieldProps) {
  const { name, type, text, fields } = field
  const replace = (index: number, next: Json) =>
    onValue(value.map((each, i) => (i === index ? next : each)))
  return (
    <fieldset>
      <legend>
        {name} <small>{value.length === 0 ? 'none' : value.length}</small>
      </legend>
      <small>
        <InlineMarkdown text={text} />
      </small>
      {value.map((each, index) => (
        <div class="element" key={index}>
          {isObject(each) ? (
            <Fields
              fields={fields ?? []}
              version={version}
              value={each}
              onValue={(next) => replace(index, next)}
            />
          ) : (
            <TextField
              label={`${name}[${index}]`}
              value={String(each)}
              onValue={(next) => replace(index, parseFieldValue(type.slice(2), next))}
            />
          )}
          <button
            type="button"
            class="link"
            onClick={() => onValue(value.filter((_, i) => i !== index))}
          >
            Remove {name}[{index}]
          </button>
        </div>
      ))}
      <div class="tools">
        <button type="button" onClick={() => onValue([...value, emptyElement(field, version)])}>
          Add to {name}
        </button>
        {children}
      </div>
    </fieldset>
  )
}
