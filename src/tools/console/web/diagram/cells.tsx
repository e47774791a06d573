import type { ComponentChildren } from 'preact'
import { compactedOffsets, type DiagramRecord, type DiagramReplica } from '../../diagram/model.ts'

/** Width in px of one offset, as `--cell` in the style sheet. */
export const CELL_WIDTH = 26

export type Replication = 'replicated' | 'unreplicated' | 'truncated'

/** The offsets that are drawn. `end` is exclusive. */
export interface OffsetWindow {
  readonly start: number
  readonly end: number
}

const KINDS: Readonly<Record<DiagramRecord['kind'], string>> = {
  data: 'record',
  tombstone: 'tombstone',
  open: 'record of an open transaction',
  aborted: 'aborted record',
  commit: 'commit marker',
  abort: 'abort marker',
  unknown: 'part of a large compacted batch',
}
const REPLICATIONS: Readonly<Record<Replication, string>> = {
  replicated: 'below the high watermark',
  unreplicated: 'above the high watermark',
  truncated: 'truncated',
}
const SYMBOLS: Partial<Record<DiagramRecord['kind'], string>> = {
  tombstone: '∅',
  commit: 'C',
  abort: 'A',
  unknown: '?',
}

const leftOf = (offset: number, { start, end }: OffsetWindow) => ({
  left: `${(Math.max(start, Math.min(offset, end)) - start) * CELL_WIDTH}px`,
})

interface CellsProps {
  readonly label: string
  readonly records: readonly DiagramRecord[]
  readonly window: OffsetWindow
  readonly replicationOf: (record: DiagramRecord) => Replication
  readonly onPick: (record: DiagramRecord, description: string) => void
  readonly children?: ComponentChildren
}

/** Draws records at their offsets. The row is one tab stop, within which the arrow keys move. */
export function Cells({ label, records, window, replicationOf, onPick, children }: CellsProps) {
  const shown = records.filter(({ offset }) => offset >= window.start && offset < window.end)
  return (
    <div class="dg-track" role="toolbar" aria-label={label} onKeyDown={moveFocus}>
      {shown.map((record, index) => {
        const { offset, leaderEpoch, startsEpoch, kind, preview } = record
        const replication = replicationOf(record)
        const description = `Offset ${offset}: ${KINDS[kind]}, ${REPLICATIONS[replication]}, leader epoch ${leaderEpoch}`
        return (
          <button
            key={offset}
            type="button"
            class="dg-cell"
            data-kind={kind}
            data-replication={replication}
            data-epoch={startsEpoch ? leaderEpoch : undefined}
            style={leftOf(offset, window)}
            tabIndex={index === shown.length - 1 ? 0 : -1}
            aria-label={description}
            title={preview === undefined ? description : `${description}\n${preview}`}
            onClick={() => onPick(record, description)}
          >
            {SYMBOLS[kind] ?? (offset < 1000 ? offset : `…${String(offset).slice(-2)}`)}
          </button>
        )
      })}
      {children}
    </div>
  )
}

function moveFocus(event: KeyboardEvent): void {
  const cells = [...(event.currentTarget as HTMLElement).querySelectorAll('button')]
  const at = cells.indexOf(event.target as HTMLButtonElement)
  const next = { ArrowLeft: at - 1, ArrowRight: at + 1, Home: 0, End: cells.length - 1 }[event.key]
  if (next === undefined) return
  event.preventDefault()
  cells[next]?.focus()
}

interface MarkProps {
  readonly kind: 'hw' | 'follower-hw' | 'lso' | 'committed' | 'position'
  readonly offset: number | undefined
  readonly window: OffsetWindow
}

/** Marks the boundary before an offset, if it is within the window. */
export function Mark({ kind, offset, window }: MarkProps) {
  if (offset === undefined || offset < window.start || offset > window.end) return null
  return <i class={`dg-mark dg-${kind}`} style={leftOf(offset, window)} />
}

/** Draws a dot for each offset in the window at which compaction has left no record. */
export function Gaps({ replica, window }: { replica: DiagramReplica; window: OffsetWindow }) {
  return (
    <>
      {compactedOffsets(replica)
        .filter((offset) => offset >= window.start)
        .map((offset) => (
          <i
            key={offset}
            class="dg-gap"
            style={leftOf(offset, window)}
            title={`Offset ${offset}: removed by compaction`}
          />
        ))}
    </>
  )
}

/** Draws a bar below the offsets from `from` up to `to`. */
export function LagBar({ from, to, window }: { from: number; to: number; window: OffsetWindow }) {
  const cells = Math.min(to, window.end) - Math.max(from, window.start)
  return cells > 0 ? (
    <i class="dg-lag" style={{ ...leftOf(from, window), width: `${cells * CELL_WIDTH}px` }} />
  ) : null
}
