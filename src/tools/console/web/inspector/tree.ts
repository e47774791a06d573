import type { Part } from '../../../capture/explain/explain.ts'

/** The bytes that node offsets refer to: the message itself, or a decompressed part of it. */
export interface Run {
  readonly name: string
  readonly bytes: Uint8Array
}

/** A field, array element or other byte range. */
export interface Node {
  /** Zero-based index among all nodes of the frame. */
  readonly id: number
  readonly parent: Node | undefined
  readonly depth: number
  readonly label: string
  /** Path without indexes, as used by the reference, such as `topics.partitions.index`. */
  readonly field: string
  /** Undefined for a pure container, such as an array element. */
  readonly part: Part | undefined
  /** The enclosing embedded structure, such as `record batches`; empty at the top level. */
  readonly message: string
  readonly run: Run
  /** Byte offset in {@link run}. */
  readonly offset: number
  length: number
  readonly children: Node[]
}

/** The fields of a frame with their byte ranges. */
export interface FieldTree {
  /** All nodes in pre-order. */
  readonly nodes: readonly Node[]
  readonly run: Run
  /** Returns the innermost node that contains a byte. */
  at(run: Run, offset: number): Node | undefined
}

/** Labels of annotation types that become children of their field instead of replacing it. */
const CHILD_LABELS: Readonly<Record<string, string>> = {
  'tag count': 'tagged fields',
  tag: 'tag',
  'tag size': 'tag size',
  'unknown tag': 'unknown tag',
  'left over': 'trailing bytes',
}

export function treeOf(parts: readonly Part[], bytes: Uint8Array): FieldTree {
  const nodes: Node[] = []
  const owners = new Map<Run, Int32Array>()
  const run = { name: '', bytes }
  addNodes(parts, { nodes, owners, run, message: '', start: 0, parent: undefined })
  return {
    nodes,
    run,
    at: (run, offset) => nodes[(owners.get(run)?.[offset] ?? 0) - 1],
  }
}

interface BuildContext {
  readonly nodes: Node[]
  /** For each byte, the ID of its node plus 1. */
  readonly owners: Map<Run, Int32Array>
  readonly run: Run
  readonly message: string
  /** Base that the annotations' offsets are relative to. */
  readonly start: number
  readonly parent: Node | undefined
}

function addNodes(parts: readonly Part[], context: BuildContext): void {
  const { nodes, owners, run, message, start } = context
  const containers = new Map<string, Node | undefined>([['', context.parent]])
  const owned = owners.getOrInsertComputed(run, () => new Int32Array(run.bytes.length))

  const add = (
    path: string,
    label: string,
    parent: Node | undefined,
    offset: number,
    part?: Part,
  ) => {
    const node: Node = {
      id: nodes.length,
      parent,
      depth: parent === undefined ? 0 : parent.depth + 1,
      label,
      field: path.replace(/\[\d+\]/g, ''),
      part,
      message,
      run,
      offset: start + offset,
      length: part?.length ?? 0,
      children: [],
    }
    nodes.push(node)
    parent?.children.push(node)
    return node
  }
  /** Returns the container node for a path, creating it if needed. */
  const containerOf = (path: string, offset: number): Node | undefined => {
    if (containers.has(path)) return containers.get(path)
    const [above, label] = split(path)
    const created = add(path, label, containerOf(above, offset), offset)
    containers.set(path, created)
    return created
  }

  for (const part of parts) {
    const { path, offset, length, type, inside } = part
    const aside = CHILD_LABELS[type]
    const [above, label] = aside ? [path, aside] : split(path)
    const node = add(path, label || type, containerOf(above, offset), offset, part)
    if (aside === undefined) containers.set(path, node)
    owned.fill(node.id + 1, node.offset, node.offset + length)
    for (let up = node.parent; up !== context.parent && up !== undefined; up = up.parent) {
      up.length = Math.max(up.length, node.offset + length - up.offset)
    }
    if (inside === undefined) continue
    const unpacked = inside.bytes === undefined ? undefined : fromBase64(inside.bytes)
    addNodes(inside.parts, {
      nodes,
      owners,
      run: unpacked === undefined ? run : { name: inside.name, bytes: unpacked },
      message: inside.name,
      start: unpacked === undefined ? start + (inside.offset ?? 0) : 0,
      parent: node,
    })
  }
}

/** Splits `topics[0].partitions[2]` into `topics[0].partitions` and `[2]`. */
function split(path: string): [above: string, label: string] {
  const at = Math.max(path.lastIndexOf('.'), path.lastIndexOf('['))
  if (at < 0) return ['', path]
  return [path.slice(0, at), path.slice(path[at] === '.' ? at + 1 : at)]
}

export function fromBase64(text: string): Uint8Array {
  return Uint8Array.from(atob(text), (character) => character.charCodeAt(0))
}

/** Returns the nodes that are not inside a collapsed node. */
export function visibleNodes(nodes: readonly Node[], closed: ReadonlySet<number>): readonly Node[] {
  if (closed.size === 0) return nodes
  const hidden = new Set<Node>()
  return nodes.filter((node) => {
    const { parent } = node
    const isHidden = parent !== undefined && (hidden.has(parent) || closed.has(parent.id))
    if (isHidden) hidden.add(node)
    return !isHidden
  })
}

/** Returns a preview of an array element: its first string, or else its first value. */
export function previewOf({ children }: Node): string {
  const values = children.flatMap(({ part }) =>
    part === undefined || CHILD_LABELS[part.type] || part.value === '' ? [] : [part],
  )
  const best = values.find(({ type }) => type === 'string') ?? values[0]
  return best === undefined || best.value === null ? '' : String(best.value)
}
