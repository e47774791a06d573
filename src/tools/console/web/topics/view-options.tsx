import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'

/** Hides the rarely used controls until they are requested or a link sets one. */
export function ViewOptions({
  isInUse,
  children,
}: {
  isInUse: boolean
  children: ComponentChildren
}) {
  const [isOpen, setOpen] = useState(isInUse)
  return (
    <>
      <button type="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {isInUse ? 'View options (in use)' : 'View options'}
      </button>
      {isOpen && children}
    </>
  )
}
