// Reports the records to which a filter could not be applied, because they cannot be decoded.

import { counted } from '../../../util/format.ts'

const MAX_LISTED = 20

export interface UntestedRecord {
  readonly partition: number
  readonly offset: number
  readonly problem: string
  /** Whether the filter accepted it nevertheless, as `!=` does. */
  readonly isMatch: boolean
}

export interface UntestedRecords {
  readonly skipped: number
  readonly matched: number
  /** The first records. */
  readonly listed: readonly UntestedRecord[]
}

export const NO_UNTESTED: UntestedRecords = { skipped: 0, matched: 0, listed: [] }

export function summarizeUntested(records: readonly UntestedRecord[]): UntestedRecords {
  const matched = records.filter(({ isMatch }) => isMatch).length
  return { skipped: records.length - matched, matched, listed: records.slice(0, MAX_LISTED) }
}

export function mergeUntested(a: UntestedRecords, b = NO_UNTESTED): UntestedRecords {
  return {
    skipped: a.skipped + b.skipped,
    matched: a.matched + b.matched,
    listed: [...a.listed, ...b.listed].slice(0, MAX_LISTED),
  }
}

/** Returns one warning, or none if all records were tested. */
export function untestedWarnings(
  { skipped, matched, listed }: UntestedRecords,
  place: 'command' | 'console',
): string[] {
  const [first] = listed
  if (first === undefined) return []
  const outcomes = [
    ...(skipped > 0 ? [`skipped ${counted(skipped, 'record')}`] : []),
    ...(matched > 0 ? [`accepted ${counted(matched, 'record')}`] : []),
  ]
  const places = [...new Set(listed.map(({ partition }) => partition))].map((partition) => {
    const offsets = listed
      .filter((each) => each.partition === partition)
      .map(({ offset }) => offset)
    return `partition ${partition}, offset ${offsets.join(', ')}`
  })
  const unlisted = skipped + matched - listed.length
  if (unlisted > 0) places.push(`and ${unlisted} more`)
  const step =
    place === 'command'
      ? `replace the filter with --partition ${first.partition} --from ${first.offset} --num 1`
      : 'clear the filter and go to its offset'
  return [
    `The filter ${outcomes.join(' and ')} that it could not decode: ${places.join('; ')}. First cause: ${first.problem}. To select such a record, ${step}`,
  ]
}
