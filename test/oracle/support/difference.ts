import { isDeepStrictEqual } from 'node:util'
import type { Exchange } from '../../support/requests/session.ts'

/** The difference between two brokers' responses to one request. */
export interface Difference {
  readonly label: string
  /** The entry of docs/deviations.md that the script cites for the difference. */
  readonly deviation?: string
  /** One line per differing field, with its path and both values. Empty if the responses agree. */
  readonly fields: readonly string[]
}

const MAX_VALUE_LENGTH = 160
const ABSENT = Symbol('absent')

/**
 * Compares two brokers' exchanges, and returns those that differ or that expect a deviation. If a response
 * makes the scripts diverge, reports that and skips the rest.
 */
export function differencesOf(ours: readonly Exchange[], theirs: readonly Exchange[]) {
  const differences: Difference[] = []
  const length = Math.max(ours.length, theirs.length)
  for (let at = 0; at < length; at++) {
    const [a, b] = [ours[at], theirs[at]]
    if (a === undefined || b === undefined || a.label !== b.label) {
      const mismatch = `request "${a?.label ?? 'nothing'}" ≠ "${b?.label ?? 'nothing'}"`
      differences.push({ label: `exchange ${at + 1}`, fields: [mismatch] })
      break
    }
    const fields = [...fieldsThatDiffer(asRecorded(a.response), asRecorded(b.response), '')]
    if (fields.length === 0 && a.deviation === undefined) continue
    differences.push({ label: a.label, fields, ...(a.deviation && { deviation: a.deviation }) })
  }
  return differences
}

/** Recordings are JSON: an absent field and an undefined one are the same there. */
function asRecorded(response: unknown): unknown {
  return response === undefined ? undefined : JSON.parse(JSON.stringify(response))
}

function* fieldsThatDiffer(a: unknown, b: unknown, path: string): Generator<string> {
  if (isDeepStrictEqual(a, b)) return
  if (!isTree(a) || !isTree(b) || Array.isArray(a) !== Array.isArray(b)) {
    yield `${path || 'response'}: ${formatValue(a)} ≠ ${formatValue(b)}`
    return
  }
  for (const name of new Set([...Object.keys(a), ...Object.keys(b)])) {
    const next = Array.isArray(a) ? `${path}[${name}]` : path ? `${path}.${name}` : name
    yield* fieldsThatDiffer(valueAt(a, name), valueAt(b, name), next)
  }
}

const isTree = (value: unknown): value is object => typeof value === 'object' && value !== null

function valueAt(tree: object, name: string): unknown {
  return name in tree ? (tree as Record<string, unknown>)[name] : ABSENT
}

function formatValue(value: unknown): string {
  const text = value === ABSENT ? 'nothing' : JSON.stringify(value)
  return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}…` : text
}
