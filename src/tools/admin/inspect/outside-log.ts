// The console's pages import this module, so it has no runtime imports.

export interface LogBounds {
  readonly logStartOffset: number
  readonly highWatermark: number
}

/** Describes a committed offset from which a consumer cannot fetch. Returns undefined for any other. */
export function outsideLogText(
  offset: number,
  { logStartOffset, highWatermark }: LogBounds,
): string | undefined {
  if (offset > highWatermark) return `beyond the end offset ${highWatermark}`
  if (offset < 0 || offset >= logStartOffset) return undefined
  const count = logStartOffset - offset
  return `${count} unread ${count === 1 ? 'offset' : 'offsets'} deleted, log starts at ${logStartOffset}`
}
