import { invalidKey } from '../../../util/key-path.ts'
import { MAX_KEYS, MAX_RANDOM_SEED } from '../../record-io/generate/model.ts'
import { objectAt, requireInteger } from '../../record-io/values/record-seed.ts'
import { timestampMs } from '../../record-io/values/timestamp.ts'
import { checkTemplate, type TemplateSeed } from './template-seed.ts'

/** Records to generate from a topic's `valueSchema`, from a template, or from both. */
export interface GenerateSeed extends TemplateSeed {
  /** Number of records, up to 1000000. */
  readonly count: number
  /** Number of distinct values of the topic's `keyField` (default: unlimited). */
  readonly keys?: number
  /** Selects other values (default: derived from the topic's name). */
  readonly randomSeed?: number
  /**
   * The current time in the first record's values. Each record adds a second. With `now`, all have the time
   * of seeding (default: 2026-01-01T00:00:00Z).
   */
  readonly startTime?: number | string | Date
}

const MAX_COUNT = 1_000_000
const FIELDS = ['count', 'template', 'recordTemplate', 'keys', 'randomSeed', 'startTime']
/** The options for data files that also apply to generated records. */
export const GENERATE_ROW_OPTIONS: readonly string[] = [
  'keyField',
  'timestampField',
  'timestampUnit',
]

/** @param topic the other fields of the topic at `topicAt` @throws TypeError */
export function checkGenerate(
  topicAt: string,
  value: unknown,
  topic: Record<string, unknown>,
): void {
  const at = `${topicAt}.generate`
  const { count, keys, randomSeed, startTime, ...templates } = objectAt(at, value, FIELDS)
  const template = checkTemplate(at, templates)
  const conflict = ['records', 'file'].find((name) => topic[name] !== undefined)
  if (conflict) throw invalidKey(at, `cannot be used with ${conflict}`)
  requireRange(`${at}.count`, count, 0, MAX_COUNT)
  if (keys !== undefined) requireRange(`${at}.keys`, keys, 1, MAX_KEYS)
  if (keys !== undefined && topic.keyField === undefined) {
    throw invalidKey(`${at}.keys`, 'requires keyField in the topic')
  }
  if (topic.keySchema && topic.keyField === undefined && template !== 'recordTemplate') {
    throw invalidKey(`${topicAt}.keySchema`, 'requires keyField for generated records')
  }
  if (randomSeed !== undefined) requireRange(`${at}.randomSeed`, randomSeed, 0, MAX_RANDOM_SEED)
  if (template === undefined && !topic.valueSchema) {
    throw invalidKey(at, 'requires a template, or a valueSchema in the topic')
  }
  if (startTime !== undefined && startTime !== 'now' && timestampMs(startTime) === undefined) {
    throw invalidKey(`${at}.startTime`, 'must be now, epoch milliseconds or an ISO 8601 date')
  }
}

function requireRange(at: string, value: unknown, min: number, max: number): void {
  requireInteger(at, value, min)
  if ((value as number) > max) throw invalidKey(at, `must be at most ${max}`)
}
