/** Compiles a schema into closures that write a value as JSON, or only check it. */
import { type JsonOutput, Literal } from '../decoding/json-output.ts'
import { ARRAY_END, ARRAY_START, COMMA, OBJECT_END } from '../decoding/map-writer.ts'
import { branchWriter, isNeverNamed } from './branch-names.ts'
import {
  type Decoder,
  type JsonForm,
  scalarDecoder,
  type Write,
  writeString,
} from './scalar-decoders.ts'
import type { RecordSchema, Schema, UnionSchema } from './schema.ts'
import type { ValueReader } from './value-reader.ts'

const EMPTY_RECORD = new Literal('{}')

const DECODERS: Readonly<Record<JsonForm, WeakMap<Schema, Decoder>>> = {
  readable: new WeakMap(),
  row: new WeakMap(),
  avro: new WeakMap(),
}

export function decoderOf(schema: Schema, form: JsonForm = 'readable'): Decoder {
  let decoder = DECODERS[form].get(schema)
  if (decoder === undefined) {
    decoder = compile(schema, form)
    DECODERS[form].set(schema, decoder)
  }
  return decoder
}

/** Replaces the output with the only value of the input. @throws Error if it is malformed or exceeds a limit */
export function writeValue(write: Write, input: ValueReader, output: JsonOutput): void {
  output.truncate(0)
  input.count()
  write(input, output)
  input.requireEnd()
}

function compile(schema: Schema, form: JsonForm): Decoder {
  switch (schema.type) {
    case 'record':
      return recordDecoder(schema, form)
    case 'array':
      return arrayDecoder(decoderOf(schema.items, form))
    case 'map':
      return mapDecoder(decoderOf(schema.values, form))
    case 'union':
      return unionDecoder(schema, form)
    case 'later':
      throw new TypeError(`${schema.fullName} is not resolved yet`)
    default:
      return scalarDecoder(schema, form)
  }
}

interface FieldDecoder extends Decoder {
  /** The JSON between the previous value and this one. */
  readonly key: Literal
  readonly nameLength: number
}

/** Compiles the fields on first use, because records can be recursive, or form a long chain. */
function recordDecoder(schema: RecordSchema, form: JsonForm): Decoder {
  let fields: readonly FieldDecoder[] | undefined
  const compileFields = (): FieldDecoder[] =>
    schema.fields.map(({ name, type }, i) => {
      const { write, skip } = decoderOf(type, form)
      const key = new Literal(`${i === 0 ? '{' : ','}${JSON.stringify(name)}:`)
      return { write, skip, key, nameLength: name.length }
    })
  return {
    write: (input, output) => {
      fields ??= compileFields()
      input.descend()
      for (const field of fields) {
        input.countName(field.nameLength)
        input.count()
        output.literal(field.key)
        field.write(input, output)
      }
      if (fields.length === 0) output.literal(EMPTY_RECORD)
      else output.byte(OBJECT_END)
      input.ascend()
    },
    skip: (input) => {
      fields ??= compileFields()
      input.descend()
      for (const field of fields) {
        input.countSkipped()
        field.skip(input)
      }
      input.ascend()
    },
  }
}

function arrayDecoder({ write, skip }: Decoder): Decoder {
  return {
    write: (input, output) => {
      input.descend()
      output.byte(ARRAY_START)
      const start = output.length
      for (let count = input.blockCount(); count > 0; count = input.blockCount()) {
        for (let i = 0; i < count; i++) {
          if (output.length > start) output.byte(COMMA)
          input.count()
          write(input, output)
        }
      }
      output.byte(ARRAY_END)
      input.ascend()
    },
    skip: blockSkipper(skip, false),
  }
}

function mapDecoder({ write, skip }: Decoder): Decoder {
  return {
    write: (input, output) => {
      const { maps } = input
      input.descend()
      const map = maps.open(output)
      for (let count = input.blockCount(); count > 0; count = input.blockCount()) {
        for (let i = 0; i < count; i++) {
          maps.startKey(output, map)
          writeString(input, output)
          maps.endKey(output)
          input.count()
          write(input, output)
        }
      }
      maps.close(output, map)
      input.ascend()
    },
    skip: blockSkipper(skip, true),
  }
}

function blockSkipper(skipItem: Decoder['skip'], hasKeys: boolean): Decoder['skip'] {
  return (input) => {
    input.descend()
    for (let count = input.blockCount(); count > 0; count = input.blockCount()) {
      const start = input.position
      for (let i = 0; i < count; i++) {
        if (hasKeys) input.skipString()
        input.countSkipped()
        skipItem(input)
        // If one item takes no bytes, none does.
        if (input.position === start) break
      }
    }
    input.ascend()
  }
}

/** Compiles the writer of a branch on first use, because it depends on all other branches. */
function unionDecoder(union: UnionSchema, form: JsonForm): Decoder {
  const { branches } = union
  const decoders = branches.map((branch) => decoderOf(branch, form))
  const writers = branches.map((): Write | undefined => undefined)
  return {
    write: (input, output) => {
      const index = input.index(branches.length)
      writers[index] ??= branchWriter(union, branches[index]!, decoders[index]!.write, form)
      input.count()
      writers[index](input, output)
    },
    skip: (input) => {
      const decoder = input.oneOf(decoders)
      input.countSkipped()
      decoder.skip(input)
    },
  }
}

/** Writes one part of a value, and checks the rest. It writes nothing if a record on the way is null. */
export interface Selection {
  readonly write: Write
  /** The number of names that lead to the part. */
  readonly depth: number
}

/** Follows field names for as long as they select fields of records, which may be nullable. */
export function selectionOf(schema: Schema, names: readonly string[]): Selection {
  const selection = schema.type === 'union' ? inNullable(schema, names) : inRecord(schema, names)
  return selection ?? { write: decoderOf(schema).write, depth: 0 }
}

function inRecord(schema: Schema, [name, ...inner]: readonly string[]): Selection | undefined {
  if (schema.type !== 'record') return undefined
  const wanted = schema.fields.find((field) => field.name === name)
  if (wanted === undefined) return undefined
  const { write, depth } = selectionOf(wanted.type, inner)
  const steps = schema.fields.map(
    (field): Write => (field === wanted ? write : decoderOf(field.type).skip),
  )
  return {
    write: (input, output) => {
      input.descend()
      for (const step of steps) step(input, output)
      input.ascend()
    },
    depth: depth + 1,
  }
}

function inNullable(union: UnionSchema, names: readonly string[]): Selection | undefined {
  const [branch, ...others] = union.branches.filter(({ type }) => type !== 'null')
  if (branch === undefined || others.length > 0 || !isNeverNamed(union, branch)) return undefined
  const selection = inRecord(branch, names)
  if (selection === undefined) return undefined
  return {
    write: (input, output) => {
      if (input.oneOf(union.branches) === branch) selection.write(input, output)
    },
    depth: selection.depth,
  }
}
