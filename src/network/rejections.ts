// Records why a request has failed, because its response may have only an error code. The log, the journal,
// the capture and the diagnosis all read this one list.

import { ErrorCode, type ErrorName, errorName, type KafkaError } from '../protocol/errors.ts'
import {
  describeReason,
  type ExplainableError,
  type RejectionReason,
  reasonOf,
} from '../protocol/rejection.ts'

/** Maximum number of rejections that are recorded for one request. */
export const MAX_REJECTIONS = 20
/** Maximum length of each text in a reason, which can quote the client. */
const MAX_TEXT_LENGTH = 300

/** The part of a request that has failed. It is empty for the whole request. */
export interface RejectedPart {
  /** The name, or the id of an unknown topic. */
  readonly topic?: string | undefined
  readonly partition?: number | undefined
  /** A group id or a transactional id, in a request for several. */
  readonly key?: string | undefined
}

export interface Rejection extends RejectedPart {
  /** NONE if samsa has accepted something that loses data on Apache Kafka. */
  readonly code: ErrorCode
  /** Undefined if the error code is all that the broker knows. */
  readonly reason: RejectionReason | undefined
  /** The encoding mistake of a malformed batch. It is set later, unless the log's rate limit skips the analysis. */
  mistake?: string | undefined
}

/** The part of a request's context that collects its rejections. */
export interface Rejections {
  rejections?: Rejection[]
}

/** Records an error with its reason. A repetition is ignored. */
export function addRejection(
  context: Rejections,
  error: ExplainableError,
  { topic, partition, key }: RejectedPart = {},
): void {
  context.rejections ??= []
  if (context.rejections.length === MAX_REJECTIONS) return
  const code = error.code as ErrorCode
  const reason = reasonOf(error)
  const part = withBoundedTexts({ topic, partition, key })
  const isKnown = context.rejections.some(
    (each) =>
      each.code === code &&
      each.topic === part.topic &&
      each.key === part.key &&
      (each.partition === partition || each.reason?.kind === 'not-authorized') &&
      (reason === undefined || each.reason?.kind === reason.kind),
  )
  if (!isKnown)
    context.rejections.push({ code, reason: reason && withBoundedTexts(reason), ...part })
}

/** Like {@link addRejection}, where no error is thrown. @returns `code` */
export function addReason<Code extends ErrorCode>(
  context: Rejections,
  code: Code,
  reason?: RejectionReason,
  part?: RejectedPart,
): Code {
  addRejection(context, { code, reason }, part)
  return code
}

/** Wraps the conversion of an error to a response, so that the error is recorded first. */
export function recording<R>(
  context: Rejections,
  toResponse: (error: KafkaError) => R,
  key?: string,
): (error: KafkaError) => R {
  return (error) => {
    addRejection(context, error, { key })
    return toResponse(error)
  }
}

/** Records the first partition that occurs more than once among the entries of a request. */
export function addRepeatedPartitions<Entry>(
  context: Rejections,
  entries: readonly Entry[],
  topicOf: (entry: Entry) => string,
  partitionOf: (entry: Entry) => number,
): void {
  if (entries.length < 2) return
  const seen = new Map<string, Set<number>>()
  for (const entry of entries) {
    const topic = topicOf(entry)
    const partition = partitionOf(entry)
    const partitions = seen.get(topic)
    if (partitions === undefined) seen.set(topic, new Set([partition]))
    else if (!partitions.has(partition)) partitions.add(partition)
    else {
      const same = entries.filter(
        (each) => topicOf(each) === topic && partitionOf(each) === partition,
      )
      const reason = { kind: 'repeated-partition', partition, entries: same.length } as const
      addReason(context, ErrorCode.NONE, reason, { topic, partition })
      return
    }
  }
}

/** A rejection in words. */
export interface ReportedReason {
  readonly kind: RejectionReason['kind']
  readonly message: string
  /** Undefined if the request has succeeded. */
  readonly error: ErrorName | undefined
  readonly topic: string | undefined
  readonly partition: number | undefined
}

export const reportedReasons = ({ rejections = [] }: Rejections): ReportedReason[] =>
  rejections.flatMap(({ code, reason, topic, partition }) => {
    if (reason === undefined) return []
    const error = code === ErrorCode.NONE ? undefined : (errorName(code) as ErrorName)
    return { kind: reason.kind, message: describeReason(reason), error, topic, partition }
  })

/** Truncated texts are copied, because a substring would retain the whole string. */
function withBoundedTexts<T extends object>(fields: T): T {
  const bounded = Object.entries(fields).map(([name, value]) => {
    const isLong = typeof value === 'string' && value.length > MAX_TEXT_LENGTH
    return [name, isLong ? [...value.slice(0, MAX_TEXT_LENGTH - 1), '…'].join('') : value]
  })
  return Object.fromEntries(bounded)
}
