/** Converts a Protobuf message to the shape of the JSON that its serializer reads. */
import { type DescEnum, type DescField, type DescMessage, ScalarType } from '@bufbuild/protobuf'
import { isWrapperDesc, FeatureSet_FieldPresence as Presence } from '@bufbuild/protobuf/wkt'
import { type Json, JsonNumber } from '../../../../util/json.ts'
import { findMessage } from '../../../schema-registry/protobuf/encode.ts'
import { load } from '../../../schema-registry/protobuf/load.ts'
import type { GeneratorSchema } from '../model.ts'
import { integerShape } from '../values/numbers.ts'
import {
  BOOLEAN,
  choice,
  computed,
  constant,
  type Field,
  memoized,
  NULL,
  type Shape,
  STRING,
  USUAL_LENGTH,
} from '../values/shape.ts'

interface Context {
  readonly shapes: Map<DescMessage, Shape>
  readonly comments: ReadonlyMap<string, string>
}

const FLOAT: Shape = { kind: 'number', isFloat: true, bounds: 'type' }
const BYTES: Shape = { kind: 'string', format: 'byte' }

const SCALARS: Readonly<Record<ScalarType, Shape>> = {
  [ScalarType.BOOL]: BOOLEAN,
  [ScalarType.STRING]: STRING,
  [ScalarType.BYTES]: BYTES,
  [ScalarType.FLOAT]: FLOAT,
  [ScalarType.DOUBLE]: FLOAT,
  [ScalarType.INT32]: integerShape(32),
  [ScalarType.SINT32]: integerShape(32),
  [ScalarType.SFIXED32]: integerShape(32),
  [ScalarType.UINT32]: integerShape(32, false),
  [ScalarType.FIXED32]: integerShape(32, false),
  [ScalarType.INT64]: integerShape(64),
  [ScalarType.SINT64]: integerShape(64),
  [ScalarType.SFIXED64]: integerShape(64),
  [ScalarType.UINT64]: integerShape(64, false),
  [ScalarType.FIXED64]: integerShape(64, false),
}

/** An amount with two decimal places. */
const CONFLUENT_DECIMAL = computed((sequence) => {
  const digits = Buffer.from([sequence.int(1, 127), sequence.int(0, 255)])
  return new Map<string, Json>([
    ['value', digits.toString('base64')],
    ['scale', new JsonNumber('2')],
  ])
})

/** The types with a special JSON form, or with rules that their fields do not show. */
const WELL_KNOWN = new Map<string, Shape>([
  ['google.protobuf.Timestamp', { kind: 'time', format: (ms) => new Date(ms).toISOString() }],
  ['google.protobuf.Duration', computed((sequence) => `${sequence.int(1, 3600)}s`)],
  ['google.protobuf.Struct', { kind: 'map', keys: STRING, values: STRING, length: USUAL_LENGTH }],
  ['google.protobuf.ListValue', { kind: 'array', items: STRING, length: USUAL_LENGTH }],
  ['google.protobuf.Value', computed(({ faker }) => faker.lorem.word())],
  ['google.protobuf.FieldMask', computed(({ faker }) => faker.lorem.word())],
  ['google.protobuf.Any', computed(() => new Map())],
  ['confluent.type.Decimal', CONFLUENT_DECIMAL],
])

/** @throws SyntaxError if the schema is invalid, or TypeError if it has no such message */
export function protobufShape({ source, message }: GeneratorSchema): Shape {
  const texts = [...source.references, source].map(({ schema }) => schema)
  const context = { shapes: new Map(), comments: fieldComments(texts.join('\n')) }
  return messageShape(findMessage(load(source).file, message), context)
}

/** Returns the comments before and beside each field, by `name=number`. Descriptors do not retain them. */
function fieldComments(text: string): Map<string, string> {
  const comments = new Map<string, string>()
  let before = ''
  for (const line of text.split('\n')) {
    const [, code = '', comment = ''] = /^(.*?)(?:\/\/|\/\*|^\s*\*|$)(.*)/.exec(line.trim())!
    const [, name, number] = /\b(\w+) *= *(\d+)/.exec(code) ?? []
    if (name && (before || comment)) comments.set(`${name}=${number}`, before + comment)
    before = code === '' ? `${before}${comment}` : ''
  }
  return comments
}

function messageShape(message: DescMessage, context: Context): Shape {
  if (isWrapperDesc(message)) return SCALARS[message.fields[0].scalar]
  return (
    WELL_KNOWN.get(message.typeName) ??
    memoized(context.shapes, message, () => {
      const fields = message.fields.map((field) => ({
        name: field.name,
        alias: field.jsonName,
        shape: fieldShape(field, context),
        presence: presenceOf(field),
        oneof: field.oneof?.name,
        doc: context.comments.get(`${field.name}=${field.number}`),
      }))
      return { kind: 'object', name: message.name, fields }
    })
  )
}

function presenceOf(field: DescField): Field['presence'] {
  if (field.presence === Presence.LEGACY_REQUIRED) return 'required'
  return field.proto.proto3Optional ? 'optional' : 'usual'
}

function fieldShape(field: DescField, context: Context): Shape {
  const scalar = field.enum ? enumShape(field.enum) : SCALARS[field.scalar ?? ScalarType.STRING]
  const value = field.message ? messageShape(field.message, context) : scalar
  if (field.fieldKind === 'list') return { kind: 'array', items: value, length: USUAL_LENGTH }
  if (field.fieldKind !== 'map') return value
  return { kind: 'map', keys: SCALARS[field.mapKey], values: value, length: USUAL_LENGTH }
}

/** Skips the zero value if it only stands for a missing one. */
function enumShape({ typeName, values }: DescEnum): Shape {
  if (typeName === 'google.protobuf.NullValue') return NULL
  const real = values.filter(({ name, number }) => number !== 0 || !/UNSPECIFIED$/.test(name))
  return choice((real.length > 0 ? real : values).map(({ name }) => constant(name)))
}
