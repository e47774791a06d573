import { type DescMessage, type Registry, ScalarType } from '@bufbuild/protobuf'
import { base64Decode, WireType } from '@bufbuild/protobuf/wire'
import { excerpt, listed } from '../../../util/format.ts'
import { type JsonIndex, NO_NODE, ROOT } from '../../../util/json-index.ts'
import { type FieldPlan, LAST_RANK, type MessagePlan, messagePlan } from './encoding-plan.ts'
import {
  bytesAt,
  encodeWellKnown,
  invalid,
  unknownFieldsAt,
  valueAt,
  wellKnownAt,
} from './from-json.ts'
import { ANY, packedType, UNKNOWN_FIELDS } from './json-mapping.ts'
import { describeValue, mapKeyOf, type Scalar, writeScalar } from './scalar-encoding.ts'
import { MAX_DEPTH } from './wire-reader.ts'
import { WireWriter } from './wire-writer.ts'

const MAX_SHOWN = 100
const MAX_SYMBOLS = 50
const TYPE_KEY = '@type'
const PACKED_FORM = '{"type_url":"…","value":"BASE64"}'
/** The numbers of the fields of an `Any`. */
const ANY_URL = 1
const ANY_VALUE = 2

/** A member of a message's object. The one with the unknown fields has no field. */
interface Member {
  readonly field: FieldPlan | undefined
  readonly node: number
  readonly rank: number
}

const cannotDecode = (subject: object, problem: string): Error =>
  new Error(`cannot decode ${subject} from JSON: ${problem}`)

/**
 * Serializes the JSON form of messages, with the fields in the order of their numbers. In the private methods, `depth` is
 * the number of enclosing messages, and `isTyped` is whether the object also has the `@type` of an `Any`.
 */
export class MessageEncoder {
  readonly #output = new WireWriter()
  readonly #plan: MessagePlan
  #json!: JsonIndex
  private readonly registry: Registry

  constructor(registry: Registry, desc: DescMessage) {
    this.registry = registry
    this.#plan = messagePlan({ registry }, desc)
  }

  /**
   * @returns the output, which the next call overwrites
   * @throws Error that names the field, if the value does not match the message
   */
  encode(json: JsonIndex): WireWriter {
    this.#json = json
    this.#output.length = 0
    this.#message(this.#plan, ROOT, 0, false)
    return this.#output
  }

  #message(plan: MessagePlan, node: number, depth: number, isTyped: boolean): void {
    if (depth >= MAX_DEPTH)
      throw cannotDecode(plan.desc, `maximum recursion depth of ${MAX_DEPTH} reached`)
    if (plan.isWellKnown) {
      this.#wellKnown(plan.desc, node, depth, isTyped)
      return
    }
    if (this.#json.kindOf(node) !== 'object') throw cannotDecode(plan.desc, this.#describe(node))
    const members = this.#members(plan, node, isTyped)
    for (const { field, node: value } of members) {
      if (field === undefined) this.#output.append(unknownFieldsAt(this.#json, value))
      else if (!this.#isAbsent(field, value)) this.#field(field, value, depth + 1)
    }
    for (const required of plan.required) {
      const member = members.find(({ rank }) => rank === required.number)
      if (member === undefined || this.#isAbsent(member.field!, member.node))
        throw new Error(`cannot encode ${required} to binary: required field not set`)
    }
  }

  #isAbsent({ acceptsNull, layout }: FieldPlan, node: number): boolean {
    return this.#json.kindOf(node) === 'null' && !(acceptsNull && layout.kind === 'single')
  }

  /** Returns the members in the order of the output. */
  #members(plan: MessagePlan, object: number, isTyped: boolean): Member[] {
    const json = this.#json
    const members: Member[] = []
    const end = json.nextOf(object)
    let likely = 0
    let lastRank = 0
    let isAscending = true
    let oneofCount = 0
    for (let key = json.firstChildOf(object); key < end; key = json.nextOf(json.nextOf(key))) {
      const name = plan.find(json, key, likely)
      const node = json.nextOf(key)
      if (name === undefined) {
        const text = json.stringOf(key)
        if (text === UNKNOWN_FIELDS) members.push({ field: undefined, node, rank: LAST_RANK })
        else if (!isTyped || text !== TYPE_KEY) throw this.#unknownKey(plan.desc, text, object)
        isAscending = false
        continue
      }
      const { field } = name
      members.push({ field, node, rank: field.rank })
      if (field.layout.oneof !== undefined) oneofCount++
      isAscending &&= field.rank > lastRank
      lastRank = field.rank
      likely = name.index + 1
    }
    if (!isAscending || oneofCount > 1) this.#checkSetOnce(members)
    return isAscending ? members : members.sort((a, b) => a.rank - b.rank)
  }

