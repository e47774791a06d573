import { toReadable } from './logical-values.js'
import { type PlainValue, plainDouble, plainInteger } from './plain.js'
import type { ArraySchema, MapSchema, RecordSchema, Schema } from './schema.js'

const MAX_VALUES = 100_000
/** Maximum nesting of records, arrays and maps. */
const MAX_DEPTH = 500

/**
 * Decodes one value.
 *
 * @throws Error if the bytes are not exactly one value of the schema, or exceed a limit
 */
export function decodeValue(schema: Schema, bytes: Uint8Array): PlainValue {
  const decoder = new Decoder(bytes)
  const value = decoder.value(schema)
  decoder.end()
  return value
}

class Decoder {
  readonly #bytes: Buffer
  #at = 0
  #values = 0
  #depth = 0

  constructor({ buffer, byteOffset, byteLength }: Uint8Array) {
    this.#bytes = Buffer.from(buffer, byteOffset, byteLength)
  }

  value(schema: Schema): PlainValue {
    if (++this.#values > MAX_VALUES) throw new Error(`there are more than ${MAX_VALUES} values`)
    switch (schema.type) {
      case 'null':
        return null
      case 'boolean':
        return this.#take(1).readUInt8() !== 0
      case 'int':
      case 'long':
        return plainInteger(this.#long())
      case 'float':
        return plainDouble(this.#take(4).readFloatLE())
      case 'double':
        return plainDouble(this.#take(8).readDoubleLE())
      case 'bytes':
      case 'fixed': {
        const bytes = this.#take(schema.type === 'fixed' ? schema.size : this.#length())
        return toReadable(schema, bytes) ?? bytes.toString('latin1')
      }
      case 'string':
        return this.#take(this.#length()).toString('utf8')
      case 'enum':
        return this.#oneOf(schema.symbols)
      case 'union':
        return this.value(this.#oneOf(schema.branches))
      case 'later':
        throw new TypeError(`${schema.fullName} is not resolved yet`)
      default:
        return this.#parts(schema)
    }
  }

  end(): void {
    const left = this.#bytes.length - this.#at
    if (left > 0) throw new Error(`${left} trailing bytes after the value`)
  }

  #parts(schema: RecordSchema | ArraySchema | MapSchema): PlainValue {
    if (++this.#depth > MAX_DEPTH)
      throw new Error(`the value is nested more than ${MAX_DEPTH} levels deep`)
    const parts = this.#partsOf(schema)
    this.#depth--
    return parts
  }

  #partsOf(schema: RecordSchema | ArraySchema | MapSchema): PlainValue {
    if (schema.type === 'array') return this.#blocks(() => this.value(schema.items))
    const entries =
      schema.type === 'record'
        ? schema.fields.map(({ name, type }): [string, PlainValue] => [name, this.value(type)])
        : this.#blocks((): [string, PlainValue] => {
            const key = this.#take(this.#length()).toString('utf8')
            return [key, this.value(schema.values)]
          })
    return Object.fromEntries(entries)
  }

  /**
   * Reads blocks of items. Each starts with a count; a negative count is followed by the size in
   * bytes.
   */
  #blocks<Item>(read: () => Item): Item[] {
    const items: Item[] = []
    for (let count = this.#long(); count !== 0n; count = this.#long()) {
      if (count < 0n) this.#long()
      for (let left = count < 0n ? -count : count; left > 0n; left--) items.push(read())
    }
    return items
  }

  #oneOf<Item>(items: readonly Item[]): Item {
    const index = this.#long()
    const item = items[Number(index)]
    if (item !== undefined) return item
    throw new Error(`invalid enum or union index ${index} at byte ${this.#at}`)
  }

  #length(): number {
    const count = this.#long()
    if (count >= 0n && count <= this.#bytes.length) return Number(count)
    throw new Error(`invalid length ${count} at byte ${this.#at}`)
  }

  #long(): bigint {
    let value = 0n
    for (let shift = 0n; shift < 70n; shift += 7n) {
      const byte = this.#take(1).readUInt8()
      value |= BigInt(byte & 0x7f) << shift
      if (byte < 0x80) return BigInt.asIntN(64, (value >> 1n) ^ -(value & 1n))
    }
    throw new Error(`unterminated varint at byte ${this.#at}`)
  }

  #take(length: number): Buffer {
    const end = this.#at + length
    if (end > this.#bytes.length) throw new Error('unexpected end of data')
    const taken = this.#bytes.subarray(this.#at, end)
    this.#at = end
    return taken
  }
}
