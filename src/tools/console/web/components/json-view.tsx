import { useMemo, useState } from 'preact/hooks'
import { JsonError, type JsonMember, type JsonNode, parseJsonTree } from '../../../../util/json.ts'
import { readableJson } from '../../../../util/json-escapes.ts'

/** Number of members of an object or array shown until the user expands it. */
const INITIAL_MEMBERS = 200
/** Deeper levels start collapsed. */
const OPEN_DEPTH = 4
/** JSON nested deeper than this is shown as plain text. */
const MAX_DEPTH = 200

/** Returns undefined for invalid or truncated JSON. */
function jsonTree(text: string): JsonNode | undefined {
  try {
    return parseJsonTree(text, { maxDepth: MAX_DEPTH })
  } catch (error) {
    if (error instanceof JsonError) return undefined
    throw error
  }
}

/** Renders JSON as a collapsible tree. Invalid JSON is shown as plain text. */
export function JsonView(props: { text: string }) {
  const text = useMemo(() => readableJson(props.text), [props.text])
  const tree = useMemo(() => jsonTree(text), [text])
  if (tree === undefined) return <pre class="plain">{text}</pre>
  return (
    <div class="json">
      <Member member={{ node: tree }} depth={0} isLast />
    </div>
  )
}

interface MemberProps {
  readonly member: JsonMember
  readonly depth: number
  readonly isLast: boolean
}

function Member({ member: { name, node }, depth, isLast }: MemberProps) {
  const label = name === undefined ? undefined : <span class="name">{name}: </span>
  const comma = isLast ? '' : ','
  if (node.kind !== 'scalar' && node.members.length > 0) {
    return <Folding node={node} label={label} comma={comma} depth={depth} />
  }
  const text = node.kind === 'scalar' ? node.text : node.kind === 'array' ? '[]' : '{}'
  return (
    <div class="line">
      {label}
      <span class={text.startsWith('"') ? 'string' : 'value'}>{text}</span>
      {comma}
    </div>
  )
}

interface FoldingProps {
  readonly node: Exclude<JsonNode, { kind: 'scalar' }>
  readonly label: preact.ComponentChild
  readonly comma: string
  readonly depth: number
}

function Folding({ node: { kind, members }, label, comma, depth }: FoldingProps) {
  const [isOpen, setOpen] = useState(depth < OPEN_DEPTH)
  const [showsAll, setShowsAll] = useState(false)
  const shown = showsAll ? members : members.slice(0, INITIAL_MEMBERS)
  const [start, end] = kind === 'array' ? '[]' : '{}'
  return (
    <details open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>
        {label}
        {start}
        {!isOpen && (
          <>
            <small>{members.length}</small>
            {end}
            {comma}
          </>
        )}
      </summary>
      {isOpen && (
        <>
          {shown.map((member, i) => (
            <Member key={i} member={member} depth={depth + 1} isLast={i === members.length - 1} />
          ))}
          {shown.length < members.length && (
            <button type="button" onClick={() => setShowsAll(true)}>
              Show all {members.length}
            </button>
          )}
        </>
      )}
      {isOpen && (
        <div class="end">
          {end}
          {comma}
        </div>
      )}
    </details>
  )
}
