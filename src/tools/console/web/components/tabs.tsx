import type { ComponentChildren } from 'preact'
import { useId } from 'preact/hooks'

interface TabsProps<T extends string> {
  /** Accessible name of the tab list. */
  readonly label: string
  readonly tabs: readonly (readonly [T, ComponentChildren])[]
  readonly selected: T
  readonly onSelect: (tab: T) => void
  /** Content of the selected tab. */
  readonly children: ComponentChildren
}

/** A tab list with arrow-key navigation. */
export function Tabs<T extends string>({
  label,
  tabs,
  selected,
  onSelect,
  children,
}: TabsProps<T>) {
  const id = useId()
  const move = (event: KeyboardEvent) => {
    const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key]
    if (step === undefined) return
    event.preventDefault()
    const at = tabs.findIndex(([name]) => name === selected)
    const [next] = tabs[(at + step + tabs.length) % tabs.length]!
    onSelect(next)
    document.getElementById(`${id}-${next}`)?.focus()
  }
  return (
    <div class="tabs">
      <div role="tablist" aria-label={label} onKeyDown={move}>
        {tabs.map(([name, title]) => (
          <button
            key={name}
            id={`${id}-${name}`}
            type="button"
            role="tab"
            aria-selected={name === selected}
            aria-controls={`${id}-panel`}
            tabIndex={name === selected ? 0 : -1}
            onClick={() => onSelect(name)}
          >
            {title}
          </button>
        ))}
      </div>
      <div role="tabpanel" id={`${id}-panel`} aria-labelledby={`${id}-${selected}`}>
        {children}
      </div>
    </div>
  )
}
