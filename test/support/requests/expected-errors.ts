// A step's label can state its expected errors in square brackets. The label passes through the scripts'
// tables and helper functions, and is recorded without them.
//
//   'a fenced member [FENCED_INSTANCE_ID]'                 this error and no other
//   'two groups [NON_EMPTY_GROUP and INVALID_GROUP_ID]'    both errors and no other
//   'fenced [INVALID_PRODUCER_EPOCH, v2+ PRODUCER_FENCED]' another error from version 2
//   'a retry [NONE]'                                       at least one error code, and all are 0
//
// ANY_ERROR accepts every error code except 0. CLOSED expects a disconnect, and SILENCE no response.
// In a step that is marked as a deviation, the expectation applies to Apache Kafka.
import { ErrorCode, errorName } from '../../../src/protocol/errors.ts'

const EXPECTATION = / \[((?:v\d+\+ )?[A-Z_]{3}[^\]]*)\]/
const OTHER_OUTCOMES = ['ANY_ERROR', 'CLOSED', 'SILENCE']

export interface ParsedLabel {
  /** The label without the expectation. */
  readonly label: string
  /** The names of the expected errors, if the label states any for the request's version. */
  readonly expected?: readonly string[]
}

/** Splits off a label's expectation. The request's version is at the end, as in `Fetch v12`. */
export function parseLabel(text: string): ParsedLabel {
  const clauses = EXPECTATION.exec(text)?.[1]?.split(', ') ?? []
  const version = Number(/ v(\d+)$/.exec(text)?.[1] ?? 0)
  let expected: string[] | undefined
  for (const clause of clauses) {
    const [prefix = '', minVersion = '0'] = /^v(\d+)\+ /.exec(clause) ?? []
    const names = clause.slice(prefix.length).split(' and ')
    const unknown = names.find((name) => !(name in ErrorCode) && !OTHER_OUTCOMES.includes(name))
    if (unknown !== undefined) throw new Error(`Unknown error ${unknown} in the label "${text}"`)
    if (version >= Number(minVersion)) expected = names
  }
  return { label: text.replace(EXPECTATION, ''), ...(expected && { expected }) }
}

/** Describes how a normalized response contradicts the expected errors, if it does. */
export function errorMismatch(expected: readonly string[], response: unknown): string | undefined {
  const wanted = [...expected].sort().join(' and ')
  const codes = new Set(errorCodesIn(response))
  const errors = [...codes].filter((code) => code !== ErrorCode.NONE).map(errorName)
  if (wanted === 'ANY_ERROR' && errors.length > 0) return undefined
  let actual = errors.sort().join(' and ')
  if (response === '<closed>') actual = 'CLOSED'
  else if (response === '<silence>') actual = 'SILENCE'
  else if (codes.size === 0) actual = 'a response without an error code'
  else if (errors.length === 0) actual = 'NONE'
  return actual === wanted ? undefined : `expected ${wanted}, but got ${actual}`
}

/** Yields the error codes at every level, including fields such as `acknowledgeErrorCode`. */
export function* errorCodesIn(value: unknown): Generator<number> {
  if (typeof value !== 'object' || value === null) return
  for (const [name, item] of Object.entries(value)) {
    if (/errorCode$/i.test(name)) yield item
    else yield* errorCodesIn(item)
  }
}
