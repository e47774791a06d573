import type { Message } from '../../../../protocol/codec/index.ts'
import { ErrorCode, type ErrorName, errorName } from '../../../../protocol/errors.ts'
import { listed } from '../../../../util/format.ts'
import { errorReferences } from '../../../protocol-reference/errors.ts'
import type { Exchange } from '../../exchange.ts'
import type { KnownPartition } from './fetch-sessions.ts'

/** The severity of an exchange's result. `quiet` marks routine traffic. */
export type Tone = 'good' | 'quiet' | 'waiting' | 'warn' | 'bad'

/** The context needed to interpret a message. */
export interface Background {
  /** Resolves a topic id, as used by newer versions. @returns the id itself if it is unknown */
  readonly topicName: (id: string) => string
  /** Returns a Fetch's partitions, including those from its session; undefined if unknown. */
  readonly sessionPartitions?: (exchange: Exchange) => readonly KnownPartition[] | undefined
}

export interface DecodedExchange<Q, A> {
  readonly request: Q
  /** Undefined if there is no response yet, or never will be. */
  readonly response: A | undefined
  readonly exchange: Exchange
  readonly background: Background
}

/** The clauses of an exchange's summary. */
export interface Summary {
  /** The client's action, which follows its name: `fetches orders-0 from offset 42`. */
  readonly action: string
  /** The result: `no new records`. If omitted, it is derived from the exchange's errors and outcome. */
  readonly result?: string | undefined
  readonly tone?: Tone
  /** Causes and remedies, as complete sentences. */
  readonly causes?: readonly string[]
}

export interface Summarizer {
  readonly request: Message<unknown, unknown>
  readonly response: Message<unknown, unknown>
  readonly summarize: (exchange: DecodedExchange<unknown, unknown>) => Summary
}

/** Defines how the exchanges of one API are summarized. */
export function summarizer<Q, QI, A, AI>(
  request: Message<Q, QI>,
  response: Message<A, AI>,
  summarize: (exchange: DecodedExchange<Q, A>) => Summary,
): Summarizer {
  // The cast is safe because the arguments are decoded with these two messages.
  return { request, response, summarize } as unknown as Summarizer
}

/** Returns a topic's name, whether the message has the name or the id. */
export const topicOf = ({ topicName }: Background, name: string | null, id: string): string =>
  name || topicName(id)

const referencesOf = (errors: readonly string[]) =>
  errors
    .filter((error) => Object.hasOwn(errorReferences, error))
    .map((error) => ({ error, ...errorReferences[error as ErrorName] }))

/** Returns the meaning of each error. */
export const describeErrors = (errors: readonly string[]): string[] =>
  referencesOf(errors).map(({ meaning }) => meaning)

/** Returns the reference's general causes of each error, which need not apply to one exchange. */
export const typicalCauses = (errors: readonly string[]): string[] =>
  referencesOf(errors).flatMap(({ error, cause, reaction }) => {
    const text = `${cause} ${reaction.replace(/^It /, 'The client ')}`.trim()
    return text === '' ? [] : `Typical for ${error}: ${text}`
  })

/** Describes the topics or partitions that have errors; undefined if none has one. */
export function describeFailures(
  results: readonly { readonly name: string; readonly errorCode: number }[],
): Required<Omit<Summary, 'action'>> | undefined {
  const failed = results.filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
  if (failed.length === 0) return undefined
  const codes = [...new Set(failed.map(({ errorCode }) => errorCode))]
  const clauses = codes.map((code) => {
    const names = failed.filter(({ errorCode }) => errorCode === code).map(({ name }) => name)
    return `${results.length > 1 ? `${listed(names)} ` : ''}failed with ${errorName(code)}`
  })
  return { result: clauses.join('; '), tone: 'bad', causes: describeErrors(codes.map(errorName)) }
}
