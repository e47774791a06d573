import type { ComponentChildren, CSSProperties, TargetedKeyboardEvent } from 'preact'
import { useId, useRef, useState } from 'preact/hooks'
import { Scroller } from './scroller.tsx'
import { nextSort, type Sort, type SortKey, sortedIndexes } from './sorting.ts'

export const ROW_HEIGHT = 24

export interface Column<R> {
  readonly title: string
  readonly cell: (row: R, index: number) => ComponentChildren
  /** A `grid-template-columns` value, such as `8ch` or `minmax(12ch, 2fr)`. */
  readonly width: string
  readonly align?: 'right'
  /** Minimum table width in pixels at which the column is shown. */
  readonly from?: number
  /** Makes the column sortable. All rows of the table must be loaded. */
  readonly sortBy?: (row: R) => SortKey
}

interface TableProps<R> {
  /** Accessible name. */
  readonly label: string
  readonly columns: readonly Column<R>[]
  readonly count: number
  /** Returns undefined for a row that is not loaded yet. */
  readonly rowAt: (index: number) => R | undefined
  /** Returns a key that does not depend on the row's position. */
  readonly keyOf?: (row: R) => string | number
  /** Index of the selected row; -1 or undefined for none. */
  readonly selected?: number | undefined
  /** Called on a click, or on an arrow key while the table has focus. */
  readonly onSelect?: (index: number) => void
  /** Called on a double click or Enter. */
  readonly onOpen?: (index: number) => void
  /** Returns an optional CSS class, such as `bad`. */
  readonly rowClass?: (row: R) => string | undefined
  /** Called when sorting starts or ends. A truncated list must load all rows while it is sorted. */
  readonly onSorted?: (isSorted: boolean) => void
  readonly follow?: boolean
  readonly onFollow?: (follow: boolean) => void
  readonly onVisibleRange?: (from: number, to: number) => void
  /** Index of the first visible row on mount. */
  readonly begin?: number
  /** Total number of rows prepended so far. Keeps the visible rows in place. */
  readonly shift?: number
}

/** A virtualized table that fills the available height. Indexes in the props refer to the unsorted rows. */
export function Table<R>(props: TableProps<R>) {
  const { columns, count, rowAt, selected = -1, onSelect, onOpen } = props
  const [sort, setSort] = useState<Sort>()
  const changeSort = (next: Sort | undefined) => {
    setSort(next)
    props.onSorted?.(next !== undefined)
  }
  const heading = (column: Column<R>) => (
    <Heading key={column.title} column={column} sort={sort} onSort={changeSort} />
  )
  const sortBy = columns.find(({ title }) => title === sort?.title)?.sortBy
  if (sort === undefined || sortBy === undefined) return <Grid {...props} heading={heading} />
  const keys = Array.from({ length: count }, (_, index) => sortBy(rowAt(index)!))
  const order = sortedIndexes(keys, sort.direction)
  return (
    <Grid
      {...props}
      heading={heading}
      rowAt={(index) => rowAt(order[index]!)}
      selected={order.indexOf(selected)}
      {...(onSelect && { onSelect: (index: number) => onSelect(order[index]!) })}
      {...(onOpen && { onOpen: (index: number) => onOpen(order[index]!) })}
    />
  )
}

interface HeadingProps<R> {
  readonly column: Column<R>
  readonly sort: Sort | undefined
  readonly onSort: (sort: Sort | undefined) => void
}

function Heading<R>({ column: { title, align, sortBy }, sort, onSort }: HeadingProps<R>) {
  const direction = sort?.title === title ? sort.direction : undefined
  return (
    <div role="columnheader" class={align} aria-sort={direction}>
      {sortBy === undefined ? (
        title
      ) : (
        <button
          type="button"
          title={`Sort by ${title}`}
          onClick={() => onSort(nextSort(sort, title))}
          // In the grid, Enter opens the selected row.
          onKeyDown={(event) => event.key === 'Enter' && event.stopPropagation()}
        >
          {title}
        </button>
      )}
    </div>
  )
}

