import { useEffect, useId, useMemo, useState } from 'preact/hooks'
import { formatCount } from '../components/format.ts'
import { Scroller } from '../components/scroller.tsx'
import { rowAfterKey } from '../components/table.tsx'
import { type FieldTree, type Node, previewOf, visibleNodes } from './tree.ts'

const ROW_HEIGHT = 20
const INDENT_PX = 14
/** Trees with more nodes start partly collapsed. */
const MAX_EXPANDED = 300

interface FieldListProps {
  readonly tree: FieldTree
  readonly selected: Node | undefined
  readonly hovered: Node | undefined
  readonly onSelect: (node: Node) => void
  readonly onHover: (node: Node | undefined) => void
}

/** Shows the fields of a message as a collapsible tree. */
export function FieldList({ tree, selected, hovered, onSelect, onHover }: FieldListProps) {
  const id = useId()
  const [closed, setClosed] = useState(() => initiallyCollapsed(tree))
  const rows = useMemo(() => visibleNodes(tree.nodes, closed), [tree, closed])
  const at = selected === undefined ? -1 : rows.indexOf(selected)
  useEffect(() => {
    if (selected === undefined) return
    const above = new Set<number>()
    for (let node = selected.parent; node !== undefined; node = node.parent) above.add(node.id)
    setClosed((last) => (last.isDisjointFrom(above) ? last : last.difference(above)))
  }, [selected])
  const toggle = ({ id }: Node, close = !closed.has(id)) =>
    setClosed((last) => {
      const next = new Set(last)
      if (close) next.add(id)
      else next.delete(id)
      return next
    })
  const press = (event: KeyboardEvent) => {
    const next = rowAfterKey(event.key, at, rows.length, 10)
    if (next !== undefined) onSelect(rows[next]!)
    else if (selected && event.key === 'ArrowRight') toggle(selected, false)
    else if (selected && event.key === 'ArrowLeft') {
      if (selected.children.length > 0 && !closed.has(selected.id)) toggle(selected, true)
      else if (selected.parent) onSelect(selected.parent)
    } else return
    event.preventDefault()
  }
  return (
    <Scroller
      count={rows.length}
      rowHeight={ROW_HEIGHT}
      active={at < 0 ? undefined : at}
      row={(index) => {
        const node = rows[index]!
        return (
          <Field
            key={node.id}
            id={`${id}-${index}`}
            node={node}
            isClosed={closed.has(node.id)}
            isSelected={node === selected}
            isHovered={node === hovered}
            onToggle={() => toggle(node)}
            onSelect={() => onSelect(node)}
            onHover={() => onHover(node)}
          />
        )
      }}
      box={{
        role: 'tree',
        class: 'fields',
        tabIndex: 0,
        'aria-label': 'Fields',
        'aria-activedescendant': at < 0 ? undefined : `${id}-${at}`,
        onKeyDown: press,
        onMouseLeave: () => onHover(undefined),
      }}
    />
  )
}

/** Collapses embedded structures, such as record batches, in large trees. */
function initiallyCollapsed({ nodes }: FieldTree): ReadonlySet<number> {
  if (nodes.length <= MAX_EXPANDED) return new Set()
  return new Set(nodes.filter(({ part }) => part?.inside).map(({ id }) => id))
}

interface FieldProps {
  readonly id: string
  readonly node: Node
  readonly isClosed: boolean
  readonly isSelected: boolean
  readonly isHovered: boolean
  readonly onToggle: () => void
  readonly onSelect: () => void
  readonly onHover: () => void
}

function Field(props: FieldProps) {
  const { id, node, isClosed, isSelected, isHovered, onToggle, onSelect, onHover } = props
  const { label, part, depth, children } = node
  const opens = children.length > 0
  return (
    <div
      id={id}
      role="treeitem"
      aria-level={depth + 1}
      aria-expanded={opens ? !isClosed : undefined}
      aria-selected={isSelected}
      class={[isHovered && 'hover', part?.type === 'malformed' && 'bad'].filter(Boolean).join(' ')}
      style={{ paddingLeft: `${depth * INDENT_PX + 4}px` }}
      onClick={onSelect}
      onMouseEnter={onHover}
    >
      <button
        type="button"
        class="twist"
        tabIndex={-1}
        aria-hidden
        onClick={(event) => {
          event.stopPropagation()
          if (opens) onToggle()
        }}
      >
        {opens ? (isClosed ? '▸' : '▾') : ''}
      </button>
      <span class="name">{label}</span> <Value node={node} />
      {node.part?.encoding && <small> ({node.part.encoding})</small>}
    </div>
  )
}

function Value({ node }: { node: Node }) {
  const { part } = node
  if (part === undefined) return <small>{node.label.startsWith('[') && previewOf(node)}</small>
  if (part.inside) return <small>{part.inside.name}</small>
  if (part.type === 'malformed' || part.type === 'omitted') return <span>{String(part.value)}</span>
  if (part.type === 'array') {
    return (
      <small>{part.value === null ? 'null' : formatCount(Number(part.value), 'element')}</small>
    )
  }
  // The note holds the bytes as text.
  if (part.type === 'bytes' && part.note) return <span class="value">{part.note}</span>
  return (
    <>
      <span class="value">
        {part.type === 'string' ? JSON.stringify(part.value) : String(part.value)}
      </span>
      {part.note && <small> {part.note}</small>}
    </>
  )
}
