import type { Remedy } from './remedies/remedy.ts'

export interface Rule<Name extends string = string> {
  /**
   * - `bad`: a problem with an error response, a missing response or a fault in the cluster.
   * - `warn`: a problem in which records are held back, repeated or skipped.
   * - `info`: a note about a state that may be intended.
   */
  readonly tone: 'bad' | 'warn' | 'info'
  readonly title: string
  /** Backticks mark code, here and in the remedy. */
  readonly cause: string
  readonly remedy: Remedy
  /** The rules that report its symptoms, which become its evidence if their subjects are related. */
  readonly absorbs?: readonly Name[]
}
