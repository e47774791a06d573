import type { DescEnum, DescFile, DescMessage } from '@bufbuild/protobuf'
import { nestedTypes } from '@bufbuild/protobuf/reflect'
import { PairMap } from '../avro/pairs.ts'
import { agesOf, type Finding, fails, warns } from '../format.ts'
import { localName } from './compare.ts'
import { type EnumPair, explainEnums } from './explain-enums.ts'
import { FieldExplanation } from './explain-fields.ts'
import type { Schema } from './load.ts'
import { type WireMessage, WireMessages } from './wire-shape.ts'

/** Maximum number of compared message pairs. */
const MAX_PAIRS = 1_000_000

/** Describes what a decoder with the schema `reader` makes of the records of `writer`. */
export function explainFiles(reader: Schema, writer: Schema, isReaderNew: boolean): Finding[] {
  return new Explanation(reader, writer, isReaderNew).run()
}

/** Returns the top-level messages that no other message of the file contains. These are its records. */
function recordsOf(file: DescFile): DescMessage[] {
  const parts = new Set<DescMessage | undefined>()
  for (const outer of file.messages) {
    for (const type of [outer, ...nestedTypes(outer)]) {
      if (type.kind !== 'message') continue
      for (const { message } of type.fields) if (message !== outer) parts.add(message)
    }
  }
  const roots = file.messages.filter((message) => !parts.has(message))
  return roots.length > 0 ? roots : file.messages.slice(0, 1)
}

/** Tests whether a file marks a message as something other than a current record. */
function isAuxiliary(message: DescMessage): boolean {
  const methods = message.file.services.flatMap((service) => service.methods)
  return (
    message.deprecated || methods.some(({ input, output }) => [input, output].includes(message))
  )
}

/** Finds a type by its name, also in another package or an imported file. */
function namesakeIn({ file, registry }: Schema, type: DescMessage | DescEnum) {
  const prefix = file.proto.package === '' ? '' : `${file.proto.package}.`
  return registry.get(prefix + localName(type)) ?? registry.get(type.typeName)
}

class Explanation {
  readonly #findings: Finding[] = []
  /** A work queue, so that a long chain of message references cannot overflow the stack. */
  readonly #waiting: (readonly [reader: WireMessage, writer: WireMessage])[] = []
  readonly #seen = new PairMap<object, object, true>()
  readonly #reader: Schema
  readonly #writer: Schema
  readonly #read: WireMessages
  readonly #written: WireMessages
  readonly #isReaderNew: boolean

  constructor(reader: Schema, writer: Schema, isReaderNew: boolean) {
    this.#reader = reader
    this.#writer = writer
    this.#read = new WireMessages(reader.registry)
    this.#written = new WireMessages(writer.registry)
    this.#isReaderNew = isReaderNew
  }

  run(): Finding[] {
    this.#package()
    this.#missingRecords()
    const enums: EnumPair[] = []
    for (const writer of nestedTypes(this.#writer.file)) {
      if (writer.kind === 'extension') {
        // An extension changes a message of another file.
        const reader = namesakeIn(this.#reader, writer.extendee)
        if (reader?.kind === 'message') this.#messages(reader, writer.extendee)
      } else if (writer.kind !== 'service') {
        const reader = namesakeIn(this.#reader, writer)
        if (reader?.kind === 'message' && writer.kind === 'message') this.#messages(reader, writer)
        if (reader?.kind === 'enum' && writer.kind === 'enum')
          enums.push({ reader, writer, subject: `A value of ${writer.name}` })
      }
    }
    for (const [reader, writer] of this.#waiting) this.#fields(reader, writer)
    for (const pair of enums) this.#enums(pair)
    return this.#findings
  }

  #package(): void {
    const [read, written] = [this.#reader, this.#writer].map(
      ({ file }) => file.proto.package || '(none)',
    )
    if (read === written) return
    const [old, edited] = this.#isReaderNew ? [written, read] : [read, written]
    this.#findings.push(
      warns(
        `The package changes from ${old} to ${edited}, so a consumer that finds its class by the message's full name fails.`,
        'Keep the package.',
      ),
    )
  }

  /** Pairs the records that only one schema has, in their order, as renamed ones. */
  #missingRecords(): void {
    const ages = agesOf(this.#isReaderNew)
    const onlyIn = (own: Schema, other: Schema): DescMessage[] =>
      recordsOf(own.file).filter((each) => namesakeIn(other, each)?.kind !== 'message')
    const successors = onlyIn(this.#reader, this.#writer)
    for (const [index, writer] of onlyIn(this.#writer, this.#reader).entries()) {
      const reader = successors[index]
      const missing = `The message ${writer.name} is missing in the ${ages.reader} schema, so a record of that type cannot be read.`
      if (reader !== undefined) {
        this.#messages(reader, writer)
        this.#findings.push(
          warns(
            `The message ${writer.name} is ${reader.name} in the ${ages.reader} schema. A consumer that finds its class by that name fails.`,
            'Keep the name of the message.',
          ),
        )
      } else if (this.#isReaderNew) {
        const finding = isAuxiliary(writer) ? warns : fails
        this.#findings.push(
          finding(
            missing,
            'Keep the message while a topic has such records. To remove it later, first add "option deprecated = true;".',
          ),
        )
      } else {
        const remedy = 'Update all consumers before any producer writes it as a whole record.'
        this.#findings.push(warns(missing, remedy))
      }
    }
  }

  #isNew(reader: object, writer: object): boolean {
    if (this.#seen.get(reader, writer)) return false
    this.#seen.set(reader, writer, true)
    if (this.#seen.size > MAX_PAIRS) throw new SyntaxError('the schemas are too large to compare')
    return true
  }

  #messages(reader: DescMessage, writer: DescMessage): void {
    this.#later(this.#read.of(reader), this.#written.of(writer))
  }

  #later(reader: WireMessage, writer: WireMessage): void {
    if (this.#isNew(reader, writer)) this.#waiting.push([reader, writer])
  }

  #fields(readerMessage: WireMessage, writerMessage: WireMessage): void {
    const fields = new FieldExplanation(readerMessage, writerMessage, this.#isReaderNew)
    for (const finding of fields.findings) this.#findings.push(finding)
    for (const [reader, writer] of fields.matches) {
      if (reader.message && writer.message) this.#later(reader.message, writer.message)
      if (!reader.enum || !writer.enum) continue
      const subject = `The field ${writer.fullName}`
      const isRequired = reader.label === 'required'
      this.#enums({ reader: reader.enum, writer: writer.enum, subject, isRequired })
    }
  }

  #enums(pair: EnumPair): void {
    const isNew = this.#isNew(pair.reader, pair.writer)
    if (isNew || pair.isRequired) this.#findings.push(...explainEnums(pair, this.#isReaderNew))
  }
}
