import { isFieldSet } from '@bufbuild/protobuf'
import {
  Edition,
  type FeatureSet,
  FeatureSetSchema,
  type FileDescriptorProto,
  FieldOptions_OptionTargetType as Kind,
  FeatureSet_EnforceNamingStyle as Style,
} from '@bufbuild/protobuf/wkt'
import { type Definition, definitionsOf } from '../definitions.ts'
import { OPTION_SCHEMAS } from '../option-schemas.ts'

/** The edition that introduced each feature, if later than 2023. */
const SINCE: Readonly<Record<string, Edition>> = {
  enforce_naming_style: Edition.EDITION_2024,
  default_symbol_visibility: Edition.EDITION_2024,
  enforce_proto_limits: Edition.EDITION_2026,
}
/** The edition that removed each option. */
const UNTIL: Readonly<Record<string, Edition>> = {
  packed: Edition.EDITION_2023,
  java_string_check_utf8: Edition.EDITION_2023,
  ctype: Edition.EDITION_2024,
  java_multiple_files: Edition.EDITION_2024,
}

const TITLE = /^[A-Z][A-Za-z0-9]*$/
const LOWER = /^[a-z][a-z0-9]*(_[a-z][a-z0-9]*)*$/
const UPPER = /^[A-Z][A-Z0-9]*(_[A-Z][A-Z0-9]*)*$/
/** The naming styles that edition 2024 enforces. */
const STYLES: Readonly<Partial<Record<Kind, RegExp>>> = {
  // Applies to each part of the package name.
  [Kind.TARGET_TYPE_FILE]: LOWER,
  [Kind.TARGET_TYPE_MESSAGE]: TITLE,
  [Kind.TARGET_TYPE_FIELD]: LOWER,
  [Kind.TARGET_TYPE_ONEOF]: LOWER,
  [Kind.TARGET_TYPE_ENUM]: TITLE,
  [Kind.TARGET_TYPE_ENUM_ENTRY]: UPPER,
  [Kind.TARGET_TYPE_SERVICE]: TITLE,
  [Kind.TARGET_TYPE_METHOD]: TITLE,
}

/** @throws SyntaxError if a file has features or names that its edition does not allow */
export function checkFeatures(file: FileDescriptorProto): void {
  const isNew = file.syntax === 'editions' && file.edition >= Edition.EDITION_2024
  checkDefinition(file, definitionsOf(file), isNew ? Style.STYLE2024 : Style.STYLE_LEGACY)
}

function checkDefinition(
  file: FileDescriptorProto,
  definition: Definition,
  inherited: Style,
): void {
  const { kind, proto, inner } = definition
  const isEdition = file.syntax === 'editions'
  const where = kind === Kind.TARGET_TYPE_FILE ? 'the file' : (proto.name ?? 'an extension range')
  const { options } = proto
  const features = options && (options as { features?: FeatureSet }).features
  if (options && isEdition) checkOptions(options, where, file.edition, proto.$typeName)
  if (features) {
    if (!isEdition) throw new SyntaxError(`${where}: features are allowed only in editions`)
    checkTargets(features, where, kind, file.edition)
  }
  const style = features?.enforceNamingStyle || inherited
  if (style !== Style.STYLE_LEGACY) checkNamingStyle(file, definition)
  for (const each of inner) checkDefinition(file, each, style)
}

function checkNamingStyle(file: FileDescriptorProto, { kind, proto }: Definition): void {
  const names = kind === Kind.TARGET_TYPE_FILE ? file.package.split('.') : [proto.name]
  const wrong = names.find((name) => name && STYLES[kind]?.test(name) === false)
  if (wrong) throw new SyntaxError(`${wrong} violates the naming style of edition 2024`)
}

function checkOptions(
  options: NonNullable<Definition['proto']['options']>,
  where: string,
  edition: Edition,
  definition: string,
): void {
  for (const field of OPTION_SCHEMAS[definition]!.fields) {
    const until = UNTIL[field.name]
    if (until !== undefined && edition >= until && isFieldSet(options, field)) {
      throw new SyntaxError(`${where}: edition ${nameOf(edition)} has no option ${field.name}`)
    }
  }
}

function checkTargets(features: FeatureSet, where: string, kind: Kind, edition: Edition): void {
  for (const field of FeatureSetSchema.fields) {
    if (!isFieldSet(features, field)) continue
    if (edition < (SINCE[field.name] ?? Edition.EDITION_2023)) {
      throw new SyntaxError(`${where}: edition ${nameOf(edition)} has no feature ${field.name}`)
    }
    if (!field.proto.options?.targets.includes(kind)) {
      throw new SyntaxError(
        `${where}: the feature ${field.name} does not apply to this kind of definition`,
      )
    }
    if (features[field.localName as 'fieldPresence'] === 0) {
      throw new SyntaxError(`${where}: the feature ${field.name} has no value`)
    }
  }
}

const nameOf = (edition: Edition): string => Edition[edition].replace('EDITION_', '')
