// The topic that `samsa import` or `samsa generate` writes to.

import { ErrorCode, KafkaError } from '../../../../protocol/errors.ts'
import { samsaCommand } from '../../../../util/shell-quote.ts'
import { Admin } from '../../../admin/admin.ts'
import { keepingConfigs, refuseExpiries } from '../../../record-io/write/expiry.ts'
import {
  describeTarget,
  type ImportTopic,
  type RecordImport,
} from '../../../record-io/write/record-import.ts'
import type { ValidationOptions } from '../../../record-io/write/topic-validation.ts'
import type { KafkaOperations } from '../../context/kafka-operations.ts'
import { connectionFlags } from '../common/common-options.ts'
import type { WriteCall } from './options.ts'

export interface PlannedTopic extends ImportTopic {
  readonly isNew?: boolean
  /** The configs with which a new topic is created. */
  readonly ownConfigs?: Readonly<Record<string, string>>
}

/**
 * Describes the topic without creating it. It retains the records, unless the user accepts their loss.
 *
 * @param advice further remedies for records that an existing topic would delete
 * @throws TypeError for such records, KafkaError
 */
export async function planTopic(
  call: WriteCall,
  name: string,
  input: RecordImport,
  ...advice: readonly string[]
): Promise<PlannedTopic> {
  const target = await describeTopic(await call.kafka(), name, input)
  if (call.has('accept-data-loss')) return target
  const expiries = input.findExpiries(name, target, call.recordTimeMs())
  if (target.isNew) return { ...target, ownConfigs: keepingConfigs(expiries) }
  refuseExpiries(expiries, (settings) => [
    `To keep the records, first run: ${samsaCommand('configs set', ['topic', name, ...settings], connectionFlags(call))}`,
    ...advice,
    'To write them anyway, add --accept-data-loss',
  ])
  return target
}

/** A new topic has the exported partition count, or else the default or as many as the records need. */
async function describeTopic(
  { brokers }: KafkaOperations,
  name: string,
  input: RecordImport,
): Promise<PlannedTopic> {
  try {
    return await describeTarget(brokers, name)
  } catch (error) {
    const isNew = error instanceof KafkaError && error.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    if (!isNew) throw error
  }
  const summary = input.summaries.get(name)
  const partitions = summary?.exportedPartitions(name)
  const planned = await brokers.withFailover(() =>
    new Admin(() => brokers).validateTopic({ name, partitions, configs: new Map() }),
  )
  return {
    isNew: true,
    partitions:
      partitions ?? Math.max(planned.numPartitions, summary?.impliedPartitions(name) ?? 1),
    configs: (config) => planned.configs?.find((each) => each.name === config)?.value,
  }
}

/**
 * @returns warnings
 * @throws KafkaError if the topic would reject a record
 */
export async function checkForTopic(
  input: RecordImport,
  topic: string,
  target: PlannedTopic,
  nowMs: number,
  validation: ValidationOptions | undefined,
): Promise<string[]> {
  const topics = new Map([[topic, target]])
  const warnings = [
    ...input.check(topics, nowMs),
    ...(validation ? await input.validate(topics, validation) : []),
  ]
  const isAppendTime = target.configs('message.timestamp.type') === 'LogAppendTime'
  if (isAppendTime && input.summaries.get(topic)?.hasTimestamps) {
    warnings.push(
      `Topic ${topic} replaces the timestamps, because its message.timestamp.type is LogAppendTime`,
    )
  }
  return warnings
}

/** Creates a planned topic, and returns it with its id. */
export async function createTopic(
  kafka: KafkaOperations,
  name: string,
  target: PlannedTopic,
): Promise<ImportTopic> {
  const { partitions, ownConfigs: configs } = target
  try {
    await kafka.brokers.withFailover(() => kafka.createTopic({ name, partitions, configs }))
  } catch (error) {
    // The request is repeated if its response is lost.
    const exists = error instanceof KafkaError && error.code === ErrorCode.TOPIC_ALREADY_EXISTS
    if (!exists || (await kafka.partitionCount(name)) !== partitions) throw error
  }
  return { ...target, topicId: kafka.brokers.knownTopicId(name) }
}
