import { Admin } from '../../../admin/admin.js'
import { systemClock } from '../../../env/time/clock.js'
import { partitionOffsets } from '../../../observe/inspect/offsets.js'
import { IdempotentProducer } from '../../../record-io/write/idempotent-producer.js'
import { resumeCommand } from '../../../record-io/write/import-command.js'
import { NoOriginError, RecordResend } from '../../../record-io/write/record-resend.js'
import type { CommandContext, CommandOutput } from '../../context/command.js'
import { UsageError } from '../../parsing/usage.js'
import { cell } from '../../terminal/table.js'
import { localSchemaOptions } from '../common/record-options.js'
import type { RecordPrinter } from './record-printer.js'
import { FILTER_OPTIONS, selectRecords } from './record-reader.js'

/** Runs `samsa resend`. */
export async function resendRecords(call: CommandContext): Promise<CommandOutput> {
  checkOptions(call)
  const { brokers } = await call.kafka()
  const warnings = await openTransactionWarnings(call)
  const resend = new RecordResend(call.args[0]!)
  const collector: RecordPrinter = {
    add: async (records) => {
      for (const { model, data } of records) resend.add(model.partition, model.offset, data)
    },
    finish: async () => ({ json: undefined, lines: [] }),
  }
  await selectRecords(call, collector, true, (warning) => warnings.push(warning))
  const plan = await resend
    .plan({
      brokers,
      to: call.value('to'),
      resume: call.value('resume'),
      nowMs: () => systemClock.now(),
    })
    .catch((error: unknown) => {
      if (!(error instanceof NoOriginError)) throw error
      throw new UsageError(`${error.message}: specify the target with --to TOPIC`)
    })
  warnings.push(...plan.warnings)
  for (const warning of warnings) call.notify(`warning: ${warning}`)
  const isDryRun = call.has('dry-run')
  if (!isDryRun) {
    const admin = new Admin(() => brokers)
    await plan.write(
      await brokers.withRetries(() => IdempotentProducer.create(admin)),
      resumeCommand,
    )
  }
  const { targets } = plan
  const total = targets.reduce((sum, { count }) => sum + count, 0)
  const verb = isDryRun ? 'would resend' : 'resent'
  const lines = targets.map(({ topic, count }) => `${verb} ${count} to ${cell(topic)}`)
  return {
    json: { resent: isDryRun ? 0 : total, targets, warnings },
    lines: lines.length > 0 ? lines : [`${verb} 0`],
  }
}

function checkOptions(call: CommandContext): void {
  if (FILTER_OPTIONS.some((name) => call.has(name))) return
  const unused = ['schema-registry', ...Object.keys(localSchemaOptions)].find((name) =>
    call.has(name),
  )
  if (unused === undefined) return
  throw new UsageError(`--${unused} requires a filter, because the stored bytes are resent`)
}

async function openTransactionWarnings(call: CommandContext): Promise<string[]> {
  const topic = call.args[0]!
  const { brokers } = await call.kafka()
  const chosen = call.integer('partition')
  const { partitions } = await brokers.topicWithLeaders(topic, chosen)
  const indexes = chosen === undefined ? [...partitions.keys()] : [chosen]
  const offsets = await partitionOffsets(brokers, new Map([[topic, indexes]]))
  return indexes.flatMap((partition) => {
    const { lastStableOffset = 0, highWatermark = 0 } = offsets.get(topic, partition) ?? {}
    if (lastStableOffset >= highWatermark) return []
    return `The selection from ${topic}-${partition} stops at offset ${lastStableOffset}, where a transaction is open`
  })
}
