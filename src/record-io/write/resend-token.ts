// The part of a resend's resume token that describes its source: `+TOPIC_ID`, and `,PARTITION=FROM-TO`
// for each partition of a selection that could move.

import type { OffsetRange } from '../../client/consumer/fetched-records.js'

const SUFFIX = /\+([\w-]{6})((?:,\d+=\d+-\d+)*)$/
const ID_LENGTH = 6

export type SelectedRange = Omit<OffsetRange, 'topic'>

export const withoutSource = (token: string | undefined): string | undefined =>
  token?.replace(SUFFIX, '')

export function sourceSuffix(topicId: string, ranges: readonly SelectedRange[]): string {
  const texts = ranges.map(({ partition, from, to }) => `,${partition}=${from}-${to}`)
  return `+${topicId.slice(0, ID_LENGTH)}${texts.join('')}`
}

/** Returns the offsets that the first attempt selected, or undefined if the token does not fix them. */
export function selectionOf(token: string | undefined): readonly SelectedRange[] | undefined {
  const text = SUFFIX.exec(token ?? '')?.[2]
  if (!text) return undefined
  return [...text.matchAll(/(\d+)=(\d+)-(\d+)/g)].map(([, partition, from, to]) => {
    return { partition: Number(partition), from: Number(from), to: Number(to) }
  })
}

/** @throws TypeError if the token's offsets refer to an earlier topic with the same name */
export function requireSameSource(token: string | undefined, topicId: string): void {
  const prefix = SUFFIX.exec(token ?? '')?.[1]
  if (prefix === undefined || topicId.startsWith(prefix)) return
  throw new TypeError(
    'the resume token belongs to a source topic that has been deleted and recreated: omit the token',
  )
}
