import type { RowOptions } from '../../../record-io/read/row-options.ts'
import type { ReplayOptions } from '../../../record-io/replay/replay.ts'
import type { ValueName } from '../../parsing/options.ts'
import type { ParsedArguments } from '../../parsing/parser.ts'
import { UsageError } from '../../parsing/usage.ts'
import type { ImportCall } from './options.ts'

const REPLAY_OPTIONS = ['rate', 'speed', 'shift-field', 'loop', 'num', 'sort-by-time'] as const

/** Returns the options of an import that is paced, sorted, repeated or limited. @throws UsageError */
export function replayOptionsOf(
  call: ImportCall,
  { timestampField, timestampUnit, dateOrder }: RowOptions,
): ReplayOptions | undefined {
  if (!REPLAY_OPTIONS.some(call.isGiven)) return undefined
  const [rate, speed] = [positiveNumber(call, 'rate'), positiveNumber(call, 'speed')]
  if (rate && speed) throw new UsageError('--rate cannot be used with --speed')
  if (call.isGiven('shift-field') && !rate && !speed) {
    throw new UsageError('--shift-field requires --speed or --rate')
  }
  if (call.has('loop') && call.isGiven('resume')) {
    throw new UsageError('--resume cannot be used with --loop')
  }
  return {
    rate,
    speed,
    isLoop: call.has('loop'),
    count: call.integer('num') ?? Number.POSITIVE_INFINITY,
    shiftFields: call.values('shift-field'),
    timestampField,
    timestampUnit,
    dateOrder,
  }
}

/** @throws UsageError */
export function positiveNumber<O>(
  call: ParsedArguments<O>,
  name: ValueName<O>,
): number | undefined {
  const text = call.value(name)
  if (text === undefined) return undefined
  if (/^\d{0,15}(\.\d{1,15})?$/.test(text) && Number(text) > 0) return Number(text)
  throw new UsageError(`--${name} ${text}: expected a positive number, such as 10 or 0.5`)
}