  #unknownKey(desc: DescMessage, key: string, object: number): Error {
    if (!key.startsWith('[')) return cannotDecode(desc, `key "${key}" is unknown`)
    return invalid(`${desc.typeName} has no extension ${key}`, this.#json, object)
  }

  /** Rejects a field that appears with both of its names, and two fields of a oneof. */
  #checkSetOnce(members: readonly Member[]): void {
    const seen = new Map<object, string>()
    for (const { field, node } of members) {
      if (field === undefined) continue
      const { desc, scalar } = field.layout
      if (seen.has(desc)) throw cannotDecode(desc, 'set multiple times')
      seen.set(desc, desc.name)
      if (desc.oneof === undefined || (scalar !== undefined && this.#isAbsent(field, node)))
        continue
      const other = seen.get(desc.oneof)
      if (other !== undefined)
        throw cannotDecode(desc.oneof, `oneof set multiple times by ${other} and ${desc.name}`)
      seen.set(desc.oneof, desc.name)
    }
  }

  #field(field: FieldPlan, node: number, depth: number): void {
    const { kind, desc, number, wireType } = field.layout
    const output = this.#output
    if (kind === 'list') this.#list(field, node, depth)
    else if (kind === 'map') this.#map(field, node, depth)
    else {
      const tagStart = output.length
      output.tag(number, wireType)
      const valueStart = output.length
      const problem = this.#value(field, node, depth, node)
      if (problem !== undefined) throw cannotDecode(desc, problem)
      if (field.isImplicit && output.isZeroFrom(valueStart)) output.length = tagStart
    }
  }

