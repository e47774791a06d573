/** Writes the well-known types whose JSON is a string or a dynamic value. */
import { type DescMessage, fromBinary, type JsonValue, toJson } from '@bufbuild/protobuf'
import { TimestampSchema } from '@bufbuild/protobuf/wkt'
import { quoted } from '../../../util/json.ts'
import { type JsonOutput, Literal, POINT } from '../decoding/json-output.ts'
import { COLON } from '../decoding/map-writer.ts'
import { type MessageReader, NO_PART, type Part } from './message-reader.ts'

/** Writes a message that consists of a list of parts. */
export type WriteParts = (reader: MessageReader, output: JsonOutput, parts: Part) => void

const DAY_SECONDS = 86_400
/** The start of the year 10000. */
const SECONDS_LIMIT = 253_402_300_800
const NANOS_LIMIT = 1e9
const TIMESTAMP_END = new Literal('Z"')

export function wellKnownWriter(desc: DescMessage): WriteParts {
  const type = desc.name === 'Timestamp' || desc.name === 'Duration' ? desc.name : undefined
  const write: WriteParts = (reader, output, parts) => {
    const json = toJson(desc, fromBinary(desc, reader.join(parts)))
    output.note(type)
    output.appendText(dynamicText(json))
  }
  return shapeOf(desc) === shapeOf(TimestampSchema) ? timestampWriter(write) : write
}

/** A schema can have its own definition of a well-known type. */
const shapeOf = ({ name, fields }: DescMessage): string =>
  [name, ...fields.map((each) => [each.name, each.number, each.fieldKind, each.scalar])].join()

function dynamicText(value: JsonValue): string {
  if (Array.isArray(value)) return `[${value.map(dynamicText).join(',')}]`
  if (typeof value !== 'object' || value === null)
    return Object.is(value, -0) ? '-0.0' : JSON.stringify(value)
  const members = Object.entries(value).map(([key, item]) => `${quoted(key)}:${dynamicText(item)}`)
  return `{${members.join(',')}}`
}

/** @param writeOther takes the times before 1970, and the invalid ones */
function timestampWriter(writeOther: WriteParts): WriteParts {
  let lastDay = -1
  let date = TIMESTAMP_END
  return (reader, output, parts) => {
    let seconds = 0
    let nanos = 0
    for (let part = parts; part !== NO_PART; part = reader.next(part)) {
      reader.seek(part)
      while (reader.nextTag()) {
        if (reader.number === 1) seconds = Number(reader.varint())
        else nanos = reader.int32()
      }
    }
    if (seconds >= SECONDS_LIMIT || nanos < 0 || nanos >= NANOS_LIMIT) {
      writeOther(reader, output, parts)
      return
    }
    const day = Math.floor(seconds / DAY_SECONDS)
    if (day !== lastDay) {
      lastDay = day
      date = new Literal(`"${new Date(1000 * seconds).toISOString().slice(0, 10)}T`)
    }
    output.note('Timestamp')
    output.literal(date)
    writeTime(output, seconds - day * DAY_SECONDS, nanos)
    output.literal(TIMESTAMP_END)
  }
}

/** Writes 0, 3, 6 or 9 decimal places. */
function writeTime(output: JsonOutput, seconds: number, nanos: number): void {
  output.digits(Math.floor(seconds / 3600), 2)
  output.byte(COLON)
  output.digits(Math.floor(seconds / 60) % 60, 2)
  output.byte(COLON)
  output.digits(seconds % 60, 2)
  if (nanos === 0) return
  output.byte(POINT)
  if (nanos % 1e6 === 0) output.digits(nanos / 1e6, 3)
  else if (nanos % 1e3 === 0) output.digits(nanos / 1e3, 6)
  else output.digits(nanos, 9)
}
