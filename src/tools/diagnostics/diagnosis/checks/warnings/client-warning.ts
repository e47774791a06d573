/** Duplicated, aborted or repeatedly fetched records that the journal shows. */
export interface ClientWarning {
  readonly kind:
    | 'retry-without-idempotence'
    | 'offsets-outside-transaction'
    | 'read-uncommitted'
    | 'commit-one-short'
    | 'consumer-loop'
  /** The client or group, and the topic. There is one warning for each kind and subject. */
  readonly subject: string
  /** The observation and, if the evidence proves its cause, the remedy. */
  readonly message: string
  /** The requests that show the behaviour, with their numbers in the journal. */
  readonly evidence: readonly { readonly number: number; readonly text: string }[]
}

export const describeWarning = ({ message, evidence }: ClientWarning): string =>
  `${message} Evidence: ${evidence.map(({ number, text }) => `#${number} ${text}`).join('; ')}.`
