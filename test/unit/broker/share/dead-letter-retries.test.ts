import { t } from '#tap'
import {
  DeadLetterQueue,
  type DeadLetterQueueOptions,
} from '../../../../src/broker/share/dead-letter-queue.ts'
import { ErrorCode, errorName } from '../../../../src/protocol/errors.ts'
import { DataPlane } from '../../../support/broker/data-plane-fixture.ts'
import type { Teardown } from '../../../support/teardown.ts'
import { until } from '../../../support/until.ts'

const TOPIC = 'dlq.jobs'

/** Starts a write to a remote leader, which takes its responses from `errorCodes`. */
async function startWrite(t: Teardown, errorCodes: number[]) {
  const plane = await DataPlane.start(t)
  plane.createTopic(TOPIC, 1, { 'errors.deadletterqueue.group.enable': 'true' }, plane.nodeId + 1)
  const send = async () => ({
    responses: [{ partitionResponses: [{ errorCode: errorCodes.shift() }] }],
  })
  const options = { ...plane, brokers: { to: () => ({ send }) } }
  const queue = new DeadLetterQueue(options as unknown as DeadLetterQueueOptions)
  const source = { groupId: 'workers', topic: 'jobs', partition: 0, replica: undefined }
  const written = queue.write(TOPIC, source, [
    { firstOffset: 0, lastOffset: 0, deliveryCount: 1, isRejected: true },
  ])
  return { clock: plane.clock, written }
}

for (const code of [ErrorCode.KAFKA_STORAGE_ERROR, ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND]) {
  t.test(`a dead letter is written again after ${errorName(code)}`, async (t) => {
    const errorCodes = [code, ErrorCode.NONE]
    const { clock, written } = await startWrite(t, errorCodes)
    await until(() => {
      clock.advance(200)
      return errorCodes.length === 0
    }, 'the retry')
    t.equal(await written, true)
  })
}
