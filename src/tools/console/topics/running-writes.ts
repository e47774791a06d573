// The imports and resends that are in flight. A page names each one, so that it can follow and stop it.

import { HttpError } from '../../http/http-error.ts'
import { type Route, route } from '../../http/route.ts'
import type { FailedWrite } from '../../record-io/write/failure-report.ts'
import type { Sending } from '../../record-io/write/record-import.ts'
import type { ConsoleContext } from '../context.ts'
import { RecentMap } from '../diagram/recent-map.ts'

const MAX_WRITES = 1000

const stopped = (message: string): HttpError => new HttpError(409, 'STOPPED', message)

export class RunningWrite {
  /** The number of acknowledged records. */
  written = 0
  isStopped = false

  /** Returns the hooks that count the batches, and that send no further one after a stop. @throws HttpError 409 */
  begin(): Sending & Required<Pick<Sending, 'onWritten'>> {
    if (this.isStopped) throw stopped('The write was stopped. Nothing was written.')
    return {
      guard: (send) => (this.isStopped ? Promise.reject(stopped('The write was stopped')) : send()),
      onWritten: (_, { count }) => {
        this.written += count
      },
    }
  }

  readonly eventOf = (): FailedWrite['event'] => (this.isStopped ? 'interruption' : 'failure')
}

export class RunningWrites {
  readonly #writes = new RecentMap<string, RunningWrite>(MAX_WRITES)

  /** Creates the entry if it is missing, because a stop can arrive while its write is still being uploaded. */
  get(writeId: string | undefined): RunningWrite {
    if (writeId === undefined) return new RunningWrite()
    const write = this.#writes.get(writeId) ?? new RunningWrite()
    this.#writes.set(writeId, write)
    return write
  }
}

export const writeRoutes = (writes: RunningWrites): readonly Route<ConsoleContext>[] => [
  route({
    method: 'GET',
    path: '/writes/{writeId}',
    handle: ({ params }) => ({ written: writes.get(params.writeId).written }),
  }),
  route({
    method: 'POST',
    path: '/writes/{writeId}/stop',
    handle: ({ params }) => {
      writes.get(params.writeId).isStopped = true
      return {}
    },
  }),
]
