/** Maximum element height in pixels. Browsers cannot render much taller elements. */
export const MAX_HEIGHT = 8_000_000

/** Heights in pixels: `whole` for all rows, `view` for the viewport. */
export interface Extent {
  readonly whole: number
  readonly view: number
}

/** Returns the height of the scrolled element, capped at the browser limit. */
export const scrolledHeight = ({ whole }: Extent): number => Math.min(whole, MAX_HEIGHT)

/** Returns the maximum scroll offset of the rows. */
export const lastTop = ({ whole, view }: Extent): number => Math.max(0, whole - view)

/**
 * Returns the row offset after the browser scrolled from `from` to `to`. When the height is capped, small
 * moves (the wheel) stay pixel-exact and only large jumps are scaled.
 */
export function topAfter(extent: Extent, top: number, from: number, to: number): number {
  const end = lastTop(extent)
  if (scrolledHeight(extent) === extent.whole) return Math.min(end, to)
  const isJump = Math.abs(to - from) > 2 * extent.view
  const next = isJump ? (to / (scrolledHeight(extent) - extent.view)) * end : top + to - from
  return Math.min(end, Math.max(0, next))
}

/** Returns the browser's `scrollTop` for the row offset `top`. */
export function scrolledTo(extent: Extent, top: number): number {
  const end = lastTop(extent)
  return end === 0 ? 0 : (top / end) * (scrolledHeight(extent) - extent.view)
}
