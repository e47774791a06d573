/** Client behaviour that can lose or duplicate records, or stall a consumer. */
export interface ClientWarning {
  readonly kind:
    | 'retry-without-idempotence'
    | 'offsets-outside-transaction'
    | 'read-uncommitted'
    | 'commit-one-short'
    | 'consumer-loop'
  /** The client or group, and the topic. There is one warning for each kind and subject. */
  readonly subject: string
  /** The behaviour, its risk and the remedy. */
  readonly message: string
  /** The requests that show the behaviour, with their numbers in the journal. */
  readonly evidence: readonly { readonly number: number; readonly text: string }[]
}

export const describeWarning = ({ message, evidence }: ClientWarning): string =>
  `${message} Evidence: ${evidence.map(({ number, text }) => `#${number} ${text}`).join('; ')}.`
