import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useMemo, useState } from 'preact/hooks'
import { Dialog, useDialog } from './dialog.tsx'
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

/** A button that asks for confirmation before a destructive action. */
export function ConfirmButton(props: ConfirmButtonProps) {
  const { action, to, target, disabled } = props
  const confirm = useConfirmation()
  const validity = useMemo(() => new AbortController(), [action, target])
  useLayoutEffect(() => () => validity.abort(), [validity])
  return (
    <button
      type="button"
      class="dangerous"
      aria-label={to && `${action}: ${to}`}
      disabled={disabled}
      onClick={() => confirm(props, validity.signal)}
    >
      {action}
    </button>
  )
}

/** Returns a function that opens a confirmation, for an action that needs one only in some cases. */
export function useConfirmation(): (shown: ConfirmButtonProps, voided?: AbortSignal) => void {
  const open = useDialog()
  return (shown, voided) =>
    open((close) => <Confirmation {...shown} voided={voided} onClose={close} />)
}

interface ConfirmationProps extends ConfirmButtonProps {
  /** Aborts when the target changes. */
  readonly voided: AbortSignal | undefined
  readonly onClose: () => void
}

function Confirmation(props: ConfirmationProps) {
  const { action, children, obstacle, onConfirm, voided, onClose } = props
  const [isVoid, setVoid] = useState(false)
  useLayoutEffect(() => {
    if (voided?.aborted) setVoid(true)
    voided?.addEventListener('abort', () => setVoid(true))
  }, [])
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
