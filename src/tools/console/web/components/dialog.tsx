import { type ComponentChildren, createContext, Fragment } from 'preact'
import { useContext, useId, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { ActionNotices } from './action.tsx'

interface DialogProps {
  readonly title: string
  readonly onClose: () => void
  readonly wide?: boolean
  readonly children: ComponentChildren
}

/** A modal dialog that stays open while it is rendered. Escape closes it. */
export function Dialog({ title, onClose, wide, children }: DialogProps) {
  const dialog = useRef<HTMLDialogElement>(null)
  const id = useId()
  // Closing restores focus only while the element is still in the DOM, hence a layout effect.
  useLayoutEffect(() => {
    const element = dialog.current!
    element.showModal()
    element.querySelector<HTMLElement>('input, select, textarea')?.focus()
    return () => element.close()
  }, [])
  return (
    <dialog
      ref={dialog}
      class={wide ? 'wide' : undefined}
      aria-labelledby={id}
      onCancel={(event) => {
        event.preventDefault()
        onClose()
      }}
    >
      <header>
        <h2 id={id}>{title}</h2>
        <button type="button" class="bare" aria-label="Close" onClick={onClose}>
          ×
        </button>
      </header>
      {children}
    </dialog>
  )
}

type RenderDialog = (close: () => void) => ComponentChildren

const DialogContext = createContext<(render: RenderDialog) => void>(() => {})

/** Returns a function that opens a dialog with the values of that moment. It needs {@link Dialogs} above it. */
export const useDialog = (): ((render: RenderDialog) => void) => useContext(DialogContext)

/** Owns the dialog of the page inside it, so that no change of the page's data closes that dialog. */
export function Dialogs({ children }: { children: ComponentChildren }) {
  const [current, setCurrent] = useState<{ readonly render: RenderDialog }>()
  const [open] = useState(() => (render: RenderDialog) => setCurrent({ render }))
  useLayoutEffect(() => {
    const leave = () => setCurrent(undefined)
    addEventListener('hashchange', leave)
    return () => removeEventListener('hashchange', leave)
  }, [])
  // A slow action can end after the user has opened another dialog.
  const close = () => setCurrent((last) => (last === current ? undefined : last))
  return (
    <DialogContext.Provider value={open}>
      <ActionNotices />
      {children}
      {current && <Fragment key={current}>{current.render(close)}</Fragment>}
    </DialogContext.Provider>
  )
}
