// The fields and headers that a table shows as columns.

import { excerpt } from '../../../util/format.ts'
import type { Json } from '../../../util/json.ts'
import { list, type Of, object, oneOf, text } from '../../http/schema.ts'
import { readableText } from '../../record-io/display/display-bytes.ts'
import { readableTime } from '../../record-io/display/readable-times.ts'
import {
  type DecodedParts,
  matchingFields,
  type RecordData,
} from '../../record-io/display/record-filter.ts'
import { textOf } from '../../record-io/values/operand.ts'
import { TypedScalar } from '../../schema-registry/decoding/typed-json.ts'

const MAX_CELL_LENGTH = 400

export const Columns = list(object({ place: oneOf(['json', 'key json', 'header']), name: text() }))
export type RecordColumn = Of<typeof Columns>[number]

/** Returns a lookup of a column's text, or of null. Several values are separated by commas. */
export function cellFinder(
  column: RecordColumn,
): (record: RecordData, decoded?: DecodedParts) => string | null {
  const joined = (texts: readonly string[]): string | null =>
    texts.length === 0 ? null : excerpt(texts.join(', '), MAX_CELL_LENGTH)
  if (column.place === 'header') {
    return ({ headers }) => {
      const named = headers.filter(({ key }) => key === column.name)
      return joined(named.map(({ value }) => (value === null ? 'null' : readableText(value))))
    }
  }
  const findFields = matchingFields({ ...column, operator: 'exists' })
  return (record, decoded) => joined(findFields(record, decoded).map(cellText))
}

function cellText(field: Json): string {
  const text = textOf(field)
  return (field instanceof TypedScalar ? readableTime(field.type, text) : undefined) ?? text
}
