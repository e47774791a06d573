import type { Random } from '../../../../src/env/random.ts'
import {
  addField,
  allMessages,
  type Field,
  type Model,
  pick,
  randomType,
  SCALARS,
} from './model.ts'

const KINDS = [
  ['int32', 'int64', 'uint32', 'uint64', 'bool'],
  ['sint32', 'sint64'],
  ['string', 'bytes'],
  ['fixed32', 'sfixed32'],
  ['fixed64', 'sfixed64'],
]

/** Typical schema changes. */
const CHANGES: Record<string, (random: Random, model: Model) => void> = {
  'add a field': (random, model) =>
    addField(random, model, pick(random, allMessages(model.messages))),
  'remove a field': (random, model) => {
    const { fields } = pick(random, allMessages(model.messages))
    fields.splice(random.int(fields.length + 1), 1)
  },
  'rename a field': (random, model) => onField(random, model, (field) => (field.name += 'x')),
  'another type of the same kind': (random, model) =>
    onField(random, model, (field) => {
      const kind = KINDS.find((types) => types.includes(field.type))
      if (kind) field.type = pick(random, kind)
    }),
  'any other type': (random, model) =>
    onField(random, model, (field) => {
      field.type = randomType(random, model)
      if (field.label === 'required' && !SCALARS.includes(field.type)) field.label = 'optional'
    }),
  'another label': (random, model) =>
    onField(random, model, (field) => {
      if (field.oneof) return
      const labels: Field['label'][] = ['optional', 'repeated']
      if (model.syntax === 'proto2' && SCALARS.includes(field.type)) labels.push('required')
      field.label = pick(random, labels)
    }),
  'into a oneof': (random, model) =>
    onField(random, model, (field) => {
      if (field.label === 'repeated' || field.label === 'map') return
      field.label = ''
      field.oneof = `o${random.int(3)}`
    }),
  'out of a oneof': (random, model) =>
    onField(random, model, (field) => {
      if (field.oneof) field.label = 'optional'
      field.oneof = undefined
    }),
  'add a value': (_, { enums }) => {
    for (const { numbers } of enums) numbers.push(numbers.length * 100)
  },
  'remove a value': (_, { enums }) => {
    for (const { numbers } of enums) numbers.splice(1, 1)
  },
  'add a message': (_, { messages }) => {
    messages.push({ name: `New${messages.length}`, fields: [], messages: [] })
  },
  'rename the package': (_, model) => {
    const text = JSON.stringify({ ...model, package: 'other' })
    const old = model.package ? `".${model.package}.` : '".'
    Object.assign(model, JSON.parse(text.replaceAll(old, '".other.')))
  },
}

function onField(random: Random, { messages }: Model, change: (field: Field) => void): void {
  const fields = allMessages(messages).flatMap((message) => message.fields)
  if (fields.length > 0) change(pick(random, fields))
}

/** Returns a copy with one to three changes. */
export function mutate(random: Random, model: Model): Model {
  const copy: Model = structuredClone(model)
  for (let left = 1 + random.int(3); left > 0; left--) {
    CHANGES[pick(random, Object.keys(CHANGES))]!(random, copy)
  }
  return copy
}
