import { useId, useState } from 'preact/hooks'
import type { Suggestion } from './filter.ts'

interface AutocompleteFieldProps {
  readonly label: string
  readonly value: string
  readonly placeholder?: string
  readonly onValue: (value: string) => void
  /** Completions for the current text. */
  readonly suggestions: readonly Suggestion[]
  /** Returns the text with the suggestion applied. */
  readonly complete: (suggestion: Suggestion) => string
  /** Validation error for the current text. */
  readonly error?: string | undefined
}

/** A text field with autocompletion. Enter, Tab or a click accepts a suggestion. */
export function AutocompleteField(props: AutocompleteFieldProps) {
  const { label, value, placeholder, onValue, suggestions, complete, error } = props
  const id = useId()
  const [isOpen, setOpen] = useState(false)
  const [chosen, setChosen] = useState(-1)
  const shown = isOpen ? suggestions : []
  const take = (index: number) => {
    onValue(complete(shown[index]!))
    setChosen(-1)
  }
  const press = (event: KeyboardEvent) => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key]
    if (step !== undefined && suggestions.length > 0) {
      setOpen(true)
      const from = Math.max(chosen, step < 0 ? 0 : -1)
      setChosen((from + step + suggestions.length) % suggestions.length)
    } else if ((event.key === 'Enter' || event.key === 'Tab') && shown[chosen]) take(chosen)
    else if (event.key === 'Escape' && isOpen) setOpen(false)
    else return
    event.preventDefault()
  }
  return (
    <div class="field completed grow">
      <label for={id} class="unseen">
        {label}
      </label>
      <input
        id={id}
        type="text"
        role="combobox"
        autocomplete="off"
        spellcheck={false}
        placeholder={placeholder}
        value={value}
        aria-expanded={shown.length > 0}
        aria-controls={`${id}-list`}
        aria-activedescendant={shown[chosen] ? `${id}-${chosen}` : undefined}
        aria-invalid={error !== undefined}
        aria-describedby={error === undefined ? undefined : `${id}-error`}
        onInput={(event) => {
          onValue(event.currentTarget.value)
          setOpen(true)
          setChosen(-1)
        }}
        onFocus={() => setOpen(true)}
        onBlur={() => setOpen(false)}
        onKeyDown={press}
      />
      <Suggestions id={id} label={label} shown={shown} chosen={chosen} onTake={take} />
      {error !== undefined && (
        <small id={`${id}-error`} class="wrong">
          {error}
        </small>
      )}
    </div>
  )
}

interface SuggestionsProps {
  readonly id: string
  readonly label: string
  readonly shown: readonly Suggestion[]
  readonly chosen: number
  readonly onTake: (index: number) => void
}

const Suggestions = ({ id, label, shown, chosen, onTake }: SuggestionsProps) => (
  <div id={`${id}-list`} role="listbox" aria-label={label} hidden={shown.length === 0}>
    {shown.map(({ text, help }, index) => (
      <div
        key={text}
        id={`${id}-${index}`}
        role="option"
        aria-selected={index === chosen}
        // Fires before the field loses focus, unlike a click.
        onMouseDown={(event) => {
          event.preventDefault()
          onTake(index)
        }}
      >
        <code>{text}</code> <small>{help}</small>
      </div>
    ))}
  </div>
)
