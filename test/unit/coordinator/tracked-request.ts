import { KafkaError } from '../../../src/protocol/errors.ts'

/** Exposes the state of a request's promise for synchronous assertions. */
export class TrackedRequest<Response> {
  response: Response | undefined
  error: unknown
  isSettled = false

  constructor(promise: Promise<Response>) {
    promise.then(
      (response) => {
        this.response = response
        this.isSettled = true
      },
      (error: unknown) => {
        this.error = error
        this.isSettled = true
      },
    )
  }

  /** The code of the KafkaError with which the request failed. */
  get errorCode(): number | undefined {
    return this.error instanceof KafkaError ? this.error.code : undefined
  }
}

/** Waits one event-loop iteration, so that pending promise callbacks run. */
export function settle(): Promise<void> {
  return new Promise((resolve) => {
    setImmediate(resolve)
  })
}
