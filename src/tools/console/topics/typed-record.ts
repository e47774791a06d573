// Checks the record of the Produce dialog, so that an error names its field.

import type { RecordSeed } from '../../record-io/values/record-seed.ts'
import { bytesOf } from '../../record-io/values/seed-value.ts'
import type { PreparedRecord } from '../../record-io/write/packed-records.ts'
import { prepareRecord } from '../../record-io/write/produce-records.ts'
import { describeTarget } from '../../record-io/write/record-import.ts'
import { RecordSummary } from '../../record-io/write/record-summary.ts'
import type { ConsoleContext } from '../context.ts'

/** @throws TypeError */
export function prepareTyped(seed: RecordSeed): PreparedRecord {
  bytesOf('The key', seed.key)
  bytesOf('The value', seed.value)
  if (Array.isArray(seed.headers)) {
    for (const { name, value } of seed.headers) bytesOf(`The header ${name}`, value)
  }
  return prepareRecord('record', seed)
}

/** Applies the checks of an import. @throws TypeError, or KafkaError if the topic would reject the record */
export async function checkTyped(
  context: ConsoleContext,
  topic: string,
  seed: RecordSeed,
): Promise<void> {
  const summary = new RecordSummary()
  summary.add('Nothing was produced', prepareTyped(seed))
  const { partitions, configs } = await describeTarget(context.brokers(), topic)
  summary.check(topic, partitions, configs, context.nowMs())
}
