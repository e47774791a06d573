/** An error that maps to an HTTP error response. */
export class HttpError extends Error {
  readonly status: number
  readonly code: string
  readonly saw: unknown | undefined

  /**
   * @param code machine-readable: a Kafka error name or one of this API's own codes, in upper case
   * @param saw the state observed when a wait timed out
   */
  constructor(
    status: number,
    code: string,
    message: string,
    saw?: unknown,
    options?: ErrorOptions,
  ) {
    super(message, options)
    this.status = status
    this.code = code
    this.saw = saw
    this.name = 'HttpError'
  }
}

export function badRequest(message: string, cause?: unknown): HttpError {
  return new HttpError(400, 'BAD_REQUEST', message, undefined, { cause })
}

export function tooLarge(message: string): HttpError {
  return new HttpError(413, 'BODY_TOO_LARGE', message)
}

export function notFound(message: string): HttpError {
  return new HttpError(404, 'NOT_FOUND', message)
}

/**
 * Runs `act`, and converts a TypeError or SyntaxError into a Bad Request.
 *
 * @throws HttpError 400
 */
export async function withBadRequestErrors<T>(act: () => T | Promise<T>): Promise<T> {
  try {
    return await act()
  } catch (error) {
    if (error instanceof TypeError || error instanceof SyntaxError) {
      throw badRequest(error.message, error)
    }
    throw error
  }
}
