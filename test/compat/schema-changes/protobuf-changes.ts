// Random Protobuf schemas with the usual edits, and with those that only change a meaning.
import type { Random } from '../../../src/env/random.ts'
import { mutate } from '../../support/schema-registry/protobuf/changes.ts'
import {
  allMessages,
  type Field,
  type Model,
  pick,
  randomModel,
  SCALARS,
  textOf,
} from '../../support/schema-registry/protobuf/model.ts'

type Edit = (random: Random, old: Model, edited: Model) => void

const NUMBERS = SCALARS.filter((type) => /\d/.test(type))

const swapNumbers: Edit = (random, _, edited) => {
  const [first, second] = pick(random, allMessages(edited.messages)).fields
  // The number of a map also selects the type of its key.
  if (first && second) [first.number, second.number] = [second.number, first.number]
}

const addDefault: Edit = (random, _, edited) => {
  const fields = allMessages(edited.messages).flatMap((message) => message.fields)
  const fitting = fields.filter(
    ({ label, type }) => NUMBERS.includes(type) && label !== 'repeated' && label !== 'map',
  )
  if (edited.syntax === 'proto2' && fitting.length > 0)
    pick(random, fitting).options = [`default = ${random.int(2)}`]
}

const changeExtension: Edit = (random, old, edited) => {
  if (old.syntax !== 'proto2') return
  for (const { messages } of [old, edited]) {
    const field = `optional ${pick(random, ['int32', 'int64', 'string'])} more = 100;`
    messages[0]!.others = ['extensions 100 to 199;', `extend M0 { ${field} }`]
  }
}

const reorderEnums: Edit = (_, __, { syntax, enums, messages }) => {
  const fields = allMessages(messages).flatMap((message) => message.fields)
  // The enum of a map must start with zero.
  if (fields.some(({ label, type }) => label === 'map' && /E\d$/.test(type))) return
  if (syntax === 'proto2') for (const { numbers } of enums) numbers.reverse()
}

export function protobufPair(random: Random): [old: string, edited: string] {
  const old = randomModel(random)
  // An enum with only zero never reaches the wire, so no record would show a change of its field.
  for (const { numbers } of old.enums) numbers.push(71, 72, 73)
  // Other files can import an enum, which this message stands for.
  const fields = old.enums.map(
    ({ name }, index): Field => ({
      name: `e${index}`,
      number: index + 1,
      label: 'optional',
      type: name,
    }),
  )
  const kind = random.int(10)
  if (kind === 0) old.messages.push({ name: 'Importer', fields, messages: [] })
  if (kind === 0) return [textOf(old), textOf(old).replace(/_V10 = 10;/, '_V10 = 11;')]
  const edit = [swapNumbers, addDefault, changeExtension, reorderEnums][kind - 1]
  const edited = edit ? structuredClone(old) : mutate(random, old)
  edit?.(random, old, edited)
  return [textOf(old), textOf(edited)]
}
