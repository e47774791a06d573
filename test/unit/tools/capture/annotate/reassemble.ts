import type { Annotation } from '../../../../../src/tools/capture/annotate/annotation.ts'

/** Describes the first gap or overlap in the annotations, including nested ones. */
export function findGap(annotations: readonly Annotation[], length: number): string | undefined {
  let end = 0
  for (const { path, offset, length: size, inside } of annotations) {
    if (offset !== end) return `${path} begins at ${offset}, not at ${end}`
    end += size
    const gap = inside && findGap(inside.annotations, inside.bytes.length)
    if (gap !== undefined) return `in ${path}: ${gap}`
  }
  return end === length ? undefined : `they cover ${end} of ${length} bytes`
}

type Node = Record<string, unknown>

/** Rebuilds a message from its annotated values. */
export function reassemble(annotations: readonly Annotation[]): Node {
  const message: Node = {}
  let tag = 0
  for (const { path, type, value } of annotations) {
    if (type === 'tag') tag = value as number
    else if (type === 'tag size') continue
    else if (type === 'unknown tag') addTag(message, path, { tag, data: value })
    else if (type === 'tag count') structAt(message, path)
    else if (type === 'struct') put(message, path, value === null ? null : {})
    else put(message, path, type === 'array' && value !== null ? [] : value)
  }
  return message
}

const steps = (path: string): string[] => path.match(/[^.[\]]+/g) ?? []

/** Returns the struct at a path, creating it if necessary. */
function structAt(message: Node, path: string): Node {
  let at = message
  for (const step of steps(path)) {
    at[step] ??= {}
    at = at[step] as Node
  }
  return at
}

function put(message: Node, path: string, value: unknown): void {
  const last = path.search(/(\.|\[)[^.[]*$/)
  const parent = structAt(message, last < 0 ? '' : path.slice(0, last))
  parent[steps(path).at(-1)!] = value
}

function addTag(message: Node, path: string, tag: unknown): void {
  const at = structAt(message, path)
  at.unknownTags = [...((at.unknownTags as unknown[]) ?? []), tag]
}
