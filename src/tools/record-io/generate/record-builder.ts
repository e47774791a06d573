/** Converts the output of a template or a schema to a record. */
import { type Json, type JsonObject, printJson } from '../../../util/json.ts'
import { EventConverter } from '../read/events.ts'
import { plainRecord } from '../values/exact-records.ts'
import { checkRecord, RECORD_FIELDS, type RecordSeed } from '../values/record-seed.ts'
import type { PreparedRecord } from '../write/packed-records.ts'
import { prepareRecord } from '../write/produce-records.ts'
import type { TemplateOptions } from './model.ts'
import type { Field, Shape } from './values/shape.ts'

/** Returns the fields of a record template. @throws TypeError */
export function recordFields(template: Shape, options: TemplateOptions): readonly Field[] {
  const names = template.kind === 'object' ? template.fields.map(({ name }) => name) : []
  const unknown = names.find((name) => !RECORD_FIELDS.includes(name))
  if (template.kind !== 'object' || unknown !== undefined) {
    const problem = unknown === undefined ? 'must be an object' : `has an unknown field ${unknown}`
    throw new TypeError(`the record template ${problem}; valid fields: ${RECORD_FIELDS.join(', ')}`)
  }
  for (const name of ['key', 'timestamp'] as const) {
    if (!names.includes(name) || options[`${name}Field`] === undefined) continue
    throw new TypeError(
      `both the record template and the ${name} field set the ${name}: remove one`,
    )
  }
  return template.fields
}

/** Returns the part of a template's output that becomes the record's value. */
export function valueIn(output: Json, { isRecordTemplate }: TemplateOptions): Json {
  return isRecordTemplate ? ((output as JsonObject).get('value') ?? null) : output
}

/**
 * @param hasSchema whether the values will be serialized, so that a string must stay JSON
 * @returns a function that throws TypeError for an invalid record
 */
export function recordBuilder(
  options: TemplateOptions,
  hasSchema: boolean,
): (at: string, output: Json) => PreparedRecord {
  const events = new EventConverter({ ...options, infersUnit: hasSchema })
  if (!options.isRecordTemplate) {
    return (at, value) => {
      const isText = !hasSchema && typeof value === 'string'
      return events.record(at, value, Buffer.from(isText ? value : printJson(value)))
    }
  }
  return (at, output) => {
    const seed = plainRecord(output)
    checkRecord(at, seed)
    const record = prepareRecord(at, seed as RecordSeed)
    const value = valueIn(output, options)
    const event =
      record.value === null
        ? events.tombstone(at)
        : events.record(at, value, hasSchema ? undefined : record.value)
    return {
      ...record,
      key: record.key ?? event.key,
      value: event.value,
      timestamp: record.timestamp ?? event.timestamp,
    }
  }
}
