import type { FileRegistry } from '@bufbuild/protobuf'
import {
  type DescriptorProto,
  Edition,
  type EnumDescriptorProto,
  type FieldDescriptorProto,
  type FileDescriptorProto,
  FieldDescriptorProto_Label as Label,
  type ServiceDescriptorProto,
  SymbolVisibility,
  FieldDescriptorProto_Type as Type,
} from '@bufbuild/protobuf/wkt'
import { defaultOf, oneofOf } from '../fields.ts'
import { inScope, jsonNameOf } from '../names.ts'
import type { Optional } from '../option-schemas.ts'
import { SCALAR_NAMES } from '../scalars.ts'
import { newSourceDetails, type SourceDetails } from '../source-details.ts'
import { block, paragraphs, quoted } from './lines.ts'
import { printedOptions, separated } from './options.ts'

/**
 * Prints a file as Confluent Schema Registry does.
 *
 * @param registry contains the custom options
 * @param wording the source spelling; without it, type names are fully qualified and options are
 *   sorted by number
 */
export const printFile = (
  file: FileDescriptorProto,
  registry: FileRegistry,
  details = newSourceDetails(),
): string => `${new Printer(file, registry, details).file().join('\n')}\n`

class Printer {
  readonly #file: FileDescriptorProto
  readonly #registry: FileRegistry
  readonly #details: SourceDetails
  readonly #isEdition: boolean
  readonly #inline: ReadonlyMap<string, DescriptorProto>
  readonly #inlined: ReadonlySet<DescriptorProto>

  constructor(file: FileDescriptorProto, registry: FileRegistry, details: SourceDetails) {
    this.#file = file
    this.#registry = registry
    this.#details = details
    this.#isEdition = file.syntax === 'editions'
    this.#inline = inlineTypes(file, details.indexedEntries)
    this.#inlined = new Set(this.#inline.values())
  }

