import { useEffect, useState } from 'preact/hooks'

const STATUS_MS = 1500

/** Copies text to the clipboard. Calls `text` when the button is pressed. */
export function CopyButton({ text, label = 'Copy' }: { text: () => string; label?: string }) {
  const [status, setStatus] = useState('')
  useEffect(() => {
    if (status === '') return
    const timer = setTimeout(() => setStatus(''), STATUS_MS)
    return () => clearTimeout(timer)
  }, [status])
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(text())
      setStatus('Copied')
    } catch {
      setStatus('Clipboard unavailable')
    }
  }
  return (
    <button type="button" class="copy" onClick={copy}>
      <span aria-live="polite">{status || label}</span>
    </button>
  )
}