function Grid<R>(
  props: TableProps<R> & { readonly heading: (column: Column<R>) => ComponentChildren },
) {
  const { label, columns, count, selected = -1, onSelect, onOpen, heading } = props
  const id = useId()
  const visible = useRef({ from: 0, to: 0 })
  const onVisibleRange = (from: number, to: number) => {
    visible.current = { from, to }
    props.onVisibleRange?.(from, to)
  }
  const shown = (width: number) => columns.filter(({ from = 0 }) => width === 0 || width >= from)
  const template = (width: number) => ({
    gridTemplateColumns: shown(width)
      .map((column) => column.width)
      .join(' '),
  })
  const move = (event: TargetedKeyboardEvent<HTMLDivElement>) => {
    const page = Math.max(1, Math.floor(event.currentTarget.clientHeight / ROW_HEIGHT) - 2)
    // Without a selection, the first key selects a visible row.
    const beside = event.key.endsWith('Up') ? visible.current.to : visible.current.from - 1
    const next = rowAfterKey(event.key, selected < 0 ? beside : selected, count, page)
    if (event.key === 'Enter' && selected >= 0) onOpen?.(selected)
    else if (next === undefined || !onSelect) return
    else onSelect(next)
    event.preventDefault()
  }
  const head = (width: number) => (
    <div role="row" class="head" style={template(width)}>
      {shown(width).map(heading)}
    </div>
  )
  const line = (index: number, width: number) => (
    <Line
      {...props}
      key={keyAt(props, index)}
      id={`${id}-${index}`}
      index={index}
      columns={shown(width)}
      template={template(width)}
    />
  )
  return (
    <Scroller
      count={count}
      rowHeight={ROW_HEIGHT}
      row={line}
      head={head}
      headHeight={ROW_HEIGHT}
      active={selected}
      {...(props.shift === undefined ? {} : { shift: props.shift })}
      {...(props.begin === undefined ? {} : { begin: props.begin })}
      {...(props.follow === undefined ? {} : { follow: props.follow })}
      {...(props.onFollow && { onFollow: props.onFollow })}
      onVisibleRange={onVisibleRange}
      box={{
        role: 'grid',
        class: 'table',
        tabIndex: 0,
        'aria-label': label,
        'aria-rowcount': count + 1,
        'aria-activedescendant': selected >= 0 ? `${id}-${selected}` : undefined,
        onKeyDown: move,
      }}
    />
  )
}

function keyAt<R>({ rowAt, keyOf }: TableProps<R>, index: number): string | number {
  const row = rowAt(index)
  return row !== undefined && keyOf ? keyOf(row) : index
}

interface LineProps<R> extends TableProps<R> {
  readonly id: string
  readonly index: number
  readonly template: CSSProperties
}

function Line<R>(props: LineProps<R>) {
  const { id, index, columns, template, rowAt, rowClass, selected, onSelect, onOpen } = props
  const row = rowAt(index)
  return (
    <div
      role="row"
      id={id}
      aria-rowindex={index + 2}
      aria-selected={onSelect ? index === selected : undefined}
      class={row === undefined ? 'pending' : rowClass?.(row)}
      style={template}
      onClick={() => onSelect?.(index)}
      onDblClick={() => onOpen?.(index)}
    >
      {columns.map(({ title, align, cell }) => (
        <div role="gridcell" key={title} class={align}>
          {row === undefined ? '·' : cell(row, index)}
        </div>
      ))}
    </div>
  )
}

/** Returns the row that a navigation key moves to, or undefined for other keys and empty tables. */
export function rowAfterKey(
  key: string,
  from: number,
  count: number,
  page: number,
): number | undefined {
  const targets: Readonly<Record<string, number>> = {
    ArrowDown: from + 1,
    ArrowUp: from - 1,
    PageDown: from + page,
    PageUp: from - page,
    Home: 0,
    End: count - 1,
  }
  const target = targets[key]
  if (target === undefined || count === 0) return undefined
  return Math.min(count - 1, Math.max(0, target))
}

/** Sizes a table to its rows, and lets it shrink when space is short. */
export const FitToRows = ({ rows, children }: { rows: number; children: ComponentChildren }) => (
  <div
    class="fitted"
    style={{ flexBasis: `calc(${(rows + 1) * ROW_HEIGHT + 2}px + var(--scrollbar, 0px))` }}
  >
    {children}
  </div>
)
