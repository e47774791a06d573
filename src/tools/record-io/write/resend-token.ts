// The part of a resend's resume token that describes its source: `+TOPIC_ID`, and `,PARTITION=FROM-TO`
// for each partition with selected records. `TO` is empty if the selection may grow. `@FROM_UNTIL` follows if the
// records were tested against a time range, which could be relative.

import type { OffsetRange } from '../../cluster-client/consumer/fetched-records.ts'
import type { TimeRange } from '../../cluster-client/consumer/time-range.ts'
import { shortId } from './write-progress.ts'

const SUFFIX = /\+([\w-]{6})((?:,\d+=\d+-\d*)*)(?:@(-?\d+)?_(-?\d+))?$/

export type SelectedRange = Omit<OffsetRange, 'topic'>

/** The offsets that the first attempt of a resend has selected. */
export interface FirstSelection {
  readonly ranges: readonly SelectedRange[]
  /** Whether later attempts select no other offsets. Otherwise, the ranges have no end. */
  readonly isFixed: boolean
  readonly times?: TimeRange | undefined
}

export const withoutSource = (token: string | undefined): string | undefined =>
  token?.replace(SUFFIX, '')

export function sourceSuffix(topicId: string, { ranges, isFixed, times }: FirstSelection): string {
  const texts = ranges.map(
    ({ partition, from, to }) => `,${partition}=${from}-${isFixed ? to : ''}`,
  )
  const timesText = times ? `@${times.fromMs ?? ''}_${times.untilMs}` : ''
  return `+${shortId(topicId)}${texts.join('')}${timesText}`
}

/** Returns undefined without a token. */
export function selectionOf(token: string | undefined): FirstSelection | undefined {
  const [, , text, fromMs, untilMs] = SUFFIX.exec(token ?? '') ?? []
  if (!text) return undefined
  const ranges = [...text.matchAll(/(\d+)=(\d+)-(\d*)/g)].map(([, partition, from, to]) => {
    return { partition: Number(partition), from: Number(from), to: Number(to || Infinity) }
  })
  const isFixed = ranges.every(({ to }) => Number.isFinite(to))
  if (untilMs === undefined) return { ranges, isFixed }
  const times = { fromMs: fromMs ? Number(fromMs) : undefined, untilMs: Number(untilMs) }
  return { ranges, isFixed, times }
}

/** @throws TypeError if the token's offsets refer to an earlier topic with the same name */
export function requireSameSource(token: string | undefined, topicId: string): void {
  const prefix = SUFFIX.exec(token ?? '')?.[1]
  if (prefix === undefined || topicId.startsWith(prefix)) return
  throw new TypeError(
    'the resume token belongs to a source topic with another topic id, which has been recreated or restored. Without the token, the written records are resent again if the source still has them',
  )
}
