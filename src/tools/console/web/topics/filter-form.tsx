import type { ComponentChildren } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import type { Condition } from '../../../record-io/display/record-filter.ts'
import { SearchField, Select, TextField } from '../components/form.tsx'

const PLACES = [
  ['any', 'Anywhere'],
  ['key', 'Key'],
  ['value', 'Value'],
  ['json', 'JSON field'],
  ['key json', 'Key field'],
  ['header', 'Header'],
] as const satisfies readonly (readonly [Condition['place'], string])[]

const OPERATORS = [
  'contains',
  'is',
  'is not',
  ['less than', '<'],
  ['at most', '≤'],
  ['greater than', '>'],
  ['at least', '≥'],
  ['matches', 'matches RE2'],
  'exists',
  'is null',
] as const satisfies readonly (Condition['operator'] | readonly [Condition['operator'], string])[]

const NEW: Condition = { place: 'any', operator: 'contains', text: '' }
/** Debounce delay after the last keystroke. */
const SETTLED_MS = 400

interface FilterFormProps {
  readonly conditions: readonly Condition[]
  /** Called with the complete conditions only. */
  readonly onChange: (conditions: readonly Condition[]) => void
  readonly placeholder?: string
  readonly children?: ComponentChildren
}

/** Holds the conditions as they are typed, and reports them after a pause. */
function useDrafts({ conditions, onChange }: FilterFormProps) {
  const [drafts, setDrafts] = useState(conditions.length > 0 ? conditions : [NEW])
  const apply = () => {
    const complete = drafts.filter(isComplete)
    if (JSON.stringify(complete) !== JSON.stringify(conditions)) onChange(complete)
  }
  useEffect(() => {
    const timer = setTimeout(apply, SETTLED_MS)
    return () => clearTimeout(timer)
  }, [drafts, conditions])
  // The button that receives the focus must act on the filter as it is shown.
  const onFocusOut = ({ currentTarget, relatedTarget }: FocusEvent) => {
    if (!(currentTarget as Element).contains(relatedTarget as Node | null)) apply()
  }
  return { drafts, setDrafts, onFocusOut }
}

/** Edits the conditions that a message must all match. The first row cannot be removed. */
export function FilterForm(props: FilterFormProps) {
  const { placeholder = 'Filter records', children } = props
  const { drafts, setDrafts, onFocusOut } = useDrafts(props)
  const change = (at: number, by: Partial<Condition>) =>
    setDrafts(drafts.map((each, i) => (i === at ? { ...each, ...by } : each)))
  const remove = (at: number) => setDrafts(drafts.filter((_, i) => i !== at))
  return (
    <section class="filter" aria-label="Filter" onFocusOut={onFocusOut}>
      {drafts.map(({ place, name = '', operator, text = '' }, i) => (
        <div class="tools" key={i}>
          <Select
            label="Search in"
            hideLabel
            value={place}
            onValue={(place) => change(i, place === 'any' && isUnary(operator) ? NEW : { place })}
            options={PLACES}
          />
          {(isField(place) || place === 'header') && (
            <TextField
              label={isField(place) ? 'Path' : 'Name'}
              hideLabel
              placeholder={isField(place) ? 'items[0].sku' : 'name'}
              value={name}
              onValue={(name) => change(i, { name })}
            />
          )}
          <Select
            label="Operator"
            hideLabel
            value={operator}
            onValue={(operator) => change(i, { operator })}
            options={OPERATORS.filter((each) => place !== 'any' || !isUnary(each))}
          />
          {!isUnary(operator) && (
            <SearchField
              label="Text"
              placeholder={i === 0 ? placeholder : ''}
              value={text}
              onValue={(text) => change(i, { text })}
            />
          )}
          {i > 0 && (
            <button
              type="button"
              class="bare"
              aria-label="Remove condition"
              onClick={() => remove(i)}
            >
              ×
            </button>
          )}
          {i === 0 && (
            <>
              <button type="button" onClick={() => setDrafts([...drafts, NEW])}>
                Add condition
              </button>
              {children}
            </>
          )}
        </div>
      ))}
    </section>
  )
}

const isUnary = (operator: unknown): boolean => operator === 'exists' || operator === 'is null'

const isField = (place: Condition['place']): boolean => place === 'json' || place === 'key json'

function isComplete({ place, name = '', operator, text = '' }: Condition): boolean {
  if (isField(place) && name === '') return false
  return isUnary(operator) || text !== ''
}
