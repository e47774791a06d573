import { withAdvice } from '../../../../util/error-message.ts'
import type { Sending } from '../../../record-io/write/record-import.ts'
import type { Guard } from '../../../record-io/write/topic-writer.ts'
import type { CommandContext } from '../../context/command.ts'
import { WriteWatch } from './write-watch.ts'

/** The time in ms for which an interrupted command waits for the responses to the requests in flight. */
const GRACE_MS = 900

/**
 * Runs the write of an import or a resend. Ctrl-C makes it fail, so that it reports the written records.
 *
 * @throws the error of the write, or an error if the cluster has lost acknowledged records
 */
export async function guardedWrite(
  call: CommandContext,
  write: (sending: Required<Sending>) => Promise<void>,
): Promise<void> {
  const kafka = await call.kafka()
  const producer = await beforeWrite(call, () => kafka.newProducer())
  const losses: string[] = []
  const watch = new WriteWatch(kafka.brokers, (loss) => losses.push(loss))
  const onWritten = watch.acknowledged.bind(watch)
  try {
    await write({ producer, guard: interruptible(call), onWritten })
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

/** Runs a step that precedes the first record. Ctrl-C makes it fail immediately. */
export async function beforeWrite<T>(call: CommandContext, step: () => Promise<T>): Promise<T> {
  try {
    return await interruptible(call, 0)(step)
  } catch (error) {
    if (error instanceof InterruptedError) error.message = 'interrupted; no record was written'
    throw error
  }
}

/**
 * Returns a function that runs one step of a write, or throws InterruptedError after Ctrl-C.
 *
 * @param graceMs the time for which a running step may still finish
 */
export function interruptible(call: CommandContext, graceMs = GRACE_MS): Guard {
  let stopCode: number | undefined
  /** Rejects each running step. */
  const running = new Set<(error: Error) => void>()
  const interruption = (): Error => {
    call.setExitCode?.(stopCode!)
    return new InterruptedError('the write was interrupted')
  }
  call.onStopSignal((exitCode) => {
    stopCode = exitCode
    call.clock.after(graceMs, () => {
      for (const reject of running) reject(interruption())
    })
  })
  return (send) => {
    if (stopCode !== undefined) throw interruption()
    return new Promise((resolve, reject) => {
      running.add(reject)
      send()
        .finally(() => running.delete(reject))
        .then(resolve, reject)
    })
  }
}
