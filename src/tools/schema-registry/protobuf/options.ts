import {
  create,
  type DescExtension,
  type DescField,
  type DescMessage,
  type FileRegistry,
  type Message,
  ScalarType,
} from '@bufbuild/protobuf'
import { mergeFromText } from '@bufbuild/protobuf/txtpb'
import { inScope } from './names.ts'
import { OPTION_SCHEMAS, sortUnknown } from './option-schemas.ts'
import type { Parsed } from './parse.ts'
import type { SourceDetails } from './source-details.ts'
import type { Symbols } from './symbols.ts'
import type { UninterpretedOption } from './text/options.ts'

/** The option field that only compilers set. */
const NOT_WRITTEN = 'uninterpreted_option'

interface Linked extends Parsed {
  /** The files whose definitions can be used. */
  readonly visible: ReadonlySet<string>
}

/**
 * Applies the options of parsed texts to their descriptors.
 *
 * @param wording receives their source order
 * @param registry creates a registry of all files, which includes custom options
 * @throws SyntaxError if an option is unknown or has an invalid value
 */
export function interpretOptions(
  files: readonly Linked[],
  symbols: Symbols,
  details: SourceDetails,
  registry: () => FileRegistry,
): void {
  let known: FileRegistry | undefined
  const extensions = (): FileRegistry => {
    known ??= registry()
    return known
  }
  for (const file of files) {
    const seen = new Map<Message, Set<string>>()
    for (const option of file.options) {
      const { target } = option
      const paths = seen.getOrInsertComputed(target, () => new Set())
      const name = interpret(option, paths, file, symbols, extensions)
      details.options.set(target, [...(details.options.get(target) ?? []), name])
    }
    for (const target of seen.keys()) sortUnknown(target)
  }
}

/** @returns the top-level name of the option */
function interpret(
  option: UninterpretedOption,
  seen: Set<string>,
  file: Linked,
  symbols: Symbols,
  extensions: () => FileRegistry,
): string {
  const target = option.target as Message & { options?: Message | undefined }
  const schema = OPTION_SCHEMAS[target.$typeName]!
  const { keys, field } = keysOf(option, schema, file, symbols, extensions)
  const path = keys.join('.')
  if (seen.has(path) && field.fieldKind !== 'list')
    throw file.error(`the option ${path} is set twice`, option.at)
  seen.add(path)
  // The text format would also accept numbers here.
  const needsWord = field.enum !== undefined || field.scalar === ScalarType.BOOL
  if (needsWord && !/^[a-zA-Z]/.test(option.value)) {
    throw file.error(`the value of the option ${path} must be an identifier`, option.at)
  }
  // `(a.b).c = 1` is `[a.b] { c: 1 }` in the text format.
  const value = option.value.startsWith('{') ? ` ${option.value}` : `: ${option.value}`
  const text = `${keys.join(' { ')}${value}${' }'.repeat(keys.length - 1)}`
  target.options ??= create(schema)
  try {
    mergeFromText(schema, target.options, text, {
      registry: text.includes('[') ? extensions() : undefined,
    })
  } catch (cause) {
    throw file.error(`invalid value for the option ${path}: ${(cause as Error).message}`, option.at)
  }
  return keys[0]!
}

/** Returns the field path of an option, with the names that the text format uses. */
function keysOf(
  { name, scope, at }: UninterpretedOption,
  schema: DescMessage,
  { file, visible, error }: Linked,
  symbols: Symbols,
  extensions: () => FileRegistry,
): { keys: string[]; field: DescField | DescExtension } {
  const keys: string[] = []
  let message: DescMessage | undefined = schema
  let last: DescField | DescExtension | undefined
  for (const { text, isExtension } of name) {
    const found = isExtension
      ? symbols.find(text, inScope(file.package, scope), visible, ['extension'])
      : undefined
    const extension = found && extensions().getExtension(found.fullName)
    const field: DescField | DescExtension | undefined =
      extension?.extendee.typeName === message?.typeName
        ? extension
        : message?.fields.find((candidate) => !isExtension && candidate.name === text)
    if (field === undefined || text === NOT_WRITTEN) {
      throw error(`unknown option ${isExtension ? `(${text})` : text}`, at)
    }
    keys.push(found ? `[${found.fullName}]` : text)
    message = field.message
    last = field
  }
  return { keys, field: last! }
}
