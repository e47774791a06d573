import { Admin } from '../../../admin/admin.js'
import type { ClusterClient } from '../../../client/cluster-client.js'
import { isOtherTopicId, requireKnown } from '../../../client/metadata.js'
import { isRetriablePartitionError } from '../../../client/retry.js'
import { IdempotentProducer } from '../../../record-io/write/idempotent-producer.js'
import type { SendBatch } from '../../../record-io/write/record-import.js'
import type { CommandContext } from '../../context/command.js'

/** The time in ms for which an interrupted command waits for the outcome of the batch in flight. */
const GRACE_MS = 900

/**
 * Runs the write of an import or a resend. Ctrl-C makes it fail, so that it reports the written records.
 *
 * @throws the error of the write, or an error if a topic was recreated meanwhile
 */
export async function guardedWrite(
  call: CommandContext,
  topics: readonly string[],
  write: (producer: IdempotentProducer, guard: SendBatch) => Promise<void>,
): Promise<void> {
  const { brokers } = await call.kafka()
  const admin = new Admin(() => brokers)
  const producer = await brokers.withFailover(() => IdempotentProducer.create(admin))
  const before = await topicIds(brokers, topics)
  await write(producer, interruptible(call))
  // Every record has been acknowledged, so a cluster that is unavailable now is no failure.
  const after = await brokers.topics(topics).catch(() => [])
  const recreated = after.find(({ name, topicId }) => isOtherTopicId(topicId, before.get(name)!))
  if (recreated === undefined) return
  throw new Error(
    `topic ${recreated.name} was deleted and recreated during the write, so it lacks the earlier records: empty it, and repeat the command without --resume`,
  )
}

function topicIds(
  brokers: ClusterClient,
  names: readonly string[],
): Promise<ReadonlyMap<string | null, string>> {
  return brokers.withFailover(async () => {
    const topics = await brokers.topics(names)
    topics.forEach(requireKnown)
    return new Map(topics.map(({ name, topicId }) => [name, topicId]))
  }, isRetriablePartitionError)
}

function interruptible(call: CommandContext): SendBatch {
  let stopCode: number | undefined
  let abandonBatch = (): void => {}
  const interruption = (): Error => {
    call.setExitCode?.(stopCode!)
    return new Error('the write was interrupted')
  }
  call.onStopSignal((exitCode) => {
    stopCode = exitCode
    call.clock.after(GRACE_MS, () => abandonBatch())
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
