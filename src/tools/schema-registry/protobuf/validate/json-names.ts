import type { DescMessage } from '@bufbuild/protobuf'
import { type FeatureSet, FeatureSet_JsonFormat as Format } from '@bufbuild/protobuf/wkt'
import { jsonNameOf } from '../names.ts'

/**
 * @throws SyntaxError if two fields have the same JSON name. proto2 allows that unless both names are
 *   explicit
 */
export function checkJsonNames(message: DescMessage): void {
  const isStrict = needsJson(message)
  const defaults = new Map<string, string>()
  const names = new Map<string, { name: string; isChosen: boolean }>()
  for (const { name, jsonName } of message.proto.field) {
    const usual = jsonNameOf(name)
    const isChosen = jsonName !== usual
    const other = names.get(jsonName)
    const clash = other && (isStrict || (isChosen && other.isChosen)) ? other.name : undefined
    const another = clash ?? (isStrict ? defaults.get(usual) : undefined)
    if (another !== undefined) {
      const what = `${another} and ${name} have the same name in JSON`
      throw new SyntaxError(`message ${message.typeName}: ${what}`)
    }
    if (jsonName.includes('\0') || /^\[.*\]$/.test(jsonName)) {
      throw new SyntaxError(`field ${message.typeName}.${name}: invalid json_name`)
    }
    defaults.set(usual, name)
    names.set(jsonName, { name, isChosen })
  }
}

function needsJson({ file, ...message }: DescMessage): boolean {
  if (file.proto.syntax !== 'editions') return file.proto.syntax === 'proto3'
  const formatOf = (options?: { features?: FeatureSet | undefined }) =>
    options?.features?.jsonFormat
  let format = formatOf(message.proto.options)
  for (let { parent } = message; parent && !format; parent = parent.parent) {
    format = formatOf(parent.proto.options)
  }
  return (format || formatOf(file.proto.options)) !== Format.LEGACY_BEST_EFFORT
}
