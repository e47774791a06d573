import type { ApiName } from '../../protocol/api-keys.ts'
import type { ErrorName } from '../../protocol/errors.ts'

/**
 * Field descriptions. A key is a field path without indexes (`topics.partitions.fetchOffset`) or a
 * suffix of one: `name` applies to every field of that name, and `configs.name` to those inside
 * `configs`.
 *
 * The reference is written for readers who are new to the protocol: plain sentences, with identifiers
 * in backticks.
 */
export interface FieldTexts {
  readonly [pathOrItsEnd: string]: string
}

/** The description of an API. It lists only the fields that have no suitable shared description. */
export interface ApiTexts {
  /** Sender and receiver, such as `producer → partition leader`. */
  readonly between: string
  readonly purpose: string
  /** The change that each version introduced. */
  readonly versions: { readonly [version: number]: string }
  /** Errors that clients should expect, most common first. */
  readonly errors: readonly ErrorName[]
  readonly request: FieldTexts
  readonly response: FieldTexts
}

/** Field descriptions by path without indexes. */
export interface MessageReference {
  readonly fields: { readonly [path: string]: string }
}

/** The description of an API, with every field resolved. */
export interface ApiReference extends Omit<ApiTexts, 'request' | 'response'> {
  readonly request: MessageReference
  readonly response: MessageReference
}

export interface ErrorText {
  readonly meaning: string
  /** The typical cause; empty if there is none. */
  readonly cause: string
  /** How clients handle the error. */
  readonly reaction: string
}

export interface ErrorReference extends ErrorText {
  /** Whether Kafka clients retry automatically. */
  readonly retriable: boolean
}

export type ErrorTexts = { readonly [name in ErrorName]?: ErrorText }

/** Descriptions of messages other than requests and responses, by name. */
export interface MessageTexts {
  readonly [message: string]: { readonly purpose: string; readonly fields: FieldTexts }
}

/** The description of a header, an internal topic record or another data structure. */
export interface DataReference extends MessageReference {
  readonly purpose: string
}

/** A behavior of Apache Kafka that the fields alone do not show. */
export interface Rule {
  /** Unique among all rules. Links are derived from it. */
  readonly title: string
  /** The APIs whose pages link to the rule. */
  readonly apis: readonly ApiName[]
  /** Paragraphs and lists. */
  readonly text: readonly (string | readonly string[])[]
}

export interface RuleChapter {
  readonly title: string
  readonly rules: readonly Rule[]
}
