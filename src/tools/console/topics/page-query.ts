// Converts a request for records to a query, and the records to rows.

import { partitionsOf } from '../../cluster-client/metadata.ts'
import { withBadRequestErrors } from '../../http/http-error.ts'
import {
  either,
  flag,
  integer,
  list,
  mapOf,
  number,
  type Of,
  object,
  oneOf,
  text,
} from '../../http/schema.ts'
import { byteConditionsOf, byteFilter } from '../../record-io/display/byte-filter.ts'
import {
  decodedParts,
  type EncodedRow,
  encodedRow,
  hasSchemaFile,
} from '../../record-io/display/decoded-rows.ts'
import { obstacleFinder } from '../../record-io/display/filter-obstacle.ts'
import type { StoredRecord } from '../../record-io/display/message-row.ts'
import {
  type Condition,
  type DecodedParts,
  OPERATORS,
  PLACES,
  type RecordData,
  TypeMismatches,
} from '../../record-io/display/record-filter.ts'
import { matchFinder } from '../../record-io/display/record-matches.ts'
import { pathOrField } from '../../record-io/json/json-path.ts'
import { encodedData } from '../../schema-registry/decoding/framing.ts'
import type { ConsoleContext } from '../context.ts'
import { Columns, cellFinder } from './columns.ts'
import { deserialize, filteredParts, isDeserialized, withDeserialized } from './deserializers.ts'
import { ListedRecords, listedOffsets } from './latest-values.ts'
import { limitedFilter } from './limited-filter.ts'
import { MAX_PREVIEW_BYTES, type MatchedRow, type PageQuery } from './message-page.ts'
import { DESERIALIZERS, type Deserializers } from './standard-deserializers.ts'

export type ReadContext = Pick<ConsoleContext, 'brokers' | 'schemas' | 'bindings' | 'logger'>

export const MAX_ROWS = 1000

export const Offsets = mapOf(integer(undefined, 0))
export const Position = either(
  object({ offsets: Offsets }),
  either(
    object({ edge: oneOf(['oldest', 'newest']) }),
    either(
      object({ offset: integer(undefined, 0) }),
      either(object({ timeMs: integer() }), object({ part: number() })),
    ),
  ),
)
export const DeserializerNames = { key: oneOf(DESERIALIZERS), value: oneOf(DESERIALIZERS) }
export const Selection = {
  deserializers: object({}, DeserializerNames),
  /** Defaults to all partitions. */
  partitions: list(integer(undefined, 0)),
  /** Hides the records before these offsets. */
  floor: Offsets,
  only: ListedRecords,
  times: object({}, { fromMs: integer(), untilMs: integer() }),
  /** The start offsets of an earlier page of this selection. */
  starts: Offsets,
  conditions: list(
    object({ place: oneOf(PLACES), operator: oneOf(OPERATORS) }, { name: text(), text: text() }),
  ),
}
export const PageRequest = object(
  { at: Position, direction: oneOf(['before', 'after']) },
  {
    ...Selection,
    columns: Columns,
    max: integer(undefined, 1, MAX_ROWS),
    withControl: flag(),
    waitMs: integer(),
  },
)
export type PageRequest = Of<typeof PageRequest>

/** @throws HttpError, KafkaError */
export async function queryOf(
  context: ReadContext,
  topic: string,
  body: Omit<PageRequest, 'waitMs'>,
): Promise<
  PageQuery & { readonly mismatches: TypeMismatches; readonly checkFilter: () => Promise<void> }
> {
  const mismatches = new TypeMismatches()
  const {
    partitions,
    conditions,
    max = MAX_ROWS,
    deserializers,
    columns,
    only,
    ...rest
  } = await withBadRequestErrors(() => withPaths(body))
  const filter =
    conditions.length === 0
      ? undefined
      : await withBadRequestErrors(() => limitedFilter(conditions, mismatches))
  // The limits of a filter also apply to the paths of the columns.
  await withBadRequestErrors(() =>
    compileFilter(columns.map((each) => ({ ...each, operator: 'exists' }))),
  )
  const decodesAll = isDeserialized(topic, deserializers) || hasSchemaFile(context, topic)
  // A regular expression has to run under the filter's time limit.
  const firstPattern = conditions.findIndex(({ operator }) => operator === 'matches')
  const unlimited = firstPattern < 0 ? conditions : conditions.slice(0, firstPattern)
  const byteConditions = decodesAll ? [] : byteConditionsOf(unlimited, mismatches)
  const decode = (records: readonly RecordData[]) =>
    filteredParts(topic, records, deserializers, (others) => decodedParts(context, topic, others))
  return {
    ...rest,
    topic,
    max,
    partitions: partitions ?? (await partitionsOf(context.brokers(), topic)),
    only: only && (await listedOffsets(context.brokers(), topic, only)),
    isPlain: (record) =>
      !decodesAll && !encodedData(record, 'key') && !encodedData(record, 'value'),
    decode: filter !== undefined || columns.length > 0 ? decode : undefined,
    filter,
    createSkipper: byteConditions.length > 0 ? () => byteFilter(byteConditions) : undefined,
    findObstacle: obstacleFinder(conditions, compileFilter),
    mismatches,
    checkFilter: () => withBadRequestErrors(() => mismatches.check()),
  }
}

/** Takes a name that is no JSON path as one field. @throws TypeError */
function withPaths<B extends Pick<PageRequest, 'conditions' | 'columns'>>(body: B) {
  const withPath = <F extends Pick<Condition, 'place' | 'name'>>(field: F): F =>
    field.place.endsWith('json') ? { ...field, name: pathOrField(field.name ?? '') } : field
  const { conditions = [], columns = [] }: Pick<PageRequest, 'conditions' | 'columns'> = body
  return { ...body, conditions: conditions.map(withPath), columns: columns.map(withPath) }
}

const compileFilter = (conditions: readonly Condition[]) =>
  limitedFilter(conditions, new TypeMismatches())

export const displayedRow = (
  context: ReadContext,
  topic: string,
  stored: StoredRecord,
  deserializers: Deserializers | undefined,
  maxBytes: number,
): EncodedRow =>
  withDeserialized(
    encodedRow(stored, maxBytes, hasSchemaFile(context, topic)),
    deserialize(topic, stored.record, deserializers),
    maxBytes,
  )

/** Returns a function that converts a record to a table row, with its matches and the cells of its columns. */
export function previewRows(
  context: ReadContext,
  topic: string,
  request: Pick<PageRequest, 'conditions' | 'deserializers' | 'columns'>,
): (stored: StoredRecord, decoded?: DecodedParts) => EncodedRow & MatchedRow {
  const { conditions, deserializers, columns } = withPaths(request)
  const findMatches = matchFinder(conditions, compileFilter)
  const findCells = columns.map(cellFinder)
  return (stored, decoded) => {
    const row = displayedRow(context, topic, stored, deserializers, MAX_PREVIEW_BYTES)
    return {
      ...row,
      ...(conditions.length > 0 && { matches: findMatches(stored.record, decoded) }),
      ...(columns.length > 0 && { cells: findCells.map((find) => find(stored.record, decoded)) }),
    }
  }
}
