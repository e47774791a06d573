import { withAdvice } from '../../../../util/error-message.ts'
import { Admin } from '../../../admin/admin.ts'
import { IdempotentProducer } from '../../../record-io/write/idempotent-producer.ts'
import type { SendBatch } from '../../../record-io/write/record-import.ts'
import type { CommandContext } from '../../context/command.ts'
import { WriteWatch } from './write-watch.ts'

/** The time in ms for which an interrupted command waits for the outcome of the batch in flight. */
const GRACE_MS = 900

/**
 * Runs the write of an import or a resend. Ctrl-C makes it fail, so that it reports the written records.
 *
 * @throws the error of the write, or an error if the cluster has lost acknowledged records
 */
export async function guardedWrite(
  call: CommandContext,
  write: (producer: IdempotentProducer, guard: SendBatch) => Promise<void>,
): Promise<void> {
  const { brokers } = await call.kafka()
  const admin = new Admin(() => brokers)
  const producer = await brokers.withFailover(() => IdempotentProducer.create(admin))
  const losses: string[] = []
  const watch = new WriteWatch(brokers, (loss) => losses.push(loss))
  const unlessInterrupted = interruptible(call)
  const guard: SendBatch = (topic, send) =>
    unlessInterrupted(send).then((batch) => {
      watch.acknowledged(topic, batch)
      return batch
    })
  try {
    await write(producer, guard)
  } catch (error) {
    for (const loss of losses) call.notify(`warning: ${loss}`)
    throw error
  }
  await watch.finish()
  if (losses.length === 0) return
  throw withAdvice(
    new Error(losses.join('; ')),
    'To write every record exactly once, repeat the command for an empty topic, without --resume',
  )
}

export class InterruptedError extends Error {}

/**
 * Returns a function that runs one step of a write, or throws InterruptedError after Ctrl-C.
 *
 * @param graceMs the time for which a running step may still finish
 */
export function interruptible(
  call: CommandContext,
  graceMs = GRACE_MS,
): <T>(send: () => Promise<T>) => Promise<T> {
  let stopCode: number | undefined
  let abandonBatch = (): void => {}
  const interruption = (): Error => {
    call.setExitCode?.(stopCode!)
    return new InterruptedError('the write was interrupted')
  }
  call.onStopSignal((exitCode) => {
    stopCode = exitCode
    call.clock.after(graceMs, () => abandonBatch())
  })
  return (send) => {
    if (stopCode !== undefined) throw interruption()
    return new Promise((resolve, reject) => {
      abandonBatch = () => reject(interruption())
      send()
        .finally(() => {
          abandonBatch = () => {}
        })
        .then(resolve, reject)
    })
  }
}
