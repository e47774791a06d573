import { ANNOTATIONS, LISTS, PARTS, REFERENCES, TABLES } from './keywords.ts'
import type { Schema } from './schema.ts'
import { canonical } from './types.ts'

/**
 * Tests schemas for structural equality, ignoring annotations. Most parts of a new version are
 * unchanged, so this settles cases that are otherwise hard to compare.
 */
export class SchemaEquality {
  readonly #spend: (steps: number) => void
  /** For each schema, the schemas that are equal to it or currently being compared with it. */
  readonly #same = new Map<Schema, Set<Schema>>()

  constructor(spend: (steps: number) => void) {
    this.#spend = spend
  }

  isSame(a: Schema, b: Schema): boolean {
    if (a === b) return true
    const known = this.#same.getOrInsertComputed(a, () => new Set())
    if (known.has(b)) return true
    // Recursive schemas are equal if everything outside the cycle is.
    known.add(b)
    this.#spend(1)
    const keywords = new Set([...a.keywords, ...b.keywords])
    const isSame =
      a.isNever === b.isNever &&
      [...keywords].every((keyword) => ANNOTATIONS.has(keyword) || this.hasSame(keyword, a, b))
    if (!isSame) known.delete(b)
    return isSame
  }

  /** Returns whether a keyword is equal in both schemas. */
  hasSame(keyword: string, a: Schema, b: Schema): boolean {
    const [one, other] = [a.get(keyword), b.get(keyword)]
    if (one === undefined || other === undefined) return one === other
    if (REFERENCES.includes(keyword)) return this.#areSame(a.references, b.references)
    const [part, otherPart] = [a.part(keyword), b.part(keyword)]
    if (PARTS.has(keyword) && part && otherPart) return this.isSame(part, otherPart)
    if (LISTS.has(keyword)) return this.#areSame(a.list(keyword), b.list(keyword))
    if (!TABLES.has(keyword)) return canonical(one) === canonical(other)
    const [table, otherTable] = [a.table(keyword), b.table(keyword)]
    return (
      table.size === otherTable.size &&
      [...table].every(([name, schema]) => {
        const same = otherTable.get(name)
        return same && this.isSame(schema, same)
      }) &&
      canonical([...a.nameTable(keyword)].flat(2)) === canonical([...b.nameTable(keyword)].flat(2))
    )
  }

  #areSame(a: readonly Schema[], b: readonly Schema[]): boolean {
    return a.length === b.length && a.every((schema, index) => this.isSame(schema, b[index]!))
  }
}
