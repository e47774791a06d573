import type { DescField, DescMessage } from '@bufbuild/protobuf'
import { FeatureSet_FieldPresence as Presence } from '@bufbuild/protobuf/wkt'

const requiredByMessage = new WeakMap<DescMessage, readonly DescField[]>()

/** Tracks the required fields that a message and its singular submessages still lack. */
export class RequiredFields {
  #missing: readonly DescField[]
  #children: Map<number, RequiredFields> | undefined

  constructor(desc: DescMessage) {
    if (!requiredByMessage.has(desc)) {
      const required = desc.fields.filter(({ presence }) => presence === Presence.LEGACY_REQUIRED)
      requiredByMessage.set(desc, required)
    }
    this.#missing = requiredByMessage.get(desc)!
  }

  add(number: number): void {
    if (this.#missing.length === 0) return
    this.#missing = this.#missing.filter((field) => field.number !== number)
  }

  /** Returns the same tracker for all occurrences of a singular field, because parsers merge them. */
  child(number: number, desc: DescMessage): RequiredFields {
    this.#children ??= new Map()
    if (!this.#children.has(number)) this.#children.set(number, new RequiredFields(desc))
    return this.#children.get(number)!
  }

  /** @throws Error if a field is missing */
  check(): void {
    if (this.#missing.length > 0) throw new Error(`the required ${this.#missing[0]} is missing`)
    for (const child of this.#children?.values() ?? []) child.check()
  }
}
