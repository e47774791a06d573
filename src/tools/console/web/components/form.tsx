import type { ComponentChildren, TargetedEvent } from 'preact'
import { useEffect, useId, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { OUTCOME_UNKNOWN, OVERDUE_MS } from '../api.ts'
import { type Action, useAction } from './action.tsx'
import { ErrorAlert } from './display.tsx'

interface FieldProps {
  readonly label: string
  /** Help text shown below the field. */
  readonly help?: ComponentChildren
}

interface InputProps extends FieldProps {
  readonly value: string
  readonly onValue: (value: string) => void
  readonly placeholder?: string
  /** A number is a text too, because the commands' parsers read it. */
  readonly type?: 'text' | 'search'
  readonly required?: boolean
  readonly disabled?: boolean
  /** Suggested values. Other input is also accepted. */
  readonly suggestions?: readonly string[]
  /** Number of lines (default: 1). */
  readonly lines?: number
  /** Hides the label visually but keeps it for screen readers. */
  readonly hideLabel?: boolean
}

/** A labelled input or text area. */
export function TextField(props: InputProps) {
  const { label, help, value, onValue, suggestions, lines = 1, hideLabel, ...rest } = props
  const id = useId()
  const common = {
    id,
    value,
    spellcheck: false,
    autocomplete: 'off',
    'aria-describedby': help ? `${id}-help` : undefined,
    onInput: (event: TargetedEvent<HTMLInputElement | HTMLTextAreaElement>) =>
      onValue(event.currentTarget.value),
  } as const
  return (
    <div class="field">
      <label for={id} class={hideLabel ? 'unseen' : undefined}>
        {label}
      </label>
      {lines > 1 ? (
        <textarea rows={lines} {...common} {...withoutType(rest)} />
      ) : (
        <input list={suggestions && `${id}-list`} {...common} {...rest} />
      )}
      {suggestions && (
        <datalist id={`${id}-list`}>
          {suggestions.map((each) => (
            <option key={each} value={each} />
          ))}
        </datalist>
      )}
      {help && <small id={`${id}-help`}>{help}</small>}
    </div>
  )
}

/** A search input that fills the remaining width. */
export const SearchField = (
  props: Pick<InputProps, 'label' | 'placeholder' | 'value' | 'onValue'>,
) => (
  <div class="grow">
    <TextField placeholder={props.label} {...props} hideLabel type="search" />
  </div>
)

const withoutType = <T extends { type?: unknown }>({ type: _, ...rest }: T) => rest

interface SelectProps<T extends string> extends FieldProps {
  readonly value: T
  readonly onValue: (value: T) => void
  /** Values, or `[value, label]` pairs. */
  readonly options: readonly (T | readonly [T, string])[]
  readonly disabled?: boolean
  readonly hideLabel?: boolean
}

export function Select<T extends string>(props: SelectProps<T>) {
  const { label, help, value, onValue, options, disabled, hideLabel } = props
  const id = useId()
  return (
    <div class="field">
      <label for={id} class={hideLabel ? 'unseen' : undefined}>
        {label}
      </label>
      <select
        id={id}
        value={value}
        disabled={disabled}
        onChange={(event) => onValue(event.currentTarget.value as T)}
      >
        {options.map((option) => {
          const [each, text] = typeof option === 'string' ? [option, option] : option
          return (
            <option key={each} value={each}>
              {text}
            </option>
          )
        })}
      </select>
      {help && <small>{help}</small>}
    </div>
  )
}

interface CheckboxProps extends FieldProps {
  readonly checked: boolean
  readonly onChecked: (checked: boolean) => void
  readonly disabled?: boolean
}

export const Checkbox = ({ label, help, checked, onChecked, disabled }: CheckboxProps) => (
  <div class="field">
    <label class="check">
      <input
        type="checkbox"
        checked={checked}
        disabled={disabled}
        onChange={(event) => onChecked(event.currentTarget.checked)}
      />
      {label}
    </label>
    {help && <small>{help}</small>}
  </div>
)

interface FormProps {
  /** Label of the submit button, such as `Create topic`. */
  readonly action: string
  /** Thrown errors are shown in the form. */
  readonly onSubmit: Action
  /** A further button, whose progress and error replace those of the submission. */
  readonly other?: { readonly action: string; readonly onClick: Action; readonly disabled: boolean }
  readonly disabled?: boolean
  /** Styles the action as destructive. */
  readonly dangerous?: boolean
  /** Lays out the fields and the button in one row. */
  readonly inline?: boolean
  readonly children?: ComponentChildren
}

/** Appears once a form has waited for so long that its response may be lost. */
function Overdue() {
  const [isDue, setDue] = useState(false)
  useEffect(() => {
    const timer = setTimeout(() => setDue(true), OVERDUE_MS)
    return () => clearTimeout(timer)
  }, [])
  return isDue ? (
    <small>Still waiting for samsa. Do not repeat a change: it can still take effect.</small>
  ) : null
}

/** A form that disables its button while submitting and displays any error. */
export function Form(props: FormProps) {
  const { action, onSubmit, other, disabled, dangerous, inline, children } = props
  const { run, isBusy, error } = useAction(action)
  const form = useRef<HTMLFormElement>(null)
  useLayoutEffect(() => {
    if (!error) return
    // The error comes last, so that it stays in view if there is no space for both.
    const button = form.current!.lastElementChild!
    for (const each of [button, button.previousElementSibling])
      each?.scrollIntoView({ block: 'nearest' })
  }, [error])
  const submit = (event: Event) => {
    event.preventDefault()
    if (!disabled && !isBusy) void run(onSubmit)
  }
  return (
    <form ref={form} class={inline ? 'inline' : undefined} aria-busy={isBusy} onSubmit={submit}>
      {children}
      {other && (
        <button
          type="button"
          disabled={other.disabled || isBusy}
          onClick={() => run(other.onClick)}
        >
          {other.action}
        </button>
      )}
      {error && <ErrorAlert error={error} />}
      {isBusy && !inline && <Overdue />}
      <button type="submit" class={dangerous ? 'dangerous' : 'main'} disabled={disabled || isBusy}>
        {action}
        {error?.code === OUTCOME_UNKNOWN && ' again'}
      </button>
    </form>
  )
}
