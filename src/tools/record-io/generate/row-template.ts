/** Builds a record from each row of a data file. Import this module on demand, because it loads Faker. */
import { WorkBudget } from '../../../env/time/scheduler.ts'
import { type Json, JsonError, parseJson } from '../../../util/json.ts'
import { hasField, keyOf } from '../read/events.ts'
import type { RecordSource, SourceRecord, SourceStage } from '../read/record-source.ts'
import { EXACT_JSON } from '../values/exact-records.ts'
import { MAX_BATCH_BYTES } from '../write/partitioning.ts'
import { sizeBound } from '../write/produce-records.ts'
import type { TemplateOptions } from './model.ts'
import { recordBuilder, recordFields, valueIn } from './record-builder.ts'
import { withTimeLimit } from './record-generator.ts'
import { RowPlaceholders } from './templates/row-placeholders.ts'
import { templateShape } from './templates/template.ts'
import { compileShape } from './values/compiler.ts'
import { Sequence } from './values/sequence.ts'

/** The number of rows that are converted between two iterations of the event loop. */
const SLICE_ROWS = 200

export interface RowTemplateOptions extends TemplateOptions {
  readonly template: string
  readonly randomSeed: number
  /** Whether the values will be serialized with a schema. */
  readonly hasSchema: boolean
  readonly nowMs: () => number
}

export interface RowTemplate {
  /** Converts the rows of a file that is read with `isForTemplate`. Each pass has the same random values. */
  readonly apply: SourceStage
  readonly setsTimestamp: boolean
}

/** @throws TypeError that names the field or placeholder */
export function compileRowTemplate(options: RowTemplateOptions): RowTemplate {
  const { keyField, isRecordTemplate } = options
  const placeholders = new RowPlaceholders()
  const shape = templateShape(options.template, placeholders)
  const fields = isRecordTemplate ? recordFields(shape, options) : []
  const generate = withTimeLimit(() => compileShape(shape))
  const build = recordBuilder({ isRecordTemplate }, options.hasSchema)

  function convert(source: SourceRecord, sequence: Sequence): SourceRecord {
    const { cells, ...place } = source
    const { at, record } = source
    // A tombstone among lines has no fields to convert.
    if (record.value === null) return source
    const row = cells?.() ?? parseRow(record.value.toString())
    placeholders.read(at, row)
    sequence.startRecord(Math.floor(options.nowMs()))
    const output = generate(sequence)
    const built = build(at, output)
    let key = built.key ?? record.key
    if (keyField !== undefined) {
      const value = valueIn(output, options)
      key = keyOf(at, hasField(value, keyField) ? value : row, keyField)
    }
    return { ...place, record: { ...built, key, timestamp: built.timestamp ?? record.timestamp } }
  }

  async function* converted(rows: RecordSource): AsyncGenerator<SourceRecord[]> {
    const sequence = new Sequence(options.randomSeed)
    const budget = new WorkBudget(SLICE_ROWS)
    for await (const chunk of rows()) {
      const records: SourceRecord[] = []
      let bytes = 0
      for (const row of chunk) {
        records.push(convert(row, sequence))
        bytes += sizeBound(records.at(-1)!.record)
        await budget.spend()
        if (bytes < MAX_BATCH_BYTES) continue
        yield records.splice(0)
        bytes = 0
      }
      yield records
    }
    const [unseen] = placeholders.unseen
    if (unseen !== undefined && sequence.index >= 0) {
      throw new TypeError(`the template reads the field ${unseen}, but no row has it`)
    }
  }

  return {
    apply: (rows) => () => converted(rows),
    setsTimestamp: fields.some(({ name }) => name === 'timestamp'),
  }
}

/** A line that is not JSON stays text. */
function parseRow(text: string): Json {
  try {
    return parseJson(text, EXACT_JSON)
  } catch (error) {
    if (error instanceof JsonError) return text
    throw error
  }
}
