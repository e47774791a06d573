import type { DescMessage } from '@bufbuild/protobuf'
import { checkField } from './field.ts'
import { checkJsonNames } from './json-names.ts'
import { checkRanges, rangeOf } from './numbers.ts'

/** @throws SyntaxError if protoc would reject the message, ignoring nested definitions */
export function checkMessage(message: DescMessage): void {
  const { proto, typeName, fields, file } = message
  const fail = (text: string): SyntaxError => new SyntaxError(`message ${typeName}: ${text}`)
  const extensions = proto.extensionRange
  const ranges = [...proto.reservedRange, ...extensions]
    .map(({ start, end }) => ({ start, last: end - 1 }))
    .sort((a, b) => a.start - b.start)
  if (ranges[0] && ranges[0].start < 1) throw fail('field numbers must be at least 1')
  checkRanges(ranges, `message ${typeName}`)
  if (extensions.length > 0 && file.proto.syntax === 'proto3') {
    throw fail('extension ranges are not allowed in proto3')
  }
  const reservedNames = new Set(proto.reservedName)
  if (reservedNames.size < proto.reservedName.length) throw fail('a name is reserved twice')
  const names = new Map<number, string>()
  for (const field of fields) {
    const { name, number } = field
    checkField(field, `field ${typeName}.${name}`)
    const other = names.get(number)
    if (other !== undefined) throw fail(`${other} and ${name} have the same number, ${number}`)
    names.set(number, name)
    if (reservedNames.has(name)) throw fail(`the name ${name} is reserved`)
    if (rangeOf(ranges, number)) throw fail(`${name} has the reserved number ${number}`)
  }
  const used = new Set(proto.field.map(({ oneofIndex }) => oneofIndex))
  const empty = proto.oneofDecl.find((_, index) => !used.has(index))
  if (empty) throw fail(`the oneof ${empty.name} has no fields`)
  checkJsonNames(message)
}
