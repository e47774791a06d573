import type { RecordSpan } from '../../../protocol/records/record.ts'
import type { Json } from '../../../util/json.ts'
import { parseTypedJson } from '../../schema-registry/decoding/typed-json.ts'
import { fieldNames, jsonPath, leadingNames } from '../json/json-path.ts'
import { SpanDecoder } from '../schemas/span-decoder.ts'
import type { Operand } from '../values/operand.ts'
import {
  type Condition,
  fieldLabel,
  fieldProbe,
  HOLDS,
  operandOf,
  positiveOf,
  type TypeMismatches,
} from './record-filter.ts'

/** Whether a record satisfies conditions. Undefined if only the full filter can decide, or has something to report. */
type Verdict = boolean | undefined

/** Tests the conditions on fields of keys and values that have a schema. It decodes only those fields. */
export class SpanFilter {
  readonly #tests: FieldTest[] = []
  readonly #hasAllConditions: boolean

  /** @param mismatches those of the full filter */
  constructor(conditions: readonly Condition[], mismatches: TypeMismatches) {
    for (const condition of conditions) {
      if (condition.place !== 'json' && condition.place !== 'key json') continue
      const names = leadingNames(condition.name ?? '')
      // A field can report a mismatch in a record that fails a later one.
      if (names.length === 0 || condition.operator === 'is null') break
      this.#tests.push(new FieldTest(condition, names, mismatches))
    }
    this.#hasAllConditions = this.#tests.length === conditions.length
  }

  /** The decoders, which need the schemas of the records. */
  get decoders(): readonly SpanDecoder[] {
    return this.#tests.map(({ decoder }) => decoder)
  }

  test(span: RecordSpan): Verdict {
    for (const test of this.#tests) {
      const verdict = test.test(span)
      if (verdict !== true) return verdict
    }
    return this.#hasAllConditions || undefined
  }
}

class FieldTest {
  readonly decoder: SpanDecoder
  readonly #condition: Condition
  readonly #isNegated: boolean
  readonly #operand: Operand
  readonly #holds: ((order: number) => boolean) | undefined
  readonly #testValue: (value: Json) => Verdict
  /** The rest of the path, by the number of names that the decoder has followed. */
  readonly #finders: readonly ((value: Json) => readonly Json[])[]
  /** Whether the path consists only of those names. */
  readonly #isWholePath: boolean
  #isSettled = false
  private readonly mismatches: TypeMismatches

  constructor(condition: Condition, names: readonly string[], mismatches: TypeMismatches) {
    const { place, name: path = '' } = condition
    this.mismatches = mismatches
    this.decoder = new SpanDecoder(place === 'json' ? 'value' : 'key', names)
    this.#condition = positiveOf(condition)
    this.#isNegated = this.#condition !== condition
    this.#operand = operandOf(this.#condition)
    this.#holds = HOLDS[this.#condition.operator]
    this.#testValue = fieldProbe(this.#condition)
    this.#finders = Array.from({ length: names.length + 1 }, (_, depth) => jsonPath(path, depth))
    this.#isWholePath = fieldNames(path) !== undefined
  }

  test(span: RecordSpan): Verdict {
    this.#isSettled ||= this.mismatches.isSettled(this.#condition, fieldLabel(this.#condition))
    if (!this.#isSettled || !this.decoder.decode(span)) return undefined
    const verdict = this.#testOutput()
    return verdict === undefined ? undefined : verdict !== this.#isNegated
  }

  #testOutput(): Verdict {
    const { output, depth } = this.decoder
    if (output.length === 0) return false
    if (this.#holds !== undefined && this.#isWholePath && depth === this.#finders.length - 1) {
      const order = this.#operand.compareOutput(output)
      if (order !== undefined) return this.#holds(order)
    }
    const { json, types } = output.result()
    for (const value of this.#finders[depth]!(parseTypedJson(json, types))) {
      const verdict = this.#testValue(value)
      if (verdict !== false) return verdict
    }
    return false
  }
}
