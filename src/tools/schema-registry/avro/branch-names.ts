/** Decides whether the JSON of a union value names its branch, as in `{ "long": 1 }`. */
import { isObject, type Json, type JsonObject, parseJson } from '../../../util/json.ts'
import { type JsonOutput, Literal, QUOTE } from '../decoding/json-output.ts'
import { OBJECT_END } from '../decoding/map-writer.ts'
import { scalarBranchFinder } from './encode.ts'
import { logicalTypeOf } from './logical-values.ts'
import type { JsonForm, Write } from './scalar-decoders.ts'
import type { Schema, UnionSchema } from './schema.ts'
import { acceptsKeys, namedBranch, typeName } from './unions.ts'
import type { ValueReader } from './value-reader.ts'

/** Tests whether the value that has just been written from a position needs the name. */
type NameTest = (input: ValueReader, output: JsonOutput, start: number) => boolean

/** Wraps the writer of a branch, so that it adds the name where that is needed. */
export function branchWriter(
  union: UnionSchema,
  branch: Schema,
  write: Write,
  form: JsonForm,
): Write {
  const needsName = form === 'avro' ? branch.type !== 'null' : nameRule(union, branch)
  if (needsName === false) return write
  const name = new Literal(`{${JSON.stringify(typeName(branch))}:`)
  if (needsName === true) {
    return (input, output) => {
      output.note('branch')
      output.literal(name)
      write(input, output)
      output.byte(OBJECT_END)
    }
  }
  return (input, output) => {
    const start = output.length
    write(input, output)
    if (!needsName(input, output, start)) return
    output.rewrite(start, [name, [start, output.length]], 'branch')
    output.byte(OBJECT_END)
  }
}

/** Tests whether all values of a branch are written without its name. */
export const isNeverNamed = (union: UnionSchema, branch: Schema): boolean =>
  nameRule(union, branch) === false

/** Returns a boolean if the answer is the same for all values of the branch. */
function nameRule(union: UnionSchema, branch: Schema): boolean | NameTest {
  const others = union.branches.filter((each) => each !== branch && each.type !== 'null')
  const scalarBranch = scalarBranchFinder(union)
  const isAmbiguous = (value: Json): boolean => {
    if (!isObject(value)) return others.length > 0 && scalarBranch(value) !== branch
    const namesBranch = namedBranch(union, value) !== undefined
    return namesBranch || others.some((each) => acceptsKeys(each, value))
  }
  const testValue: NameTest = (_, output, start) => isAmbiguous(parseJson(output.text(start)))
  switch (branch.type) {
    case 'null':
    case 'boolean':
    case 'array':
      return false
    case 'record':
      return isAmbiguous(objectWith(branch.fields.map(({ name }) => name)))
    case 'map': {
      const hasRecord = others.some(({ type }) => type === 'record')
      return ({ maps }, output) =>
        (hasRecord || maps.closedSize === 1) && isAmbiguous(objectWith(maps.closedKeys(output)))
    }
  }
  if (isDecimal(branch)) return testValue
  if (others.length === 0 || isFirstForText(union, branch)) return false
  if (others.some(readsNumbers)) return testValue
  return (input, output, start) => output.bytes[start] === QUOTE && testValue(input, output, start)
}

const objectWith = (keys: readonly string[]): JsonObject => new Map(keys.map((key) => [key, null]))

const isDecimal = (schema: Schema): boolean => logicalTypeOf(schema) === 'decimal'

const readsNumbers = (schema: Schema): boolean =>
  ['int', 'long', 'float', 'double'].includes(schema.type) || isDecimal(schema)

/** Tests whether a branch is a plain string, and no earlier one has the same rank for some text. */
function isFirstForText({ branches }: UnionSchema, branch: Schema): boolean {
  if (branch.type !== 'string' || logicalTypeOf(branch) !== undefined) return false
  const earlier = branches.slice(0, branches.indexOf(branch))
  return earlier.every(
    (each) => each.type === 'int' || !(each.type === 'enum' || readsNumbers(each)),
  )
}
