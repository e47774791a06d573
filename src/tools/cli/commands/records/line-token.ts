// The resume token of `samsa produce`: `PREFIX[.PARTITIONS{,FIRST[-LAST]=LINE}][+TOPIC_ID][:DIGEST]`.

import { invalidTokenError } from '../../../record-io/write/failure-report.ts'
import { splitToken } from '../../../record-io/write/unconfirmed-rows.ts'
import { UsageError } from '../../parsing/usage.ts'

const TOKEN =
  /^(\d{1,15})(?:\.(\d{1,6})((?:,\d{1,6}(?:-\d{1,6})?=\d{1,15})*))?(?:\+([\w-]+))?(?::([0-9a-f]{1,8}))?$/

/** The written lines of an input. Their numbers are zero-based. */
export interface LineToken {
  /** The number of leading lines that are all written. */
  readonly prefix: number
  /** For each partition with later lines, the number below which all its lines are written. */
  readonly ahead: Map<number, number>
  readonly partitions: number
  /** The start of the topic's id. */
  readonly topicId: string | undefined
  /** Covers the written lines. Without it, they are not compared. */
  readonly digest: number | undefined
}

/** Describes a batch that a token may later count as written. @param digest the addend of its lines */
export const stepText = (partition: number, line: number, digest: number): string =>
  `${partition}=${line}:${digest.toString(16)}`

/** @param hasSteps whether steps can add partitions that are ahead */
export function tokenText(token: LineToken, hasSteps = false): string {
  const { prefix, ahead, partitions, topicId, digest } = token
  const runs: { first: number; last: number; line: number }[] = []
  for (const [partition, line] of [...ahead].sort(([a], [b]) => a - b)) {
    const run = runs.at(-1)
    if (run?.line === line && run.last === partition - 1) run.last = partition
    else runs.push({ first: partition, last: partition, line })
  }
  const entries = runs.map(({ first, last, line }) =>
    first === last ? `,${first}=${line}` : `,${first}-${last}=${line}`,
  )
  const open = ahead.size > 0 || hasSteps ? `.${partitions}${entries.join('')}` : ''
  const id = topicId === undefined ? '' : `+${topicId}`
  return `${prefix}${open}${id}${digest === undefined ? '' : `:${digest.toString(16)}`}`
}

/** @throws UsageError */
export function parseLineToken(text: string): LineToken {
  const { base, steps } = splitToken(text)
  const [, prefix, partitions = '0', entries = '', topicId, digestText] = TOKEN.exec(base) ?? []
  if (prefix === undefined) throw new UsageError(invalidTokenError().message)
  const ahead = new Map<number, number>()
  for (const [, first, last = first, line] of entries.matchAll(/(\d+)(?:-(\d+))?=(\d+)/g)) {
    if (Number(line) <= Number(prefix) || Number(last) >= Number(partitions))
      throw new UsageError(invalidTokenError().message)
    for (let partition = Number(first); partition <= Number(last); partition++)
      ahead.set(partition, Number(line))
  }
  let digest = digestText === undefined ? undefined : Number.parseInt(digestText, 16)
  for (const step of steps) {
    const [partition, line, addend] = step.split(/[=:]/)
    ahead.set(Number(partition), Number(line))
    if (digest !== undefined) digest = (digest + Number.parseInt(addend!, 16)) >>> 0
  }
  return { prefix: Number(prefix), ahead, partitions: Number(partitions), topicId, digest }
}
