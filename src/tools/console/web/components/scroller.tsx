import type { ComponentChildren, HTMLAttributes } from 'preact'
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { formatCount } from './format.ts'
import { type Extent, lastTop, scrolledHeight, scrolledTo, topAfter } from './scroll-position.ts'

/** Delay after the last scroll event before `scrollTop` is synchronized with the rows. */
const SETTLE_MS = 150

export interface ScrollerProps {
  /** Number of rows. Only the visible ones are in the DOM. */
  readonly count: number
  /** Height of every row in pixels. */
  readonly rowHeight: number
  readonly row: (index: number, width: number) => ComponentChildren
  /** Sticky header. */
  readonly head?: (width: number) => ComponentChildren
  /** Header height in pixels. */
  readonly headHeight?: number
  /** Index of a row that is scrolled into view when it changes. */
  readonly active?: number | undefined
  /** Index of the first visible row on mount. */
  readonly begin?: number
  /** Keeps the last row in view. Pauses while hovering, so that rows do not move under the mouse. */
  readonly follow?: boolean
  /** Called when the user scrolls away from the end or back to it. */
  readonly onFollow?: (follow: boolean) => void
  /** Total number of rows prepended so far. Keeps the visible rows in place. */
  readonly shift?: number
  /** Called when the visible range changes. `to` is exclusive. */
  readonly onVisibleRange?: (from: number, to: number) => void
  /** Called with the row width in pixels when it changes. */
  readonly onWidth?: (width: number) => void
  /** Attributes of the scrolling element. */
  readonly box?: HTMLAttributes<HTMLDivElement>
}

/** A virtualized list. */
export function Scroller(props: ScrollerProps) {
  const { count, rowHeight, row, head, headHeight = 0, onVisibleRange, onWidth } = props
  const box = useRef<HTMLDivElement>(null)
  const size = useSize(box)
  const extent = { whole: count * rowHeight, view: Math.max(0, size.height - headHeight) }
  const [isHeld, setHeld] = useState(false)
  const { top, scrolled } = useTop(props, extent, box, isHeld)
  const from = Math.floor(top / rowHeight)
  const to = Math.min(count, Math.ceil((top + extent.view) / rowHeight))
  useLayoutEffect(() => {
    if (size.width > 0) onWidth?.(size.width)
  }, [size.width])
  useEffect(() => {
    if (to > from) onVisibleRange?.(from, to)
  }, [from, to, count])

  const rows = Array.from({ length: Math.max(0, to - from) }, (_, i) => from + i)
  return (
    <div
      {...props.box}
      // The attribute must not refer to a row that is not in the DOM.
      {...(!rows.includes(props.active ?? from) && { 'aria-activedescendant': undefined })}
      ref={box}
      class={`scroller ${props.box?.class ?? ''}`}
      onScroll={scrolled}
      onPointerEnter={({ pointerType }) => setHeld(pointerType === 'mouse')}
      onPointerLeave={() => setHeld(false)}
    >
      <div class="window" style={{ height: `${size.height}px` }}>
        {head?.(size.width)}
        <div class="rows" style={{ height: `${extent.view}px` }}>
          <div style={{ transform: `translateY(${from * rowHeight - top}px)` }}>
            {rows.map((index) => row(index, size.width))}
          </div>
        </div>
        {props.follow && isHeld && to < count && (
          <p class="newer">{formatCount(count - to, 'new row')} (paused while hovering)</p>
        )}
      </div>
      <div style={{ height: `${Math.max(0, scrolledHeight(extent) - extent.view)}px` }} />
    </div>
  )
}

/** Tracks the scroll offset of the rows in pixels, driven by the user and by the props. */
function useTop(
  props: ScrollerProps,
  extent: Extent,
  box: { readonly current: HTMLElement | null },
  isHeld: boolean,
) {
  const { rowHeight, active, follow, onFollow, begin = 0, shift = 0 } = props
  // One state object, so that every move renders, even one back to the offset before a shift.
  const [moved, setMoved] = useState({ to: begin * rowHeight, shift })
  const last = useRef(0)
  const end = lastTop(extent)
  const top = Math.min(Math.max(0, moved.to + (shift - moved.shift) * rowHeight), end)

  const moveTo = (to: number) => {
    const next = Math.min(end, Math.max(0, to))
    box.current!.scrollTop = scrolledTo(extent, next)
    last.current = box.current!.scrollTop
    setMoved({ to: next, shift })
  }
  const settle = useRef(moveTo)
  settle.current = () => moveTo(top)
  const timer = useRef<ReturnType<typeof setTimeout> | undefined>(undefined)
  const scrolled = () => {
    // The scroll event fires in the next frame, when the element may already be unmounted.
    const at = box.current?.scrollTop ?? last.current
    if (at === last.current) return
    const next = topAfter(extent, top, last.current, at)
    last.current = at
    setMoved({ to: next, shift })
    if (onFollow && follow !== next > end - rowHeight) onFollow(next > end - rowHeight)
    clearTimeout(timer.current)
    timer.current = setTimeout(() => settle.current(0), SETTLE_MS)
  }
  useLayoutEffect(() => () => clearTimeout(timer.current), [])
  useLayoutEffect(() => {
    if (begin > 0 && extent.view > 0) moveTo(top)
  }, [extent.view === 0])
  useLayoutEffect(() => {
    if (shift !== moved.shift) moveTo(top)
  }, [shift])
  useLayoutEffect(() => {
    if (follow && !isHeld) moveTo(end)
  }, [follow, isHeld, end])
  useLayoutEffect(() => {
    if (active === undefined || active < 0 || extent.view === 0) return
    const at = active * rowHeight
    if (at < top) moveTo(at)
    else if (at + rowHeight > top + extent.view) moveTo(at + rowHeight - extent.view)
  }, [active, extent.view === 0])
  return { top, scrolled }
}

/** Tracks the inner size of an element in pixels. */
function useSize(element: { readonly current: HTMLElement | null }) {
  const [size, setSize] = useState({ width: 0, height: 0 })
  useLayoutEffect(() => {
    const measure = () => {
      const { clientWidth: width, clientHeight: height } = element.current!
      setSize((last) => (last.width === width && last.height === height ? last : { width, height }))
    }
    measure()
    const observer = new ResizeObserver(measure)
    observer.observe(element.current!)
    return () => observer.disconnect()
  }, [])
  return size
}
