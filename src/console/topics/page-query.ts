// Converts a request for records to a query, and the records to rows.

import { partitionsOf } from '../../client/metadata.js'
import { withBadRequestErrors } from '../../http/http-error.js'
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
} from '../../http/schema.js'
import { decodedParts, type EncodedRow, encodedRow } from '../../record-io/display/decoded-rows.js'
import { obstacleFinder } from '../../record-io/display/filter-obstacle.js'
import type { StoredRecord } from '../../record-io/display/message-row.js'
import {
  type Condition,
  type DecodedParts,
  OPERATORS,
  PLACES,
  TypeMismatches,
} from '../../record-io/display/record-filter.js'
import { matchFinder } from '../../record-io/display/record-matches.js'
import type { ConsoleContext } from '../context.js'
import { deserialize, filteredParts, plainRecordTest, withDeserialized } from './deserializers.js'
import { limitedFilter } from './limited-filter.js'
import { MAX_PREVIEW_BYTES, type MatchedRow, type PageQuery } from './message-page.js'
import { DESERIALIZERS, type Deserializers } from './standard-deserializers.js'

export type ReadContext = Pick<ConsoleContext, 'brokers' | 'schemas' | 'logger'>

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
  times: object({}, { fromMs: integer(), untilMs: integer() }),
  /** The start offsets of an earlier page of this selection. */
  starts: Offsets,
  conditions: list(
    object({ place: oneOf(PLACES), operator: oneOf(OPERATORS) }, { name: text(), text: text() }),
  ),
}
export const PageRequest = object(
  { at: Position, direction: oneOf(['before', 'after']) },
  { ...Selection, max: integer(undefined, 1, MAX_ROWS), withControl: flag(), waitMs: integer() },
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
  const { partitions, conditions = [], max = MAX_ROWS, withControl, deserializers, ...rest } = body
  return {
    ...rest,
    topic,
    max,
    withControl,
    partitions: partitions ?? (await partitionsOf(context.brokers(), topic)),
    isPlain: plainRecordTest(topic, deserializers),
    decode: (records) =>
      filteredParts(topic, records, deserializers, (others) =>
        decodedParts(context, topic, others),
      ),
    filter:
      conditions.length === 0
        ? undefined
        : await withBadRequestErrors(() => limitedFilter(conditions, mismatches)),
    findObstacle: obstacleFinder(conditions, compileFilter),
    mismatches,
    checkFilter: () => withBadRequestErrors(() => mismatches.check()),
  }
}

const compileFilter = (conditions: readonly Condition[]) =>
  limitedFilter(conditions, new TypeMismatches())

export const displayedRow = (
  topic: string,
  stored: StoredRecord,
  deserializers: Deserializers | undefined,
  maxBytes: number,
): EncodedRow =>
  withDeserialized(
    encodedRow(stored, maxBytes),
    deserialize(topic, stored.record, deserializers),
    maxBytes,
  )

/** Returns a function that converts a record to a table row, with the parts that match the conditions. */
export function previewRows(
  topic: string,
  { conditions = [], deserializers }: Pick<PageRequest, 'conditions' | 'deserializers'>,
): (stored: StoredRecord, decoded?: DecodedParts) => EncodedRow & MatchedRow {
  const findMatches = matchFinder(conditions, compileFilter)
  return (stored, decoded) => {
    const row = displayedRow(topic, stored, deserializers, MAX_PREVIEW_BYTES)
    if (conditions.length === 0) return row
    return { ...row, matches: findMatches(stored.record, decoded) }
  }
}
