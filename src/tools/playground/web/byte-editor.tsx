import { useRef, useState } from 'preact/hooks'
import { Form, TextField } from '../../console/web/components/form.tsx'
import { FrameView } from '../../console/web/inspector/frame.tsx'
import type { Node } from '../../console/web/inspector/tree.ts'
import type { EditorFrame } from '../messages.ts'

const SIZE_DIGITS = 8
const HEX_BYTES = /^\s*([\da-f]{2}\s*)*$/i

interface ByteEditorProps {
  /** The annotation of `hex`. */
  readonly frame: EditorFrame
  readonly original: string
  readonly hex: string
  readonly onHex: (hex: string) => void
  readonly onSend: () => Promise<void>
}

/** Splits a frame around a field. The split stays fixed while typing, although the fields may move. */
function splitAt(hex: string, node?: Node) {
  const [start, end] = node ? [2 * node.offset, 2 * (node.offset + node.length)] : [0, hex.length]
  const text = hex.slice(start, end).replace(/..(?=.)/g, '$& ')
  return {
    name: node?.label ?? 'the frame',
    before: hex.slice(0, start),
    text,
    after: hex.slice(end),
  }
}

/** The byte view, with an input that replaces the bytes of the selected field. */
export function ByteEditor({ frame, original, hex, onHex, onSend }: ByteEditorProps) {
  const [range, setRange] = useState(() => splitAt(hex))
  const box = useRef<HTMLDivElement>(null)
  const focusInput = () => box.current!.querySelector('input')!.focus()
  const replace = (next: string) => () => {
    onHex(next)
    setRange(splitAt(next))
    focusInput()
  }
  const type = (text: string) => {
    setRange({ ...range, text })
    if (HEX_BYTES.test(text))
      onHex(range.before + text.replace(/\s/g, '').toLowerCase() + range.after)
  }
  const send = () => {
    if (HEX_BYTES.test(range.text)) return onSend()
    throw new Error('Write each byte as two hexadecimal digits, such as 00 1f.')
  }
  const enter = (event: KeyboardEvent) => {
    if (event.key !== 'Enter' || !(event.target as Element).matches('.scroller')) return
    event.preventDefault()
    focusInput()
  }
  const content = hex.slice(SIZE_DIGITS)
  const sized = (content.length / 2).toString(16).padStart(SIZE_DIGITS, '0') + content
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: handles Enter in the field list and the byte view
    <div ref={box} onKeyDown={enter}>
      <FrameView
        frame={frame}
        kind="request"
        api={frame.explanation.api}
        version={frame.explanation.version}
        // A field of decompressed records has no position in the frame.
        onSelect={(node) => setRange(splitAt(hex, node?.run.name === '' ? node : undefined))}
      />
      <Form action="Send" inline onSubmit={send}>
        <TextField
          label={`Hex bytes of ${range.name}`}
          help="Select a field or byte above, and press Enter. Then change, add or remove bytes here."
          value={range.text}
          onValue={type}
        />
        <button type="button" onClick={replace(original)}>
          Reset
        </button>
        <button type="button" disabled={sized === hex} onClick={replace(sized)}>
          Correct the size
        </button>
      </Form>
    </div>
  )
}
