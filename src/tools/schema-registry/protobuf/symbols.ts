import type {
  DescriptorProto,
  EnumDescriptorProto,
  FieldDescriptorProto,
  FileDescriptorProto,
} from '@bufbuild/protobuf/wkt'
import { inScope, scopeOf } from './names.ts'

interface Symbol {
  readonly kind: 'package' | 'message' | 'enum' | 'extension' | 'other'
  /** The defining files. Only a package can have several. */
  readonly files: Set<string>
}

export interface Found {
  readonly fullName: string
  readonly kind: Symbol['kind']
}

/** Each part adds a scope to every name lookup. */
const PACKAGE_PARTS_MAX = 100

/** The symbol table of a set of files, with Protobuf's name resolution rules. */
export class Symbols {
  readonly #all = new Map<string, Symbol>()

  /** @throws SyntaxError if a name is already defined */
  addFile(file: FileDescriptorProto): void {
    const { name, package: scope } = file
    const parts = scope === '' ? [] : scope.split('.')
    if (parts.length > PACKAGE_PARTS_MAX) throw new SyntaxError('the package has too many parts')
    parts.forEach((_, index) => {
      this.#add(name, parts.slice(0, index + 1).join('.'), 'package')
    })
    for (const message of file.messageType) this.#addMessage(name, scope, message)
    for (const enumeration of file.enumType) this.#addEnum(name, scope, enumeration)
    this.#addAll(name, scope, file.extension, 'extension')
    for (const service of file.service) {
      const fullName = this.#add(name, inScope(scope, service.name), 'other')
      this.#addAll(name, fullName, service.method, 'other')
    }
  }

  /**
   * Resolves a name as C++ does: the first part is searched from the innermost scope outward, and the
   * remaining parts within that match.
   *
   * @param visible the files whose definitions can be used
   */
  find(
    name: string,
    scope: string,
    visible: ReadonlySet<string>,
    kinds: readonly Symbol['kind'][],
  ): Found | undefined {
    if (name.startsWith('.')) return this.#get(name.slice(1), visible, kinds)
    const dot = name.indexOf('.')
    const first = dot < 0 ? name : name.slice(0, dot)
    for (let outer = scope; ; outer = scopeOf(outer)) {
      if (dot < 0) {
        const found = this.#get(inScope(outer, name), visible, kinds)
        if (found) return found
      } else if (this.#get(inScope(outer, first), visible, ['package', 'message', 'enum'])) {
        return this.#get(inScope(outer, name), visible, kinds)
      }
      if (outer === '') return undefined
    }
  }

  #get(
    fullName: string,
    visible: ReadonlySet<string>,
    kinds: readonly Symbol['kind'][],
  ): Found | undefined {
    const symbol = this.#all.get(fullName)
    if (!symbol || !kinds.includes(symbol.kind)) return undefined
    for (const file of symbol.files) {
      if (visible.has(file)) return { fullName, kind: symbol.kind }
    }
    return undefined
  }

  #addMessage(file: string, scope: string, message: DescriptorProto): void {
    const fullName = this.#add(file, inScope(scope, message.name), 'message')
    this.#addAll(file, fullName, message.field, 'other')
    this.#addAll(file, fullName, message.oneofDecl, 'other')
    this.#addAll(file, fullName, message.extension, 'extension')
    for (const nested of message.nestedType) this.#addMessage(file, fullName, nested)
    for (const enumeration of message.enumType) this.#addEnum(file, fullName, enumeration)
  }

  /** Enum values are siblings of their enum, as in C++. */
  #addEnum(file: string, scope: string, { name, value }: EnumDescriptorProto): void {
    this.#add(file, inScope(scope, name), 'enum')
    this.#addAll(file, scope, value, 'other')
  }

  #addAll(
    file: string,
    scope: string,
    definitions: readonly Pick<FieldDescriptorProto, 'name'>[],
    kind: Symbol['kind'],
  ): void {
    for (const { name } of definitions) this.#add(file, inScope(scope, name), kind)
  }

  #add(file: string, fullName: string, kind: Symbol['kind']): string {
    const symbol = this.#all.get(fullName)
    if (symbol === undefined) this.#all.set(fullName, { kind, files: new Set([file]) })
    else if (kind === 'package' && symbol.kind === kind) symbol.files.add(file)
    else throw new SyntaxError(`"${fullName}" is defined twice`)
    return fullName
  }
}
