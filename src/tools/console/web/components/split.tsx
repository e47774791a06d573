import type { ComponentChildren } from 'preact'
import { useRef, useState } from 'preact/hooks'

const SMALLEST = 15
const STEP = 3

interface SplitProps {
  /** Accessible name of the divider, such as `Requests and details`. */
  readonly label: string
  /** Initial size of the first pane, in percent. */
  readonly first?: number
  /** Stacks the panes vertically at any width. */
  readonly rows?: boolean
  /** Shows only the first pane. */
  readonly alone?: boolean
  readonly children: readonly [ComponentChildren, ComponentChildren]
}

/** Two panes with a divider that moves by mouse or arrow keys. Stacks them on narrow screens. */
export function Split({ label, first = 50, rows, alone, children }: SplitProps) {
  const [share, setShare] = useState(first)
  const box = useRef<HTMLDivElement>(null)
  const set = (to: number) => setShare(Math.min(100 - SMALLEST, Math.max(SMALLEST, to)))
  const drag = (event: PointerEvent) => {
    const border = event.currentTarget as HTMLElement
    if (!border.hasPointerCapture(event.pointerId)) return
    const { left, top, width, height } = box.current!.getBoundingClientRect()
    const stacked = getComputedStyle(box.current!).flexDirection === 'column'
    set(stacked ? ((event.clientY - top) / height) * 100 : ((event.clientX - left) / width) * 100)
  }
  const move = (event: KeyboardEvent) => {
    const step = { ArrowLeft: -STEP, ArrowUp: -STEP, ArrowRight: STEP, ArrowDown: STEP }[event.key]
    if (step === undefined) return
    event.preventDefault()
    set(share + step)
  }
  return (
    <div class={rows ? 'split rows' : 'split'} ref={box}>
      <div style={{ flexBasis: alone ? '100%' : `${share}%` }}>{children[0]}</div>
      {!alone && (
        <>
          <div
            role="separator"
            tabIndex={0}
            aria-label={label}
            aria-valuenow={Math.round(share)}
            aria-valuemin={SMALLEST}
            aria-valuemax={100 - SMALLEST}
            onKeyDown={move}
            onPointerDown={(event) => event.currentTarget.setPointerCapture(event.pointerId)}
            onPointerMove={drag}
          />
          <div style={{ flexBasis: `${100 - share}%` }}>{children[1]}</div>
        </>
      )}
    </div>
  )
}