  file(): string[] {
    const file = this.#file
    const edition = Edition[file.edition]?.replace('EDITION_', '')
    const syntax = this.#isEdition
      ? `edition = "${edition}";`
      : `syntax = "${file.syntax || 'proto2'}";`
    return paragraphs([
      file.package === '' ? [syntax] : [syntax, `package ${file.package};`],
      importsOf(file),
      this.#optionLines(file),
      this.#types(file.messageType, file.enumType),
      this.#extensions(file.extension),
      file.service.flatMap((service) => this.#service(service)),
    ])
  }

  /** Prints messages and enums, except those that are printed inline in a field. */
  #types(messages: readonly DescriptorProto[], enums: readonly EnumDescriptorProto[]): string[] {
    return [
      ...messages
        .filter((message) => !this.#inlined.has(message))
        .flatMap((message) =>
          block(`${visibilityOf(message)}message ${message.name}`, this.#body(message)),
        ),
      ...enums.flatMap((enumeration) => this.#enum(enumeration)),
    ]
  }

  #body(message: DescriptorProto): string[] {
    const members = Map.groupBy(message.field, oneofOf)
    return paragraphs([
      reservedFields(message, this.#isEdition),
      this.#optionLines(message),
      this.#fields(members.get(undefined)),
      message.oneofDecl.flatMap((oneof, index) => {
        const fields = this.#fields(members.get(index))
        if (fields.length === 0) return []
        return block(`oneof ${oneof.name}`, [...this.#optionLines(oneof), ...fields])
      }),
      message.extensionRange.flatMap((one) =>
        this.#withOptions(`extensions ${range(one.start, one.end - 1)}`, one),
      ),
      this.#types(message.nestedType, message.enumType),
      this.#extensions(message.extension),
    ])
  }

  #fields(fields: readonly FieldDescriptorProto[] = []): string[] {
    return fields.flatMap((field) => {
      const { name, number } = field
      const own = this.#inline.get(field.typeName)
      if (own?.options?.mapEntry) {
        const [key, value] = own.field.map((part) => this.#typeNameOf(part))
        return this.#withOptions(`map<${key}, ${value}> ${name} = ${number}`, field)
      }
      const label = this.#labelOf(field)
      if (!own)
        return this.#withOptions(`${label}${this.#typeNameOf(field)} ${name} = ${number}`, field)
      const head = this.#withOptions(`${label}group ${own.name} = ${number}`, field, '')
      return [...head.slice(0, -1), ...block(head.at(-1)!, this.#body(own))]
    })
  }

  #labelOf(field: FieldDescriptorProto): string {
    const { label, proto3Optional } = field
    if (label === Label.REPEATED) return 'repeated '
    if (label === Label.REQUIRED) return 'required '
    if (proto3Optional) return 'optional '
    const { syntax } = this.#file
    return (syntax === '' || syntax === 'proto2') && oneofOf(field) === undefined ? 'optional ' : ''
  }

  #extensions(fields: readonly FieldDescriptorProto[]): string[] {
    const { types } = this.#details
    const extended = Map.groupBy(fields, (field) => types.get(field)?.[1] ?? field.extendee)
    return [...extended].flatMap(([extendee, own]) =>
      block(`extend ${extendee}`, this.#fields(own)),
    )
  }

  #enum(enumeration: EnumDescriptorProto): string[] {
    return block(`${visibilityOf(enumeration)}enum ${enumeration.name}`, [
      ...reservedValues(enumeration, this.#isEdition),
      ...this.#optionLines(enumeration),
      ...enumeration.value.flatMap((value) =>
        this.#withOptions(`${value.name} = ${value.number}`, value),
      ),
    ])
  }

  #service(service: ServiceDescriptorProto): string[] {
    const methods = service.method.flatMap((method) => {
      const types = this.#details.types.get(method) ?? [method.inputType, method.outputType]
      const request = `${method.clientStreaming ? 'stream ' : ''}${types[0]}`
      const response = `${method.serverStreaming ? 'stream ' : ''}${types[1]}`
      const head = `rpc ${method.name} (${request}) returns (${response})`
      const options = this.#optionLines(method)
      return options.length === 0 ? [`${head};`] : block(head, options)
    })
    return block(`service ${service.name}`, [...this.#optionLines(service), ...methods])
  }

  #optionLines(definition: Optional): string[] {
    return this.#options(definition).flatMap((lines) => statement('option ', lines, ';'))
  }

  #options(definition: Optional): string[][] {
    return printedOptions(definition, this.#registry, this.#details.options.get(definition))
  }

  #typeNameOf(field: FieldDescriptorProto): string {
    return this.#details.types.get(field)?.[0] || field.typeName || SCALAR_NAMES.get(field.type)!
  }

  /** Prints `head [a = 1];`, or one option per line if there are several. */
  #withOptions(head: string, definition: Optional, end = ';'): string[] {
    const options = this.#options(definition)
    if (definition.$typeName === 'google.protobuf.FieldDescriptorProto') {
      options.push(...specialOptions(definition as FieldDescriptorProto).map((text) => [text]))
    }
    if (options.length === 0) return [`${head}${end}`]
    if (options.length === 1) return statement(`${head} [`, options[0]!, `]${end}`)
    return [`${head} [`, ...separated(options).map((line) => `  ${line}`), `]${end}`]
  }
}

const statement = (before: string, lines: readonly string[], after: string): string[] =>
  lines.map((line, at) => (at ? '' : before) + line + (at === lines.length - 1 ? after : ''))

/** Prints the pseudo-options `default` and `json_name`. */
function specialOptions(field: FieldDescriptorProto): string[] {
  const { name, type, jsonName, extendee } = field
  const options: string[] = []
  const value = defaultOf(field)
  if (value !== undefined) {
    const text = type === Type.BYTES ? `"${value}"` : value
    options.push(`default = ${type === Type.STRING ? quoted(value) : text}`)
  }
  if (extendee === '' && jsonName !== jsonNameOf(name)) {
    options.push(`json_name = ${quoted(jsonName)}`)
  }
  return options
}

/** Public imports come last. */
function importsOf(file: FileDescriptorProto): string[] {
  const { dependency, publicDependency, weakDependency, optionDependency } = file
  const line = (word: string) => (name: string) => `import ${word}${quoted(name)};`
  const named = (indexes: readonly number[]) => indexes.map((index) => dependency[index]!)
  const [open, weak] = [new Set(publicDependency), new Set(named(weakDependency))]
  const plain = dependency.filter((_, index) => !open.has(index))
  return [
    ...plain.map((name) => line(weak.has(name) ? 'weak ' : '')(name)),
    ...named(publicDependency).map(line('public ')),
    ...optionDependency.map(line('option ')),
  ]
}

const visibilityOf = ({ visibility }: DescriptorProto | EnumDescriptorProto): string => {
  if (visibility === SymbolVisibility.VISIBILITY_EXPORT) return 'export '
  return visibility === SymbolVisibility.VISIBILITY_LOCAL ? 'local ' : ''
}

/** Returns the types that are printed inline in their field, by full name: map entries and groups. */
function inlineTypes(
  file: FileDescriptorProto,
  indexedEntries: ReadonlySet<string>,
): ReadonlyMap<string, DescriptorProto> {
  const types = new Map<string, DescriptorProto>()
  const groups = new Set<string>()
  const addGroups = (fields: readonly FieldDescriptorProto[]): void => {
    for (const { type, typeName } of fields) if (type === Type.GROUP) groups.add(typeName)
  }
  const add = (message: DescriptorProto, scope: string): void => {
    const fullName = inScope(scope, message.name)
    types.set(`.${fullName}`, message)
    addGroups(message.field)
    addGroups(message.extension)
    for (const nested of message.nestedType) add(nested, fullName)
  }
  for (const message of file.messageType) add(message, file.package)
  addGroups(file.extension)
  for (const [name, { options }] of types) {
    const isMap = options?.mapEntry && !indexedEntries.has(name)
    if (!isMap && !groups.has(name)) types.delete(name)
  }
  return types
}

const LAST_FIELD_NUMBER = 536_870_911
const LAST_ENUM_NUMBER = 2_147_483_647

/** Prints the `reserved` statements of a message, whose range ends are exclusive. */
const reservedFields = (message: DescriptorProto, isEdition: boolean): string[] => [
  ...reserved(message.reservedRange.map(({ start, end }) => range(start, end - 1))),
  ...reserved(namesOf(message.reservedName, isEdition)),
]

/** Prints the `reserved` statements of an enum, whose range ends are inclusive. */
const reservedValues = (enumeration: EnumDescriptorProto, isEdition: boolean): string[] => [
  ...reserved(
    enumeration.reservedRange.map(({ start, end }) => range(start, end, LAST_ENUM_NUMBER)),
  ),
  ...reserved(namesOf(enumeration.reservedName, isEdition)),
]

const reserved = (items: readonly string[]): string[] =>
  items.length === 0 ? [] : [`reserved ${items.join(', ')};`]

const namesOf = (names: readonly string[], isEdition: boolean): readonly string[] =>
  isEdition ? names : names.map(quoted)

const range = (start: number, last: number, max = LAST_FIELD_NUMBER): string => {
  if (start === last) return String(start)
  return `${start} to ${last === max ? 'max' : last}`
}
