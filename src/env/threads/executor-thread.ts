import { parentPort } from 'node:worker_threads'
import type { AnyJob } from './executor.ts'
import { type JobFailure, type JobReply, type JobRequest, pack, unpack } from './job-message.ts'

/** Serves job requests from the {@link ThreadExecutor} that started this worker thread. */
export function serveJobs(jobs: readonly AnyJob[]): void {
  const port = parentPort!
  const byName = new Map(jobs.map((job) => [job.name, job]))
  const reply = (message: JobReply, transfer: ArrayBuffer[] = []): void => {
    port.postMessage(message, transfer)
  }
  port.on('message', async ({ name, input }: JobRequest) => {
    try {
      const job = byName.get(name)
      if (job === undefined) throw new Error(`Unknown job ${name}`)
      const { message, transfer } = pack((await job.run(unpack(input))) as object, false)
      reply({ output: message }, transfer)
    } catch (error) {
      reply({ error: failureOf(error) })
    }
  })
  reply({})
}

function failureOf(error: unknown): JobFailure {
  if (!(error instanceof Error)) return { message: String(error), fields: {} }
  const { cause: _, ...fields } = error
  return { message: error.message, fields }
}
