import { type JsonNode, positionAt } from '../../../util/json.ts'
import type { Problem } from '../../../util/key-path.ts'

/** A node of a JSON or YAML document, with its position. */
export interface Outline {
  line(): number
  members(): Iterable<readonly [step: string | number, node: Outline | undefined]>
}

export function jsonOutline(node: JsonNode, text: string): Outline {
  return {
    line: () => positionAt(text, node.offset).line,
    *members() {
      if (node.kind === 'scalar') return
      for (const [i, { name, node: member }] of node.members.entries()) {
        yield [name === undefined ? i : JSON.parse(name), jsonOutline(member, text)]
      }
    },
  }
}

/** Returns a problem's message, with the line of its key or of the key's nearest parent. */
export function withLine({ message, keyPath }: Problem, root: Outline | undefined): string {
  if (keyPath === undefined || root === undefined) return message
  const { node } = deepest(root, `.${keyPath}`, 0)
  return node === root ? message : `${message} (line ${node.line()})`
}

/** Finds the node with the longest path at `start`. Names may contain dots, so several can match. */
function deepest(node: Outline, path: string, start: number): { node: Outline; end: number } {
  let best = { node, end: start }
  for (const [step, member] of node.members()) {
    const text = typeof step === 'number' ? `[${step}]` : `.${step}`
    const end = start + text.length
    if (!member || !path.startsWith(text, start) || !'.['.includes(path.charAt(end))) continue
    const found = deepest(member, path, end)
    if (found.end > best.end) best = found
  }
  return best
}
