// The owner of a running action: its form or its buttons, or a notice after the user has closed those.

import { useLayoutEffect, useState } from 'preact/hooks'
import { type ApiError, toApiError } from '../api.ts'

/**
 * The signal aborts when the user closes the action's dialog or leaves its page. The action then stops as early as it
 * can, and throws the signal's reason if it has changed nothing. It can return a sentence that describes its result.
 */
export type Action = (signal: AbortSignal) => unknown

export interface ActionState {
  /** Runs an action, and replaces the error of the previous one. It never rejects. */
  readonly run: (action: Action) => Promise<void>
  readonly isBusy: boolean
  readonly error: ApiError | undefined
}

interface Notice {
  readonly text: string
  readonly isFailure?: boolean
  readonly resumeToken?: string | undefined
}

const WAITING = 'Waiting for the result of the request that was already sent…'
const COMPLETED = 'The request was already sent, and has completed.'

/** The notices by action. They outlast the page that has started the action. */
const notices = new Map<object, Notice>()
let onNoticesChanged = (): void => {}

function setNotice(key: object, notice: Notice | undefined): void {
  if (notice === undefined) notices.delete(key)
  else notices.set(key, notice)
  onNoticesChanged()
}

/** Removes the notices that advise a resume token, which would now write duplicates. */
export function dismissResumed(token: string): void {
  for (const [key, { resumeToken }] of notices) {
    if (resumeToken === token) setNotice(key, undefined)
  }
}

/**
 * Tracks the actions of a form or of a group of buttons.
 *
 * @param label names the action in a notice
 */
export function useAction(label: string): ActionState {
  const [running, setRunning] = useState(0)
  const [error, setError] = useState<ApiError>()
  const [owner] = useState(() => new AbortController())
  useLayoutEffect(() => () => owner.abort(), [])
  const run = async (action: Action) => {
    setRunning((last) => last + 1)
    setError(undefined)
    await runOwned(label, action, owner.signal).catch((thrown) => setError(toApiError(thrown)))
    setRunning((last) => last - 1)
  }
  return { run, isBusy: running > 0, error }
}

/** Runs an action, and reports its result in a notice if the signal aborts first. */
async function runOwned(label: string, action: Action, signal: AbortSignal): Promise<void> {
  const key = {}
  let timer: ReturnType<typeof setTimeout> | undefined
  let isAbandoned = false
  // An action that closes its own dialog ends before the timer fires.
  const abandon = (): void => {
    timer = setTimeout(() => {
      isAbandoned = true
      setNotice(key, { text: `${label}: ${WAITING}` })
    })
  }
  signal.addEventListener('abort', abandon)
  try {
    const result = await action(signal)
    const outcome = typeof result === 'string' ? result : COMPLETED
    if (isAbandoned) setNotice(key, { text: `${label}: ${outcome}` })
  } catch (error) {
    if (!signal.aborted) throw error
    const { message, resumeToken } = toApiError(error)
    const failure = { text: `${label}: ${message}`, isFailure: true, resumeToken }
    setNotice(key, error === signal.reason ? undefined : failure)
  } finally {
    signal.removeEventListener('abort', abandon)
    clearTimeout(timer)
  }
}

/** Shows the results of the actions whose dialog or page the user has closed, until the user dismisses them. */
export function ActionNotices() {
  const [, setRevision] = useState(0)
  useLayoutEffect(() => {
    onNoticesChanged = () => setRevision((last) => last + 1)
  }, [])
  return (
    <>
      {[...notices].map(([key, { text, isFailure }]) => (
        <div key={key} class={isFailure ? 'notice problem' : 'notice'} role="alert">
          <span>{text}</span>
          <button type="button" onClick={() => setNotice(key, undefined)}>
            Dismiss
          </button>
        </div>
      ))}
    </>
  )
}
