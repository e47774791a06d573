import type { Random } from '../../../../src/env/random.ts'

/** A mutable schema that can be printed as text. */
export interface Model {
  syntax: 'proto2' | 'proto3'
  package: string
  messages: Message[]
  enums: Enum[]
}
export interface Message {
  name: string
  fields: Field[]
  messages: Message[]
  /** Statements that are printed verbatim. */
  others?: string[]
}
export interface Enum {
  name: string
  numbers: number[]
}
export interface Field {
  name: string
  number: number
  label: '' | 'optional' | 'repeated' | 'required' | 'map'
  type: string
  oneof?: string | undefined
  /** The options in brackets after the number. */
  options?: string[]
}

export const SCALARS = [
  ...['int32', 'int64', 'uint32', 'uint64', 'bool', 'sint32', 'sint64', 'string', 'bytes'],
  ...['fixed32', 'sfixed32', 'fixed64', 'sfixed64', 'float', 'double'],
]
const KEYS = SCALARS.filter((type) => !['bytes', 'float', 'double'].includes(type))

export const pick = <T>(random: Random, items: readonly T[]): T => items[random.int(items.length)]!

const times = <T>(count: number, make: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, index) => make(index))

export function randomModel(random: Random): Model {
  const model: Model = {
    syntax: pick(random, ['proto2', 'proto3', 'proto3']),
    package: pick(random, ['', 'a', 'a.b']),
    messages: times(1 + random.int(3), (index) => randomMessage(random, `M${index}`, 2)),
    enums: times(random.int(3), (index) => ({
      name: `E${index}`,
      numbers: [0, ...times(random.int(3), (at) => (at + 1) * 10)],
    })),
  }
  for (const message of allMessages(model.messages)) {
    const count = random.int(7)
    for (let at = 0; at < count; at++) addField(random, model, message)
  }
  return model
}

function randomMessage(random: Random, name: string, depth: number): Message {
  const count = depth === 0 ? 0 : random.int(3)
  const inner = times(count, (index) => randomMessage(random, `${name}N${index}`, depth - 1))
  return { name, fields: [], messages: inner }
}

export const allMessages = (messages: readonly Message[]): Message[] =>
  messages.flatMap((message) => [message, ...allMessages(message.messages)])

/** Returns a type that any message of the model can use. Names are unique, so the last part identifies it. */
export function randomType(random: Random, model: Model): string {
  if (random.int(3) > 0) return pick(random, SCALARS)
  const names = [...pathsOf(model.messages, ''), ...model.enums.map(({ name }) => name)]
  return `.${model.package ? `${model.package}.` : ''}${pick(random, names)}`
}

const pathsOf = (messages: readonly Message[], scope: string): string[] =>
  messages.flatMap(({ name, messages }) => [scope + name, ...pathsOf(messages, `${scope}${name}.`)])

export function addField(random: Random, model: Model, message: Message): void {
  const numbers = new Set(message.fields.map(({ number }) => number))
  let number = 1 + random.int(12)
  while (numbers.has(number)) number++
  const type = randomType(random, model)
  const labels = ['optional', 'optional', 'repeated', 'map'] as Field['label'][]
  if (model.syntax === 'proto3') labels.push('', '')
  else if (SCALARS.includes(type)) labels.push('required')
  const field: Field = {
    name: `f${number}_${random.int(1000)}`,
    number,
    label: pick(random, labels),
    type,
  }
  if (field.label !== 'map' && field.label !== 'repeated' && random.int(4) === 0) {
    field.label = ''
    field.oneof = `o${random.int(2)}`
  }
  message.fields.push(field)
}

export function textOf(model: Model): string {
  const { syntax, messages, enums } = model
  return [
    `syntax = "${syntax}";`,
    model.package && `package ${model.package};`,
    ...messages.map((message) => messageText(message, '')),
    ...enums.map(({ name, numbers }) => {
      const values = numbers.map((number) => `  ${name}_V${number} = ${number};\n`)
      return `enum ${name} {\n${values.join('')}}`
    }),
  ].join('\n')
}

function messageText({ name, fields, messages, others = [] }: Message, indent: string): string {
  const inner = `${indent}  `
  const oneofs = new Set(fields.map(({ oneof }) => oneof).filter(Boolean))
  const lines = [
    ...others.map((line) => inner + line),
    ...messages.map((message) => messageText(message, inner)),
    ...fields.filter(({ oneof }) => !oneof).map((field) => inner + fieldText(field)),
    ...[...oneofs].map((oneof) => {
      const members = fields.filter((field) => field.oneof === oneof)
      return `${inner}oneof ${oneof} { ${members.map(fieldText).join(' ')} }`
    }),
  ]
  return `${indent}message ${name} {\n${lines.join('\n')}\n${indent}}`
}

/** A map's key type is derived from the field number, so that it stays when the value type changes. */
function fieldText({ name, number, label, type, options = [] }: Field): string {
  const typed = label === 'map' ? `map<${KEYS[number % KEYS.length]}, ${type}>` : `${label} ${type}`
  const behind = options.length > 0 ? ` [${options.join(', ')}]` : ''
  return `${typed.trim()} ${name} = ${number}${behind};`
}

const DEFAULTS: Record<string, string[]> = {
  string: ['""', '"a\\"\\n" "b"', "'\\303\\251'"],
  bytes: ['"\\001\\xff"', '"\\\\"'],
  bool: ['true', 'false'],
  float: ['1.5', '-inf', '0.1', '1e10', '.3', '16777217'],
  double: ['nan', '0.1', '1e300', '123456789012345680000', '-0.000012', '5'],
}

/** Adds elements that do not affect compatibility: options, defaults and reserved numbers. */
export function decorate(random: Random, { syntax, messages }: Model): void {
  for (const message of allMessages(messages)) {
    message.others = []
    if (random.int(3) === 0)
      message.others.push('reserved 1000 to 1999, 5000;', 'reserved "x", "y";')
    if (random.int(3) === 0) message.others.push('option deprecated = true;')
    if (random.int(3) === 0 && syntax === 'proto2') {
      message.others.push(
        'extensions 2000 to 2999, 6000 to max;',
        'optional group G = 999 { repeated int32 g = 1; }',
      )
    }
    for (const field of message.fields) {
      field.options = []
      if (random.int(4) === 0) field.options.push('deprecated = true')
      if (random.int(4) === 0) field.options.push(`json_name = "json${field.number}"`)
      const canHaveDefault =
        syntax === 'proto2' && ['', 'optional', 'required'].includes(field.label)
      if (canHaveDefault && SCALARS.includes(field.type) && random.int(2) === 0) {
        field.options.push(
          `default = ${pick(random, DEFAULTS[field.type] ?? ['0', '077', '0x1F'])}`,
        )
      }
    }
  }
}
