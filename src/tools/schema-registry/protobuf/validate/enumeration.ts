import type { DescEnum } from '@bufbuild/protobuf'
import type { EnumDescriptorProto, EnumValueDescriptorProto } from '@bufbuild/protobuf/wkt'
import { checkRanges, rangeOf } from './numbers.ts'

/** @throws SyntaxError if protoc would reject the enum */
export function checkEnum({ proto, open, typeName }: DescEnum): void {
  const fail = (message: string): SyntaxError => new SyntaxError(`enum ${typeName}: ${message}`)
  const [first] = proto.value
  if (first === undefined) throw fail('it has no values')
  if (open && first.number !== 0) throw fail(`its first value, ${first.name}, must be 0`)
  const reserved = proto.reservedRange
    .map(({ start, end }) => ({ start, last: end }))
    .sort((a, b) => a.start - b.start)
  checkRanges(reserved, `enum ${typeName}`)
  const reservedNames = new Set(proto.reservedName)
  if (reservedNames.size < proto.reservedName.length) throw fail('a name is reserved twice')
  const names = new Map<number, string>()
  let hasAlias = false
  for (const { name, number } of proto.value) {
    if (reservedNames.has(name)) throw fail(`the name ${name} is reserved`)
    if (rangeOf(reserved, number)) throw fail(`${name} has the reserved number ${number}`)
    const other = names.get(number)
    if (other !== undefined && !proto.options?.allowAlias) {
      throw fail(`${other} and ${name} have the same number, ${number}, without allow_alias`)
    }
    hasAlias ||= other !== undefined
    names.set(number, name)
  }
  checkWords(proto)
  if (proto.options?.allowAlias && !hasAlias) throw fail('it has allow_alias, but no aliases')
}

/** Rejects value names that collide in languages that strip the enum name prefix and change the case. */
function checkWords({ name, value }: EnumDescriptorProto): void {
  const prefix = name.replaceAll('_', '').toLowerCase()
  const words = new Map<string, EnumValueDescriptorProto>()
  for (const one of value) {
    const word = inTitleCase(withoutPrefix(one.name, prefix))
    const other = words.get(word)
    if (other && other.number !== one.number) {
      throw new SyntaxError(`enum ${name}: ${other.name} and ${one.name} differ only in case`)
    }
    words.set(word, other ?? one)
  }
}

/** Strips the prefix `foobar` from `FOO_BAR_BAZ`, leaving `BAZ`. `FOO_BAR` is returned unchanged. */
function withoutPrefix(name: string, prefix: string): string {
  let at = 0
  for (const letter of prefix) {
    while (name[at] === '_') at++
    if (name[at++]?.toLowerCase() !== letter) return name
  }
  while (name[at] === '_') at++
  return name.slice(at) || name
}

const inTitleCase = (name: string): string =>
  name
    .split('_')
    .map((part) => part.charAt(0).toUpperCase() + part.slice(1).toLowerCase())
    .join('')
