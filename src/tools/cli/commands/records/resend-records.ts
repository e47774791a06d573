import { withAdvice } from '../../../../util/error-message.ts'
import { FIRST } from '../../../admin/position.ts'
import { testedRange } from '../../../cluster-client/consumer/time-range.ts'
import { SchemaResolver } from '../../../record-io/schemas/topic-binding.ts'
import { resumeCommand } from '../../../record-io/write/import-command.ts'
import {
  NoOriginError,
  planResend,
  type ResendPlan,
  type TargetSchemas,
} from '../../../record-io/write/record-resend.ts'
import { RecordSpool } from '../../../record-io/write/record-spool.ts'
import { ResendSelection } from '../../../record-io/write/resend-selection.ts'
import { selectionOf } from '../../../record-io/write/resend-token.ts'
import type { CommandContext, CommandOutput } from '../../context/command.ts'
import { openSchemaStore, type SchemaStore } from '../../context/schema-store.ts'
import { optionNames } from '../../parsing/options.ts'
import { UsageError } from '../../parsing/usage.ts'
import { cell } from '../../terminal/table.ts'
import { beforeWrite, guardedWrite } from './guarded-write.ts'
import type { resendOptions } from './options.ts'
import { FILTER_OPTIONS, localSchemaOptions } from './options.ts'
import { parseRange, type RecordRange, selectedTimes } from './record-range.ts'
import { selectRecords } from './record-reader.ts'
import { assumptionCheck, requiredBindings, subjectTest } from './subject-serializer.ts'
import type { TopicRanges } from './topic-ranges.ts'
import { openSelection, readWhole } from './whole-selection.ts'

type ResendCall = CommandContext<typeof resendOptions>

/** Runs `samsa resend`. */
export async function resendRecords(call: ResendCall): Promise<CommandOutput> {
  checkOptions(call)
  const spool = new RecordSpool()
  const store = await openSchemaStore(call)
  try {
    const warnings: string[] = []
    const warn = (warning: string): void => {
      warnings.push(warning)
      call.notify(`warning: ${warning}`)
    }
    const selection = new ResendSelection(call.args[0]!, spool)
    const plan = await beforeWrite(call, () => checkedPlan(call, selection, store, warn))
    return await runPlan(call, plan, warnings)
  } finally {
    await store.formats.close()
    await spool.close()
  }
}

async function targetSchemas(call: ResendCall, store: SchemaStore): Promise<TargetSchemas> {
  const bindings = await requiredBindings(call)
  return {
    resolverOf: (topic) =>
      new SchemaResolver({
        topic,
        binding: bindings.get(topic),
        hasSubject: subjectTest(call, store, topic),
        checkAssumed: assumptionCheck(call, store, topic, false),
      }),
    formats: async () => store.formats,
  }
}

async function checkedPlan(
  call: ResendCall,
  selection: ResendSelection,
  store: SchemaStore,
  warn: (warning: string) => void,
): Promise<ResendPlan> {
  const { brokers } = await call.kafka()
  const range = withTokenTimes(parseRange(call), call.value('resume'))
  const source = await openSource(call, range, warn)
  await readWhole(call, source, async () => {
    await selectRecords(call, source, {
      addSpan: ({ partition }, span) => selection.addSpan(partition, span),
      add: (records) => {
        for (const { model, data } of records) selection.add(model.partition, model.offset, data)
        return selection.spill()
      },
    })
    return selection.count
  })
  const plan = await planResend(selection, {
    brokers,
    to: call.value('to'),
    resume: call.value('resume'),
    advise: resumeCommand,
    canSelectionMove: canSelectionMove(call, range),
    times: testedRange(selectedTimes(range)),
    nowMs: () => call.recordTimeMs(),
    schemas: call.has('skip-schemas') ? undefined : await targetSchemas(call, store),
  }).catch((error: unknown) => {
    if (!(error instanceof NoOriginError)) throw error
    throw new UsageError(`${error.message}: specify the target with --to TOPIC`)
  })
  if (plan.plainData.length > 0)
    throw withAdvice(new Error(plan.plainData[0]), 'To resend the bytes anyway, add --skip-schemas')
  plan.warnings.forEach(warn)
  return plan
}

async function runPlan(
  call: ResendCall,
  plan: ResendPlan,
  warnings: readonly string[],
): Promise<CommandOutput> {
  const { targets } = plan
  const isDryRun = call.has('dry-run')
  if (!isDryRun) {
    await guardedWrite(call, plan.write)
  }
  const total = targets.reduce((sum, { count }) => sum + count, 0)
  const verb = isDryRun ? 'would resend' : 'resent'
  const lines = targets.map(({ topic, count }) => `${verb} ${count} to ${cell(topic)}`)
  return {
    json: { resent: isDryRun ? 0 : total, targets, warnings },
    lines: lines.length > 0 ? lines : [`${verb} 0`],
  }
}

function checkOptions(call: ResendCall): void {
  if (FILTER_OPTIONS.some(call.isGiven)) return
  const unused = optionNames(localSchemaOptions).find(call.isGiven)
  if (unused === undefined) return
  throw new UsageError(`--${unused} requires a filter, because the stored bytes are resent`)
}

/** Restores the time range of the first attempt, because relative times have moved since. @throws UsageError */
function withTokenTimes(range: RecordRange, token: string | undefined): RecordRange {
  const { fromMs, untilMs } = selectionOf(token)?.times ?? {}
  if (untilMs === undefined) return range
  if (range.isByPosition) {
    throw new UsageError(
      'the resume token belongs to a resend without --by-position, which has selected other records: omit that option',
    )
  }
  const from = fromMs === undefined ? range.from : { timeMs: fromMs }
  return { ...range, from, until: { timeMs: untilMs } }
}

const canStartMove = ({ from, shift }: RecordRange): boolean =>
  shift !== 0 || (from !== FIRST && !('offset' in from))

/** Whether the options could select other records after some time, or after the topic has changed. */
function canSelectionMove(call: ResendCall, range: RecordRange): boolean {
  const canEndMove = range.until !== undefined && !('offset' in range.until)
  return call.isGiven('last') || call.isGiven('num') || canStartMove(range) || canEndMove
}

/** Resolves the ranges to read. Those of a resume token replace the options that can move. */
async function openSource(
  call: ResendCall,
  range: RecordRange,
  warn: (warning: string) => void,
): Promise<TopicRanges> {
  const selection = selectionOf(call.value('resume'))
  const { reader, ranges } = await openSelection(call, range, warn, !selection?.isFixed)
  if (!selection?.isFixed) {
    if (call.isGiven('resume') && canSelectionMove(call, range)) {
      warn(
        'The resume token does not list the offsets of the first attempt. If the options now select other records, some of that attempt are not resent',
      )
    }
    if (selection === undefined || canStartMove(range)) return { reader, ranges }
  }
  const { from } = range
  const firstOffset = 'offset' in from ? from.offset : 0
  // The reader reports the offsets that have been deleted since the first attempt.
  const fixed = ranges.flatMap((each) => {
    const selected = selection.ranges.find(({ partition }) => partition === each.partition)
    if (selected === undefined) return selection.isFixed ? [] : each
    return {
      ...each,
      from: Math.max(selected.from, firstOffset),
      to: Math.min(selected.to, each.to),
      startsAtEarliest: false,
      endsAtLatest: false,
      hasNamedEnd: false,
      hasOpenTransaction: each.hasOpenTransaction && !selection.isFixed,
    }
  })
  return { reader, ranges: fixed }
}
