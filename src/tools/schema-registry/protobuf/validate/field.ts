import { type DescExtension, type DescField, isFieldSet, ScalarType } from '@bufbuild/protobuf'
import {
  FeatureSetSchema,
  FieldOptions_JSType as JavaScriptType,
  FeatureSet_FieldPresence as Presence,
} from '@bufbuild/protobuf/wkt'
import { defaultOf } from '../fields.ts'
import { scalarKind } from '../kinds.ts'

const LAST_NUMBER = 536_870_911
/** Field numbers reserved for the Protobuf implementation. */
const RESERVED = [19_000, 19_999] as const

type AnyField = DescField | DescExtension

/** @throws SyntaxError if protoc would reject the field regardless of its context */
export function checkField(field: AnyField, where: string): void {
  const { number } = field
  const reason =
    (number < 1 || number > LAST_NUMBER ? `the number ${number} is out of range` : undefined) ??
    (number >= RESERVED[0] && number <= RESERVED[1]
      ? `the numbers ${RESERVED.join(' to ')} are reserved for Protobuf itself`
      : undefined) ??
    defaultError(field) ??
    enumError(field) ??
    optionError(field) ??
    featureError(field)
  if (reason !== undefined) throw new SyntaxError(`${where}: ${reason}`)
}

const isProto3 = (field: AnyField): boolean =>
  (field.kind === 'extension' ? field.file : field.parent.file).proto.syntax === 'proto3'

function defaultError(field: AnyField): string | undefined {
  const value = defaultOf(field.proto)
  if (value === undefined) return undefined
  if (field.fieldKind !== 'scalar' && field.fieldKind !== 'enum')
    return 'this kind of field cannot have a default'
  if (isProto3(field)) return 'defaults are not allowed in proto3'
  if (field.presence === Presence.IMPLICIT) return 'a field with a default needs explicit presence'
  const isUnknown = field.enum && !field.enum.values.some(({ name }) => name === value)
  return isUnknown ? `the default ${value} is not a value of ${field.enum?.typeName}` : undefined
}

function enumError(field: AnyField): string | undefined {
  if (!field.enum || field.enum.open) return undefined
  const { typeName, proto } = field.enum
  if (isProto3(field)) return `proto3 cannot use the proto2 enum ${typeName}`
  if (field.presence === Presence.IMPLICIT && field.fieldKind === 'enum') {
    return `a field with a closed enum, ${typeName}, needs explicit presence`
  }
  const isWrongValue = field.fieldKind === 'map' && proto.value[0]?.number !== 0
  return isWrongValue ? `the map value enum ${typeName} must start with 0` : undefined
}

const LONG = [ScalarType.INT64, ScalarType.UINT64, ScalarType.SINT64, ScalarType.FIXED64]

function optionError(field: AnyField): string | undefined {
  const { options } = field.proto
  if (!options) return undefined
  if (options.packed && !isPackable(field)) return 'only repeated numeric fields can be packed'
  if ((options.lazy || options.unverifiedLazy) && !(field.message && field.fieldKind !== 'map')) {
    return 'only messages can be lazy'
  }
  const isLong = [...LONG, ScalarType.SFIXED64].includes(field.scalar!)
  const hasType = options.jstype !== JavaScriptType.JS_NORMAL
  return hasType && !isLong ? 'jstype applies only to 64-bit integers' : undefined
}

/** Checks that the features of a field suit its type. */
function featureError(field: AnyField): string | undefined {
  const features = field.proto.options?.features
  if (!features) return undefined
  const has = (name: keyof typeof FeatureSetSchema.field): boolean =>
    isFieldSet(features, FeatureSetSchema.field[name])
  const isRepeated = field.fieldKind === 'list' || field.fieldKind === 'map'
  if (has('fieldPresence')) {
    if (isRepeated || field.oneof || field.kind === 'extension')
      return 'field_presence cannot be set on this field'
    if (field.message && features.fieldPresence === Presence.IMPLICIT) {
      return 'message fields cannot have implicit presence'
    }
  }
  if (has('repeatedFieldEncoding') && !isPackable(field))
    return 'repeated_field_encoding cannot be set on this field'
  if (has('messageEncoding') && (!field.message || field.fieldKind === 'map')) {
    return 'only messages have a message encoding'
  }
  const isText = field.scalar === ScalarType.STRING || isMapOfText(field)
  return has('utf8Validation') && !isText ? 'only strings can be validated as UTF-8' : undefined
}

const isMapOfText = (field: AnyField): boolean =>
  field.fieldKind === 'map' && field.mapKey === ScalarType.STRING

const isPackable = (field: AnyField): boolean =>
  field.fieldKind === 'list' && !['text', undefined].includes(scalarKind(field as DescField))
