/** Decides whether rows are events or records. */
import { isObject } from '../../../util/json.ts'
import { parseItem } from '../json/json-lines.ts'
import type { JsonItem } from '../json/json-splitter.ts'
import { areEventFields } from '../read/events.ts'
import { AS_EVENTS, ReadingError } from '../read/row-options.ts'
import { SAMPLE_ROWS } from './sample.ts'

/** Fields that give a record no content. */
const EMPTY_FIELD = /^(|timestamp|topic|offset)$/i
/** Fields that `samsa records --json` adds to a record. */
const PRINTED_FIELD =
  /^(timestamp(Ms|Type)|(key|value)Base64|decoded(Key|Value)|producer(Id|Epoch)|isTransactional)$/

/** The first row decides, unless it has no content as a record. @throws TypeError */
export async function kindOfJsonRows(
  chunks: AsyncIterable<readonly JsonItem[]>,
): Promise<'events' | 'records'> {
  const fields: string[] = []
  let count = 0
  for await (const items of chunks) {
    for (const item of items) {
      const json = parseItem(item)
      if (!isObject(json)) return 'events'
      const names = [...json.keys()]
      if (!names.every((name) => EMPTY_FIELD.test(name))) return kindOfObject(names)
      fields.push(...names)
    }
    count += items.length
    if (count > SAMPLE_ROWS) break
  }
  return kindOfRecords(fields)
}

function kindOfObject(names: readonly string[]): 'events' | 'records' {
  const isPrinted = names.includes('offset') && names.includes('timestampMs')
  const fields = isPrinted ? names.filter((name) => !PRINTED_FIELD.test(name)) : names
  return areEventFields(fields) ? 'events' : 'records'
}

/** Confirms that rows with these fields are records, which is doubtful if all would be empty. */
export function kindOfRecords(fields: readonly string[]): 'records' {
  if (fields.length === 0 || !fields.every((name) => EMPTY_FIELD.test(name))) return 'records'
  throw new ReadingError('the rows have neither a key nor a value field', [
    AS_EVENTS,
    { action: 'load records with null keys and values', options: { rows: 'records' } },
  ])
}