  #list(field: FieldPlan, node: number, depth: number): void {
    const json = this.#json
    const output = this.#output
    const { desc, number, wireType } = field.layout
    if (json.kindOf(node) !== 'array')
      throw cannotDecode(desc, `expected Array, got ${this.#describe(node)}`)
    const size = json.sizeOf(node)
    if (size === 0) return
    if (field.isPacked) output.tag(number, WireType.LengthDelimited)
    const start = field.isPacked ? output.startSized() : output.length
    let item = json.firstChildOf(node)
    for (let position = 1; position <= size; position++) {
      if (json.kindOf(item) === 'null' && !field.acceptsNull)
        throw cannotDecode(desc, 'list item must not be null')
      if (!field.isPacked) output.tag(number, wireType)
      const problem = this.#value(field, item, depth, node)
      if (problem !== undefined) throw cannotDecode(desc, `list item #${position}: ${problem}`)
      item = json.nextOf(item)
    }
    if (field.isPacked) output.endSized(start)
  }

  #map({ layout, entry }: FieldPlan, node: number, depth: number): void {
    const json = this.#json
    const output = this.#output
    const { desc, number, wireType } = layout
    const [keys, values] = entry as [FieldPlan, FieldPlan]
    if (json.kindOf(node) !== 'object')
      throw cannotDecode(desc, `expected object, got ${this.#describe(node)}`)
    // As in any object, keys that are indexes come first, in ascending order.
    const entries: Record<string, [Scalar, number]> = Object.create(null)
    for (const [name, item] of json.membersOf(node)) {
      const key = mapKeyOf(name, keys.layout.scalar!)
      if (String(key) in entries) throw cannotDecode(desc, `duplicate map key "${name}"`)
      entries[String(key)] = [key, item]
    }
    for (const [key, item] of Object.values(entries)) {
      if (json.kindOf(item) === 'null' && !values.acceptsNull)
        throw cannotDecode(desc, 'map value must not be null')
      output.tag(number, wireType)
      const start = output.startSized()
      output.tag(keys.layout.number, keys.layout.wireType)
      const keyProblem = writeScalar(output, keys.layout, key)
      if (keyProblem !== undefined) throw cannotDecode(desc, `invalid map key: ${keyProblem}`)
      output.tag(values.layout.number, values.layout.wireType)
      const problem = this.#value(values, item, depth, node)
      if (problem !== undefined)
        throw cannotDecode(desc, `map entry ${describeValue(key)}: ${problem}`)
      output.endSized(start)
    }
  }

  /**
   * Writes a value after its tag.
   *
   * @param fieldNode the value, or its list or map
   * @returns the reason why a scalar does not match its type, if it does not
   */
  #value(field: FieldPlan, node: number, depth: number, fieldNode: number): string | undefined {
    const json = this.#json
    const output = this.#output
    const { layout } = field
    if (layout.enum !== undefined)
      return writeScalar(output, layout, this.#enumNumber(field, node, fieldNode))
    if (
      layout.scalar === ScalarType.STRING &&
      json.kindOf(node) === 'string' &&
      !json.hasEscapes(node)
    ) {
      const start = json.startOf(node) + 1
      const end = json.endOf(node) - 1
      output.varint(end - start)
      output.appendRange(json.bytes, start, end)
    } else if (layout.scalar !== undefined) {
      return writeScalar(output, layout, this.#scalar(field, node))
    } else if (layout.wireType === WireType.StartGroup) {
      this.#message(field.message, node, depth, false)
      output.tag(layout.number, WireType.EndGroup)
    } else {
      const start = output.startSized()
      this.#message(field.message, node, depth, false)
      output.endSized(start)
    }
    return undefined
  }

  #scalar({ layout }: FieldPlan, node: number): Scalar {
    const value = valueAt(this.#json, node, layout.scalar!)
    if (layout.scalar !== ScalarType.BYTES || typeof value !== 'string') return value
    try {
      return base64Decode(value)
    } catch (error) {
      throw cannotDecode(layout.desc, (error as Error).message)
    }
  }

  #enumNumber({ layout, symbols }: FieldPlan, node: number, fieldNode: number): number {
    const desc = layout.enum!
    const value = valueAt(this.#json, node, ScalarType.INT32)
    if (typeof value === 'number') return value
    if (value === null) return desc.values[0]!.number
    if (typeof value !== 'string') throw cannotDecode(desc, describeValue(value))
    const number = symbols!.get(value)
    if (number !== undefined) return number
    const shown = excerpt(JSON.stringify(value), MAX_SHOWN)
    const path = this.#json.pathOf(fieldNode)
    throw new Error(
      `${shown} does not match the type ${desc.typeName} (at ${path}): the enum's symbols are ${listed([...symbols!.keys()], MAX_SYMBOLS)}`,
    )
  }

  #wellKnown(desc: DescMessage, node: number, depth: number, isTyped: boolean): void {
    const json = this.#json
    if (desc.typeName !== ANY || json.kindOf(node) !== 'object') {
      const value = wellKnownAt(json, node, desc)
      if (isTyped) Reflect.deleteProperty(value as object, TYPE_KEY)
      this.#output.append(encodeWellKnown(desc, value, depth))
      return
    }
    const members = new Map(json.membersOf(node))
    if (isTyped) members.delete(TYPE_KEY)
    if (members.has(TYPE_KEY)) this.#typedAny(members, node)
    else if (members.size > 0) this.#serializedAny(members, node)
  }

  #typedAny(members: ReadonlyMap<string, number>, node: number): void {
    const json = this.#json
    const url = json.outlineOf(members.get(TYPE_KEY)!)
    if (typeof url !== 'string') throw invalid('@type must be a string', json, node)
    const desc = packedType(this.registry, url)
    if (desc === undefined) {
      const problem = `the schema does not define or import ${url}; write the Any as ${PACKED_FORM}`
      throw invalid(problem, json, node)
    }
    const plan = messagePlan({ registry: this.registry }, desc)
    const isWrapped = plan.isWellKnown && members.has('value') && members.size === 2
    const content = isWrapped ? members.get('value')! : node
    const output = this.#output
    this.#anyField(ANY_URL, Buffer.from(url.includes('/') ? url : `type.googleapis.com/${url}`))
    const tagStart = output.length
    output.tag(ANY_VALUE, WireType.LengthDelimited)
    const start = output.startSized()
    this.#message(plan, content, 0, !isWrapped)
    if (output.length === start) output.length = tagStart
    else output.endSized(start)
  }

  #serializedAny(members: ReadonlyMap<string, number>, node: number): void {
    const json = this.#json
    const urlNode = members.get('typeUrl') ?? members.get('type_url') ?? NO_NODE
    const value = members.get('value')
    const url = urlNode === NO_NODE ? undefined : json.outlineOf(urlNode)
    if (typeof url !== 'string' || members.size > (value === undefined ? 1 : 2))
      throw invalid(`an Any must have "@type" and its fields, or be ${PACKED_FORM}`, json, node)
    this.#anyField(ANY_URL, Buffer.from(url))
    if (value !== undefined && json.kindOf(value) !== 'null')
      this.#anyField(ANY_VALUE, bytesAt(json, value))
  }

  /** Writes a field of an `Any`, unless it is empty. */
  #anyField(number: number, content: Uint8Array): void {
    if (content.length === 0) return
    this.#output.tag(number, WireType.LengthDelimited)
    this.#output.sized(content)
  }

  /** Describes a value of the wrong kind. */
  #describe(node: number): string {
    const json = this.#json
    const kind = json.kindOf(node)
    if (kind === 'array') return `Array(${json.sizeOf(node)})`
    if (kind === 'string') return describeValue(json.stringOf(node))
    return kind === 'object' ? kind : excerpt(json.print(node), MAX_SHOWN)
  }
}
