/** The errors of a write to a pipe or a socket whose reader has exited. Windows reports EOF. */
const CLOSED_CODES = ['EPIPE', 'ECONNRESET', 'ENOTCONN', 'EOF']

/** A failed write to stdout. */
export class OutputError extends Error {
  /** Whether the reader wants no more output, as with `| head`. That is not a failure of the command. */
  readonly isClosedPipe: boolean

  constructor(cause: NodeJS.ErrnoException) {
    super(`cannot write to stdout: ${cause.message}`, { cause })
    this.name = 'OutputError'
    this.isClosedPipe = CLOSED_CODES.includes(cause.code ?? '')
  }
}

export const isClosedPipe = (error: unknown): boolean =>
  error instanceof OutputError && error.isClosedPipe
