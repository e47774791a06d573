import { type ComponentChildren, createContext } from 'preact'
import { useContext, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { Dialog } from './dialog.tsx'
import { Form } from './form.tsx'

interface ConfirmButtonProps {
  /** Label of the button and of its confirmation, such as `Delete group`. */
  readonly action: string
  /** Target of the action, for screen readers. */
  readonly to?: string
  /** Identifies what the action affects. An open confirmation is void once this changes, or the button is removed. */
  readonly target: string | number
  /** Explanation of the consequences. */
  readonly children: ComponentChildren
  /** The reason why the action would fail, and its remedy. It replaces the confirmation. */
  readonly obstacle?: string | false | undefined
  readonly onConfirm: () => Promise<unknown>
  readonly disabled?: boolean
}

interface Confirmer {
  /** Opens a confirmation with the props that a button has at that moment. */
  readonly open: (shown: ConfirmButtonProps) => void
  readonly invalidate: (shown: ConfirmButtonProps) => void
}

const ConfirmerContext = createContext<Confirmer | undefined>(undefined)

/** A button that asks for confirmation before a destructive action. It needs {@link Confirmations} above it. */
export function ConfirmButton(props: ConfirmButtonProps) {
  const { action, to, target, disabled } = props
  const { open, invalidate } = useContext(ConfirmerContext)!
  const shown = useRef<ConfirmButtonProps | undefined>(undefined)
  useLayoutEffect(() => () => shown.current && invalidate(shown.current), [action, target])
  return (
    <button
      type="button"
      class="dangerous"
      aria-label={to && `${action}: ${to}`}
      disabled={disabled}
      onClick={() => {
        shown.current = { ...props }
        open(shown.current)
      }}
    >
      {action}
    </button>
  )
}

/** Returns a function that opens a confirmation, for an action that needs one only in some cases. */
export const useConfirmation = (): Confirmer['open'] => useContext(ConfirmerContext)!.open

/** Shows the confirmations of the buttons inside it, so that a dialog outlasts a button whose target has ended. */
export function Confirmations({ children }: { children: ComponentChildren }) {
  const [current, setCurrent] = useState<{ shown: ConfirmButtonProps; isVoid?: boolean }>()
  const [confirmer] = useState<Confirmer>({
    open: (shown) => setCurrent({ shown }),
    invalidate: (shown) =>
      setCurrent((last) => (last?.shown === shown ? { shown, isVoid: true } : last)),
  })
  useLayoutEffect(() => {
    const leave = () => setCurrent(undefined)
    addEventListener('hashchange', leave)
    return () => removeEventListener('hashchange', leave)
  }, [])
  // A slow action can end after the user has opened another confirmation.
  const close = () => setCurrent((last) => (last?.shown === current?.shown ? undefined : last))
  return (
    <ConfirmerContext.Provider value={confirmer}>
      {children}
      {current && (
        <Confirmation {...current.shown} isVoid={current.isVoid ?? false} onClose={close} />
      )}
    </ConfirmerContext.Provider>
  )
}

function Confirmation(props: ConfirmButtonProps & { isVoid: boolean; onClose: () => void }) {
  const { action, children, obstacle, onConfirm, isVoid, onClose } = props
  // The action itself changes its target.
  const [isRunning, setRunning] = useState(false)
  const confirm = async () => {
    setRunning(true)
    await onConfirm().finally(() => setRunning(false))
    onClose()
  }
  return (
    <Dialog title={`${action}?`} onClose={onClose}>
      <Form action={action} dangerous disabled={isVoid || Boolean(obstacle)} onSubmit={confirm}>
        <div>{obstacle || children}</div>
        {isVoid && !isRunning && (
          <div class="problem" role="alert">
            This has changed or ended since the dialog opened. Close the dialog to see the current
            state.
          </div>
        )}
      </Form>
    </Dialog>
  )
}
