import type { DescField, DescMessage } from '@bufbuild/protobuf'
import {
  hasCustomJsonRepresentation,
  FeatureSet_FieldPresence as Presence,
} from '@bufbuild/protobuf/wkt'
import type { JsonIndex } from '../../../util/json-index.ts'
import { ANY } from './json-mapping.ts'
import { compiledOnce, entryTable, type FieldLayout, messageTable, type Reading } from './layout.ts'

/** Exceeds the number of every field. */
const EXTENSION_RANK = 2 ** 29
/** The rank of the unknown fields, and of the extensions that can contain some. */
export const LAST_RANK = EXTENSION_RANK + 1
/** The number of names after the last match that are compared before a string is created. */
const MAX_COMPARED_NAMES = 16

/** The facts about a field that the encoder needs for each value. */
export class FieldPlan {
  readonly layout: FieldLayout
  /** The position in the output. */
  readonly rank: number
  /** Whether a default value is omitted. */
  readonly isImplicit: boolean
  readonly isPacked: boolean
  /** Whether `null` is a value, and not the lack of one. */
  readonly acceptsNull: boolean
  /** The numbers of an enum by name. */
  readonly symbols: ReadonlyMap<string, number> | undefined
  /** The key and the value of a map's entry. */
  readonly entry: readonly FieldPlan[]
  #message: MessagePlan | undefined
  private readonly reading: Reading

  constructor(reading: Reading, layout: FieldLayout) {
    const { desc, kind, message } = layout
    this.reading = reading
    this.layout = layout
    const hasFields = message && (message.typeName === ANY || !hasCustomJsonRepresentation(message))
    const extensionRank = hasFields ? LAST_RANK : EXTENSION_RANK
    this.rank = desc.kind === 'field' ? desc.number : extensionRank
    this.isImplicit = desc.presence === Presence.IMPLICIT && !desc.oneof && !message
    this.isPacked = desc.fieldKind === 'list' && desc.packed
    const typeName = (message ?? layout.enum)?.typeName
    this.acceptsNull =
      typeName === 'google.protobuf.Value' || typeName === 'google.protobuf.NullValue'
    this.symbols =
      layout.enum && new Map(layout.enum.values.map(({ name, number }) => [name, number]))
    this.entry =
      kind === 'map' ? entryTable(desc).fields.map((each) => new FieldPlan(reading, each)) : []
  }

  /** Created on first use, because types can be recursive. */
  get message(): MessagePlan {
    this.#message ??= messagePlan(this.reading, this.layout.message!)
    return this.#message
  }
}

/** A name by which JSON can refer to a field. */
export interface FieldName {
  /** The position among the names of its message. */
  readonly index: number
  readonly json: Buffer
  readonly field: FieldPlan
}

export class MessagePlan {
  readonly desc: DescMessage
  readonly isWellKnown: boolean
  /** In the order of their numbers. */
  readonly required: readonly DescField[]
  readonly #names: FieldName[] = []
  readonly #byName = new Map<string, FieldName>()

  constructor(reading: Reading, desc: DescMessage) {
    this.desc = desc
    this.isWellKnown = hasCustomJsonRepresentation(desc)
    this.required = desc.fields
      .filter(({ presence }) => presence === Presence.LEGACY_REQUIRED)
      .sort((a, b) => a.number - b.number)
    const fields = new Map<string, FieldPlan>()
    for (const layout of messageTable(reading, desc).fields) {
      const field = new FieldPlan(reading, layout)
      if (layout.desc.kind === 'extension') fields.set(`[${layout.desc.typeName}]`, field)
      else fields.set(layout.desc.name, field).set(layout.desc.jsonName, field)
    }
    for (const [name, field] of fields) {
      const entry = { index: this.#names.length, json: Buffer.from(JSON.stringify(name)), field }
      this.#names.push(entry)
      this.#byName.set(name, entry)
    }
  }

  /** @param likely the index of the first name to test */
  find(json: JsonIndex, key: number, likely: number): FieldName | undefined {
    const end = Math.min(this.#names.length, likely + MAX_COMPARED_NAMES)
    for (let index = likely; index < end; index++)
      if (json.equals(key, this.#names[index]!.json)) return this.#names[index]
    return this.#byName.get(json.stringOf(key))
  }
}

export const messagePlan = compiledOnce((reading, desc) => new MessagePlan(reading, desc))
