import { useMemo, useState } from 'preact/hooks'
import { Scroller } from './scroller.tsx'

/** Minimum width for 16 bytes per row. Narrower views show 8. */
const WIDE_PX = 520
const ROW_HEIGHT = 20

/** A highlighted byte range. */
export interface Mark {
  readonly offset: number
  readonly length: number
  readonly tone: 'active' | 'hover' | 'bad'
}

interface HexViewProps {
  readonly label: string
  readonly bytes: Uint8Array
  /** Offset of the first byte, if the bytes are part of a larger buffer. */
  readonly start?: number
  readonly marks?: readonly Mark[]
  /** Cursor position for the arrow keys. Scrolled into view when it changes. */
  readonly active?: number | undefined
  readonly onHover?: (offset: number | undefined) => void
  /** Called on a click or an arrow key. */
  readonly onPick?: (offset: number) => void
}

/** A virtualized hex dump with an ASCII column. */
export function HexView(props: HexViewProps) {
  const { label, bytes, start = 0, marks = [], active, onHover, onPick } = props
  const [width, setWidth] = useState(WIDE_PX)
  const inRow = width < WIDE_PX ? 8 : 16
  const digits = useMemo(() => Math.max(4, (start + bytes.length).toString(16).length), [bytes])
  const toneOf = (offset: number) =>
    marks.findLast((mark) => offset >= mark.offset && offset < mark.offset + mark.length)?.tone
  const offsetOf = (target: EventTarget | null) => {
    const at = (target as HTMLElement | null)?.dataset?.at
    return at === undefined ? undefined : Number(at)
  }
  const move = (event: KeyboardEvent) => {
    const steps = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -inRow, ArrowDown: inRow }
    const step = steps[event.key as keyof typeof steps]
    if (step === undefined || !onPick) return
    event.preventDefault()
    onPick(Math.min(bytes.length - 1, Math.max(0, (active ?? -step) + step)))
  }
  const line = (index: number) => {
    const first = index * inRow
    const row = Array.from(bytes.subarray(first, first + inRow))
    const tones = row.map((_, i) => toneOf(first + i))
    return (
      <div class="line" key={index}>
        <span class="at">{(start + first).toString(16).padStart(digits, '0')}</span>
        <span class="bytes">
          {row.map((byte, i) => (
            <i
              key={first + i}
              data-at={first + i}
              class={joined(tones, i)}
              aria-current={first + i === active ? 'true' : undefined}
            >
              {byte.toString(16).padStart(2, '0')}
            </i>
          ))}
        </span>
        <span class="text">
          {row.map((byte, i) => (
            <i key={first + i} data-at={first + i} class={tones[i]}>
              {byte > 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '·'}
            </i>
          ))}
        </span>
      </div>
    )
  }
  return (
    <Scroller
      count={Math.ceil(bytes.length / inRow)}
      rowHeight={ROW_HEIGHT}
      row={line}
      active={active === undefined ? undefined : Math.floor(active / inRow)}
      onWidth={setWidth}
      box={{
        class: inRow === 8 ? 'hex narrow' : 'hex',
        role: 'region',
        tabIndex: 0,
        'aria-label': label,
        onKeyDown: move,
        onMouseOver: (event) => onHover?.(offsetOf(event.target)),
        onMouseLeave: () => onHover?.(undefined),
        onClick: (event) => {
          const at = offsetOf(event.target)
          if (at !== undefined) onPick?.(at)
        },
      }}
    />
  )
}

/** Extends a highlight over the gap to the next byte, so that a field appears contiguous. */
function joined(tones: readonly (string | undefined)[], i: number): string | undefined {
  return tones[i] !== undefined && tones[i] === tones[i + 1] ? `${tones[i]} on` : tones[i]
}
